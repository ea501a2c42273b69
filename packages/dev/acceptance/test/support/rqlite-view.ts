import { type RqlitedRef, type TestCluster, whileResumed } from '@dbcluster/testkit'

/** One member of a database's Raft configuration, as an rqlited itself tells it. */
export interface RaftMember {
  readonly id: string
  readonly voter: boolean
  readonly leader: boolean
}

/** The replicas of a database of the cluster's app that run. */
export const replicasOf = (
  cluster: TestCluster,
  database: string,
): readonly (RqlitedRef & { readonly node: number })[] =>
  cluster.rqliteds().filter((rqlited) => rqlited.database === `${cluster.app}_${database}`)

/** Sends a request past dbcluster (https://rqlite.io/docs/api/api/). */
const send = (rqlited: RqlitedRef, path: string, init: RequestInit = {}): Promise<{ status: number; text: string }> =>
  whileResumed([rqlited], async () => {
    const request = { headers: rqlited.headers, signal: AbortSignal.timeout(30_000), ...init }
    const response = await fetch(`http://127.0.0.1:${rqlited.httpPort}${path}`, request)
    return { status: response.status, text: await response.text() }
  })

const ask = async (rqlited: RqlitedRef, path: string, init?: RequestInit): Promise<unknown> =>
  JSON.parse((await send(rqlited, path, init)).text)

/** The HTTP status that an rqlited gives to a request with these headers. */
export const statusWith = async (
  rqlited: RqlitedRef,
  headers: Readonly<Record<string, string>> = {},
): Promise<number> => (await send(rqlited, '/status', { headers })).status

/** The Raft configuration as this rqlited has it, sorted by id. */
export const membersOf = async (rqlited: RqlitedRef): Promise<readonly RaftMember[]> => {
  const { nodes, leader } = (await ask(rqlited, '/status?key=store')) as {
    readonly nodes: readonly { id: string; suffrage: string }[]
    readonly leader: { node_id: string }
  }
  return nodes
    .map(({ id, suffrage }) => ({ id, voter: suffrage.toLowerCase() === 'voter', leader: id === leader.node_id }))
    .sort((a, b) => (a.id < b.id ? -1 : 1))
}

/** Rows, read from this replica's own SQLite file. @throws Error with what SQLite says */
export const localRows = async (rqlited: RqlitedRef, sql: string): Promise<readonly (readonly unknown[])[]> => {
  const { results } = (await ask(rqlited, `/db/query?level=none&q=${encodeURIComponent(sql)}`)) as {
    readonly results: readonly { readonly values?: readonly (readonly unknown[])[]; readonly error?: string }[]
  }
  if (results[0]?.error !== undefined) throw new Error(results[0].error)
  return results[0]?.values ?? []
}

/** One value, read from this replica's own SQLite file. */
export const localValue = async (rqlited: RqlitedRef, sql: string): Promise<unknown> =>
  (await localRows(rqlited, sql))[0]?.[0]

/** The index in the Raft log up to which this replica has applied everything. */
export const appliedIndex = async (rqlited: RqlitedRef): Promise<unknown> =>
  ((await ask(rqlited, '/status?key=store')) as { readonly fsm_index?: unknown }).fsm_index

/** Runs statements past dbcluster on the first of a database's replicas, as rqlite does by itself. */
export const pastNode = async (
  replicas: readonly RqlitedRef[],
  endpoint: 'query' | 'execute',
  ...statements: readonly (readonly unknown[])[]
): Promise<readonly unknown[]> => {
  const [first] = replicas
  if (first === undefined) throw new Error('no replica runs')
  const headers = { ...first.headers, 'content-type': 'application/json' }
  // Newer versions of rqlite would replace times and random values themselves.
  const path = `/db/${endpoint}?level=none&norwrandom&norwtime`
  const reply = await whileResumed(replicas, () =>
    ask(first, path, { method: 'POST', headers, body: JSON.stringify(statements) }),
  )
  return (reply as { readonly results: readonly unknown[] }).results
}

/** The Raft term of this replica, and whether it leads. */
export const raftStateOf = async (rqlited: RqlitedRef): Promise<{ readonly term: number; readonly leads: boolean }> => {
  const { raft } = (await ask(rqlited, '/status?key=store')) as { readonly raft: { term: number; state: string } }
  return { term: Number(raft.term), leads: raft.state === 'Leader' }
}
