import { createClient } from '@dbcluster/client'

const { DBCLUSTER_URL: url = 'http://127.0.0.1:8080', DBCLUSTER_API_KEY: apiKey } = process.env
const client = createClient({ url, apiKey })

const sql = 'SELECT count(*) AS open FROM todos WHERE NOT done'
for await (const result of client.databases.query({ match: ['team-*'] }, sql)) {
  if (result.error) {
    console.error(`${result.database}: ${result.error.message}`)
    process.exitCode = 1
  } else console.log(`${result.database} has ${result.rows[0].open} open`)
}
await client.close()
