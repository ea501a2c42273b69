/** The SDK against three query paths with real files. Their coordinators are doubles, so that gossip can be late and a replica can lag. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type ChangesOptions, createClientOver, type Transport } from '@dbcluster/client'
import {
  type DatabaseRecord,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  fromErrorBody,
  type Operation,
  type Principal,
  SLEEPERS_PROTOCOL,
  type StopRecord,
} from '@dbcluster/protocol'
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { QueryService } from '../src/index.js'
import { CREDENTIAL, createWorld, readerWithViews, recordOf, testReader } from './support/world.js'

const NODES = ['A', 'B', 'C']
const directory = mkdtempSync(join(tmpdir(), 'dbcluster-across-'))
afterAll(() => rmSync(directory, { recursive: true }))

interface Node {
  readonly records: Map<string, DatabaseRecord>
  readonly replicas: Map<string, { readonly path: string; readonly stopped: StopRecord }>
  readonly service: QueryService
  isUp: boolean
}

let nodes: Record<string, Node>
let beforeRead: ((path: string, signal: AbortSignal) => Promise<void>) | undefined
let principal: Partial<Principal>
let [files, reads, requests] = [0, 0, 0]

const startNode = (peerId: string): Node => {
  const { components } = createWorld({ peerId })
  const [records, replicas]: [Node['records'], Node['replicas']] = [new Map(), new Map()]
  const stopOf = (name: string) => replicas.get(name)?.stopped
  const usable = (name: string) => (records.get(name)?.deleted === false ? records.get(name) : undefined)
  const coordinator = {
    ...components.coordinator,
    roster: { members: NODES.map((one) => ({ peerId: one })) },
    record: (name: string) => records.get(name),
    database: usable,
    databases: (prefix: string, { after = '', limit = Infinity } = {}) =>
      [...records.keys()]
        .filter((name) => name.startsWith(prefix) && name > after && usable(name))
        .sort()
        .slice(0, limit)
        .map(usable),
    ownReplica: (name: string) => ({ stopped: stopOf(name) }),
    certainStop: stopOf,
    voteOnSleep: (_: string, { name, run, lastIndex }: StopRecord & { name: string }) => {
      const own = stopOf(name)
      return own && own.run >= run && own.lastIndex <= lastIndex ? `${peerId}.1` : undefined
    },
  }
  const network = {
    ...components.network,
    connectedPeers: () => NODES.filter((one) => one !== peerId && nodes[one]?.isUp),
    request: async (to: string, protocol: string, payload: Uint8Array) => {
      if (protocol !== SLEEPERS_PROTOCOL) throw new DbClusterError('INTERNAL', 'the doubles serve no ordinary read')
      requests += 1
      return (nodes[to] as Node).service.sleepers.handle({
        from: peerId,
        payload,
        signal: new AbortController().signal,
      })
    },
  }
  const read: ReturnType<typeof testReader>['read'] = async (...job) => {
    reads += 1
    await beforeRead?.(job[0].file.path, job[1].signal)
    return testReader().read(...job)
  }
  const service = new QueryService({
    ...components,
    coordinator: coordinator as never,
    network,
    authenticator: {
      ...components.authenticator,
      authenticate: async () => ({ app: 'app', scope: 'read', subject: 's', ...principal }),
    },
    reader: readerWithViews(() => true, { read }),
    replicas: {
      ...components.replicas,
      file: (name) => replicas.get(name)?.path ?? '',
    },
  })
  return { records, replicas, service, isUp: true }
}

beforeEach(() => {
  nodes = Object.fromEntries(NODES.map((peerId) => [peerId, startNode(peerId)]))
  principal = {}
  beforeRead = undefined
})

const fileWith = (sql: string): string => {
  const path = join(directory, `${++files}.sqlite`)
  const file = new DatabaseSync(path)
  file.exec(`PRAGMA synchronous=OFF; PRAGMA journal_mode=WAL; ${sql}; PRAGMA application_id=${files}`)
  file.close()
  return path
}
const holding = (value: string): string => fileWith(`CREATE TABLE t AS SELECT '${value}' AS v`)

// On a busy machine, the start of a reader process could use up the time of a share.
beforeAll(async () => {
  const job = { statement: { sql: 'SELECT 1', params: [] }, limits: { rowsMax: 1, bytesMax: 100 } }
  const read = () =>
    testReader().read({ file: { path: holding(''), run: '', isReadOnce: true }, ...job }, new AbortController())
  await Promise.all([read(), read()])
})

interface Sleep {
  readonly run?: number
  readonly lastIndex?: number
  readonly generation?: number
  /** The generation that began its life. */
  readonly origin?: number
  /** The nodes that took part in the run, and those that hear of it. */
  readonly at?: readonly string[]
  readonly heardBy?: readonly string[]
}

