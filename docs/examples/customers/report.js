import { createClient } from '@dbcluster/client'

const { DBCLUSTER_URL: url = 'http://127.0.0.1:8080', DBCLUSTER_API_KEY: apiKey } = process.env
const client = createClient({ url, apiKey })

const { counts, groups } = await client.databases.behind({ match: ['team-*'] })
console.log(`up to date: ${counts.upToDate}`)
for (const { state, databases } of groups) console.log(`${state}: ${databases.join(', ')}`)
process.exitCode = groups.length > 0 ? 1 : 0
await client.close()
