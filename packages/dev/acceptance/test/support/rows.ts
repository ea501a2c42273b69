import { type Consistency, errorTraits } from '@dbcluster/protocol'
import { eventually, type TestCluster } from '@dbcluster/testkit'

/** Errors that the documentation lets a client retry. `OUTCOME_UNKNOWN` is among them because the statements here are idempotent. */
const mayRetry = (error: unknown): boolean => {
  const { code = '' } = error as { readonly code?: string }
  return errorTraits(code).retryable || code === 'OUTCOME_UNKNOWN'
}

/** Repeats an idempotent request as a client would. @throws at once any error that a client could not retry */
export const retried = async (what: string, request: () => Promise<unknown>): Promise<void> => {
  await eventually(what, () => request().then(() => true), { mayRetry })
}

/** Makes a database with a table of numbers, and puts some in. */
export const makeRows = async (cluster: TestCluster, database: string, numbers: readonly number[]): Promise<void> => {
  await cluster.ask(0, { op: 'createTable', database, schema: 'CREATE TABLE rows (n INTEGER PRIMARY KEY)' })
  const statements = numbers.map((n) => ({ sql: 'INSERT INTO rows VALUES (?)', args: [n] }))
  if (statements.length > 0) await cluster.ask(0, { op: 'transaction', database, statements })
}

/** The same, with retries: a creation may fail on a machine that is busy. */
export const makeRowsSoon = async (
  cluster: TestCluster,
  database: string,
  numbers: readonly number[],
): Promise<void> => {
  const schema = 'CREATE TABLE IF NOT EXISTS rows (n INTEGER PRIMARY KEY)'
  const statements = numbers.map((n) => ({ sql: 'INSERT OR IGNORE INTO rows VALUES (?)', args: [n] }))
  await retried(`${database} is made`, async () => {
    await cluster.ask(0, { op: 'createTable', database, schema })
    if (statements.length > 0) await cluster.ask(0, { op: 'transaction', database, statements })
  })
}

/** The numbers that a node has. */
export const rowsAt = async (
  cluster: TestCluster,
  node: number,
  database: string,
  consistency: Consistency = 'strong',
): Promise<readonly unknown[]> => {
  const statement = { sql: 'SELECT n FROM rows ORDER BY n' }
  const { rows } = await cluster.ask(node, { op: 'query', database, statement, consistency })
  return rows.map(([n]) => n)
}

/** The same by the HTTP API of the node, whose serving process may read the file itself. */
export const rowsByHttp = async (
  { nodes, key }: TestCluster,
  node: number,
  database: string,
  consistency: Consistency = 'strong',
): Promise<readonly unknown[]> => {
  const response = await fetch(`${nodes[node]?.url}/v1/database/query`, {
    method: 'POST',
    headers: { 'x-api-key': key, 'content-type': 'application/json' },
    body: JSON.stringify({ database, sql: 'SELECT n FROM rows ORDER BY n', consistency }),
  })
  const body = (await response.json()) as { readonly rows?: readonly (readonly unknown[])[] }
  if (body.rows === undefined) throw new Error(`query: ${response.status} ${JSON.stringify(body)}`)
  return body.rows.map(([n]) => n)
}

/** Writes one number through a node, with retries. Resolves with the time it took, in milliseconds. */
export const writeSoon = async (cluster: TestCluster, node: number, database: string, n: number): Promise<number> => {
  const startedMs = performance.now()
  const statement = { sql: 'INSERT OR IGNORE INTO rows VALUES (?)', args: [n] }
  await retried(`node ${node} takes a write for ${database}`, () =>
    cluster.ask(node, { op: 'execute', database, statement }, { timeoutMs: 3_000 }),
  )
  return performance.now() - startedMs
}

/** Deletes all databases. Otherwise each restart of a node in a later test would start their replicas too. */
export const deleteAll = async (cluster: TestCluster): Promise<void> => {
  for (const database of (await cluster.ask(0, { op: 'list' })).databases)
    await retried(`${database} is deleted`, () => cluster.ask(0, { op: 'delete', database }))
}