const idOf = (database: string, generation: number): string =>
  `${Buffer.from(database).at(-1)?.toString(16).padStart(6, '0')}${generation}`.padEnd(32, '0')

/** A database ends a run with this file. */
const sleep = (database: string, path: string, init: Sleep = {}): void => {
  const { run = 1, lastIndex = run, generation = 1, origin, at = NODES, heardBy = NODES } = init
  const [name, clusterId] = [`app_${database}`, idOf(database, generation)]
  const voters = NODES.map((peerId) => ({ id: `${peerId}.1`, address: '' }))
  for (const peerId of at)
    nodes[peerId]?.replicas.set(name, { path, stopped: { clusterId, run, lastIndex, lastTerm: 1, voters } })
  const { decree, ...record } = recordOf(name, NODES)
  const life = origin === undefined ? {} : { origin, originId: idOf(database, origin) }
  const stateOf = (peerId: string) => ({
    clusterId,
    status: 'stopped',
    run: nodes[peerId]?.replicas.get(name)?.stopped.run,
  })
  const replicas = Object.fromEntries(NODES.map((peerId) => [peerId, { value: stateOf(peerId), clock: {} }]))
  for (const peerId of heardBy)
    nodes[peerId]?.records.set(name, {
      ...record,
      decree: { ...decree, clusterId, generation, ...life },
      replicas,
    } as never)
}

const call = async (operation: Operation): Promise<unknown> => {
  const payload = encodeMessage({ requestId: 'r', timeoutMs: 60_000, operation, credential: CREDENTIAL })
  const answer = await nodes.A?.service.handleClient({ from: 'app', payload, signal: new AbortController().signal })
  const response = decodeMessage(answer as Uint8Array) as { ok: boolean; error: never }
  if (!response.ok) throw fromErrorBody(response.error)
  return response
}
const { databases } = createClientOver({ call } as unknown as Transport)

const query = async (sql = 'SELECT v FROM t', options = {}): Promise<readonly string[]> => {
  const lines: string[] = []
  for await (const one of databases.query({}, sql, options))
    lines.push(`${one.database} ${one.error ? one.error.code : one.values}`)
  return lines
}

/** A consumer. Each call is one pass from the positions of the last. */
const consumer = (options: ChangesOptions = { statement: 'SELECT v FROM t' }) => {
  let since: ReadonlyMap<string, string> = new Map()
  return async (): Promise<readonly string[]> => {
    const [feed, lines] = [databases.changes({}, { since, ...options }), [] as string[]]
    for await (const one of feed)
      lines.push(
        [one.database, one.change, one.error?.code, 'result' in one && one.result?.values].filter(Boolean).join(' '),
      )
    since = feed.positions
    return lines
  }
}

test('each database is answered once, over several pages, with a few requests between the nodes', async () => {
  const [path, names] = [holding('x'), Array.from({ length: 1_100 }, (_, at) => `d${at}`).sort()]
  for (const name of names) sleep(name, path)
  const next = consumer({})
  requests = 0
  expect(await next()).toEqual(names.map((name) => `${name} created`))
  expect(requests).toBeLessThan(100)
  for (const name of [names[0], names[999], names[1_000]]) sleep(`${name}`, holding('y'), { run: 2 })
  expect(await next()).toEqual([0, 999, 1_000].map((at) => `${names[at]} changed`))
  expect(await query('SELECT v FROM t', { after: names[1_097] })).toEqual(names.slice(1_098).map((name) => `${name} x`))
})

