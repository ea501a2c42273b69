import { join } from 'node:path'
import pc from 'picocolors'
import type { ClusterFile } from './cluster.js'

/** Facts about a running cluster. */
export interface DescribeInit {
  readonly cluster: ClusterFile
  readonly directory: string
  /** Whether `dev` deletes the directory when the cluster stops. */
  readonly isTemporary: boolean
  /** The file with {@link exampleScript}. */
  readonly example: string
  /** The link of the operators' dashboard. */
  readonly dashboard: string
}

/** The README has the same statements, so a user can run both, in any order and repeatedly. */
const STATEMENTS = {
  create: 'CREATE TABLE IF NOT EXISTS users (id INTEGER PRIMARY KEY, name TEXT NOT NULL, email TEXT)',
  insert: 'INSERT INTO users (name, email) VALUES (?, ?)',
  query: 'SELECT * FROM users',
}

const curl = ({ url }: ClusterFile, endpoint: string, body: object): string =>
  `curl ${url}/v1/database/${endpoint} -H "X-API-Key: $KEY" -H 'Content-Type: application/json' \\\n` +
  `  -d '${JSON.stringify({ database: 'users', ...body })}'`

/** A program that queries a database over HTTP, and then over libp2p. It imports the SDK from `clientUrl`. */
export const exampleScript = (cluster: ClusterFile, clientUrl: string): string => `// Written by \`dbcluster dev\`.
import { readFileSync } from 'node:fs'
import { createClient } from '${clientUrl}' // in your own application: '@dbcluster/client'

const client = createClient({ url: '${cluster.url}', apiKey: '${cluster.api_key}' })
const db = await client.database('users') // created if it is missing
await db.createTable('${STATEMENTS.create}')
await db.execute('${STATEMENTS.insert}', ['Bob', 'bob@example.com'])
console.log((await db.query('${STATEMENTS.query}')).rows)
await client.close()

// The same over libp2p.
const direct = createClient({
  app: '${cluster.app}',
  bootstrapPeers: ${JSON.stringify(cluster.nodes.flatMap(({ multiaddrs }) => multiaddrs.slice(0, 1)))},
  networkKey: readFileSync(${JSON.stringify(join(cluster.nodes[0]?.data_dir ?? '', 'keys', 'network.key'))}, 'utf8'),
  apiKey: '${cluster.api_key}',
})
console.log((await (await direct.database('users')).query('SELECT count(*) AS users FROM users')).rows)
await direct.close()
`

const indent = (text: string): string => text.replace(/^(?=.)/gm, '  ')

/** What `dev` prints when the cluster is ready: addresses, and commands to try. */
export const describeCluster = ({ cluster, directory, isTemporary, example, dashboard }: DescribeInit): string => {
  const facts = [
    ['Dashboard', dashboard],
    ['Address', cluster.url],
    ['API key', cluster.api_key],
    ['libSQL', `${cluster.url}/db/users/  (URL for any libSQL client or ORM; its token is the API key)`],
    ['SQL', 'npx dbcluster db shell users'],
    ['SDK', `node ${example}`],
    ['Nodes', 'npx dbcluster node list'],
    ['Logs', join(directory, 'logs')],
    ['Stop', `Ctrl-C${isTemporary ? ', which deletes the data; npm start -- --dir DIR keeps it' : ''}`],
  ].map(([name = '', value]) => `${pc.bold(name.padEnd(9))} ${value}`)
  const lines = [
    `export KEY=${cluster.api_key}`,
    curl(cluster, 'exec', { sql: STATEMENTS.create }),
    curl(cluster, 'exec', { sql: STATEMENTS.insert, args: ['Alice', 'alice@example.com'] }),
    curl(cluster, 'query', { sql: STATEMENTS.query }),
  ]
  return [
    '',
    indent(facts.join('\n')),
    '',
    pc.bold('Paste this into another terminal:'),
    '',
    lines.join('\n'),
    '',
  ].join('\n')
}