test('large results end a page early, and none is lost', async () => {
  const [path, names] = [holding('x'), Array.from({ length: 9 }, (_, at) => `d${at}`)]
  for (const name of names) sleep(name, path)
  const [lengths, pages]: [unknown[], unknown[]] = [[], []]
  const sql = "SELECT printf('%.*c', 700000, v) FROM t"
  for await (const one of databases.query({}, sql, { onProgress: (progress) => pages.push(progress) }))
    lengths.push(one.error ? one.error.code : String(one.values).length)
  expect(lengths).toEqual(names.map(() => 700_000))
  expect(pages.at(-1)).toEqual({ done: 9, total: 9 })
})

test('a sleeper whose query does not end has a timeout of its own, and the others are read', async () => {
  sleep('a', holding('endless'))
  for (const name of ['b', 'c']) sleep(name, holding('x'))
  const sql = "WITH RECURSIVE s(v) AS (SELECT v FROM t UNION ALL SELECT v FROM s WHERE v <> 'x') SELECT max(v) FROM s"
  const found: unknown[] = []
  for await (const one of databases.query({}, sql, { timeoutMs: 1_500 })) found.push(one.error?.message ?? 'rows')
  expect(found).toEqual(['the database gave no result within 1500 ms', 'rows', 'rows'])
})

test('slow sleepers after quick ones do not time out because they wait for each other', async () => {
  const [quick, slow] = [holding('x'), holding('slow')]
  // Names with the same last letter go to one node.
  const names = Array.from({ length: 32 }, (_, at) => `d${at + 10}a`)
  for (const [at, name] of names.entries()) sleep(name, at < 20 ? quick : slow)
  let queue: Promise<unknown> = Promise.resolve()
  beforeRead = async (path, signal) => {
    if (path !== slow) return
    queue = queue.then(() => pause(200, undefined, { signal })).catch(() => undefined)
    await queue
  }
  expect(await query('SELECT 1', { timeoutMs: 700 })).toEqual(names.map((name) => `${name} 1`))
})

test('a database in which the statement fails has an error, and a write fails as a whole', async () => {
  sleep('a', holding('x'))
  sleep('b', fileWith('CREATE TABLE other (v)'))
  expect(await query()).toEqual(['a x', 'b SQL_ERROR'])
  await expect(query('DELETE FROM t')).rejects.toMatchObject({ code: 'SQL_NOT_A_READ' })
})

test.each(NODES)('the file of a replica that lacks a write is never read: %s', async (lagging) => {
  for (const name of ['a', 'b', 'c']) {
    sleep(name, holding('old'), { lastIndex: 1 })
    sleep(name, holding('new'), { lastIndex: 2, at: NODES.filter((one) => one !== lagging) })
  }
  const found = (await query()).map((line) => line.slice(2))
  expect(found.filter((value) => value === 'new')).toHaveLength(2)
  expect(found).not.toContain('old')
})

test('a sleeper is read again if the statement uses the time there, also through a view', async () => {
  sleep('a', fileWith("CREATE VIEW t AS SELECT date('now') > '2020' AS v"))
  sleep('b', fileWith("CREATE VIEW t AS SELECT 1 AS v; CREATE VIEW unused AS SELECT date('now')"))
  const next = consumer()
  expect([await next(), await next()]).toEqual([['a created 1', 'b created 1'], ['a changed 1']])

  const feed = databases.changes({})
  for await (const _ of feed);
  const direct = consumer({ since: feed.positions, statement: 'SELECT unixepoch() > 0' })
  expect(await direct()).toEqual(['a changed 1', 'b changed 1'])
})

test('a consumer that has read a run to its end skips the sleeper, also after a run without a write', async () => {
  const [path, next] = [holding('x'), consumer()]
  sleep('a', path)
  expect(await next()).toEqual(['a created x'])
  sleep('a', path, { run: 2 })
  reads = 0
  expect(await next()).toEqual([])
  requests = 0
  expect(await next()).toEqual([])
  expect([reads, requests]).toEqual([0, 1])
})

test('a run that repeats with other data is a change', async () => {
  const next = consumer()
  sleep('a', holding('before the disks were set back'), { run: 5 })
  await next()
  sleep('a', holding('after'), { run: 5 })
  expect(await next()).toEqual(['a changed after'])
})

test('late gossip delays a change, and loses none', async () => {
  const [path, next] = [holding('new'), consumer()]
  sleep('c', holding('old'))
  await next()
  sleep('c', path, { run: 2, at: ['B', 'C'], heardBy: ['B', 'C'] })
  expect(await next()).toEqual([])
  sleep('c', path, { run: 2, at: [] })
  expect(await next()).toEqual(['c changed new'])
})

test('a node that is cut off does not call a database unchanged', async () => {
  const next = consumer({})
  sleep('c', holding('old'))
  await next()
  for (const peerId of ['B', 'C']) (nodes[peerId] as Node).isUp = false
  expect(await next()).toEqual(['c DATABASE_UNAVAILABLE'])
})

test('databases without a reachable majority fail at once, and get no peek', async () => {
  for (const name of ['a', 'b']) sleep(name, holding('x'))
  for (const peerId of ['B', 'C']) (nodes[peerId] as Node).isUp = false
  const details: unknown[] = []
  for await (const { error } of databases.query({}, 'SELECT 1')) details.push(error?.details)
  expect(details).toEqual(['a', 'b'].map(() => ({ lastCode: 'NODE_UNREACHABLE', missing_nodes: ['B', 'C'] })))
})

test('a restore replaces a database, and a name that is used again ends it first', async () => {
  const next = consumer()
  sleep('a', holding('first'))
  await next()
  sleep('a', holding('restored'), { generation: 2, origin: 1 })
  expect(await next()).toEqual(['a replaced restored'])
  sleep('a', holding('another customer'), { generation: 3 })
  expect(await next()).toEqual(['a deleted', 'a created another customer'])
  sleep('a', fileWith('CREATE TABLE other (v)'), { generation: 4 })
  expect(await next()).toEqual(['a deleted', 'a SQL_ERROR'])
})

test('after the statement has failed, the earlier state counts as a change', async () => {
  const [path, next] = [holding('x'), consumer()]
  sleep('a', path)
  await next()
  sleep('a', fileWith('CREATE TABLE other (v)'), { run: 2 })
  expect(await next()).toEqual(['a SQL_ERROR'])
  sleep('a', path)
  expect(await next()).toEqual(['a changed x'])
})

test('a database that this node does not know is deleted only when a majority lacks it', async () => {
  const next = consumer({})
  sleep('a', holding('x'))
  await next()
  const { A, B, C } = nodes as Record<'A' | 'B' | 'C', Node>
  A.records.clear()
  expect(await next()).toEqual(['a NOT_REPLICA'])
  B.isUp = C.isUp = false
  expect(await next()).toEqual(['a NOT_REPLICA'])
  B.records.clear()
  B.isUp = true
  expect(await next()).toEqual(['a deleted'])
  expect(await next()).toEqual([])
})

test('a credential learns nothing of other databases, and a narrow token is refused', async () => {
  const next = consumer({})
  for (const name of ['mine', 'other', 'unknown']) sleep(name, holding(name))
  await next()
  nodes.A?.records.delete('app_unknown')
  principal = { databases: ['mine'] }
  expect(await next()).toEqual(['other deleted', 'unknown deleted'])
  expect(await query()).toEqual(['mine mine'])
  principal = { databases: ['mine'], narrow: {} }
  await expect(next()).rejects.toMatchObject({ code: 'FORBIDDEN' })
  await expect(query()).rejects.toMatchObject({ code: 'FORBIDDEN' })
})

test('a page has no rows of a name that its credential has lost meanwhile', async () => {
  sleep('acme', holding('next owner'))
  principal = { databases: ['acme', 'mine'] }
  beforeRead = async () => {
    principal = { databases: ['mine'] }
  }
  await expect(query()).rejects.toMatchObject({ code: 'FORBIDDEN' })
})

test('a position that no node has given is refused', async () => {
  const feed = databases.changes({}, { since: [['a', 'now']] })
  await expect(feed[Symbol.asyncIterator]().next()).rejects.toMatchObject({
    code: 'INVALID_VALUE',
    message: '"now" is not a position of a',
  })
})
