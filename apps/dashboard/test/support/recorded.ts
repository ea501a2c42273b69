import { join } from 'node:path'
import type { HistoryEntry, Operation, OperationName, OperationResults, Transport } from '@dbcluster/client'
import { createGateway, serveGateway } from '@dbcluster/gateway'
import { type CapacityResult, DbClusterError, type Headroom, type Logger, type NodeStatus } from '@dbcluster/protocol'
import { REPOSITORY } from '@dbcluster/testkit'
import { DatabaseSync } from '@photostructure/sqlite'
import { scrubOf } from './recorded-scrub.js'

type Answers = { [O in OperationName]?: (operation: Extract<Operation, { op: O }>) => OperationResults[O] }

const STARTED_MS = Date.now()
const ago = (seconds: number): string => new Date(Date.now() - seconds * 1_000).toISOString()
/** From 0 to 1, the same for the same number. */
const noise = (seed: number): number => Math.abs(Math.sin(seed * 12.9898) * 43_758.5453) % 1
const upTo = (count: number): number[] => [...Array(count).keys()]

/**
 * Answers in the form that nodes give, for a network that no test could start: `count` databases on six nodes, one of them down.
 * With `count` 0, a network that has just been founded. Only the first database has rows.
 */
const answersFor = (count: number): Answers => {
  const isEmpty = count === 0
  const isDown = (node: number): boolean => !isEmpty && node === 4
  const peers = upTo(isEmpty ? 3 : 6)
  const names = upTo(count).map((at) => `customer-${String(at).padStart(5, '0')}`)
  const isAwake = (at: number): boolean => at === 0 || noise(at) < 0.04
  const holders = (at: number): number[] => [0, 1, 3].map((step) => (at + step) % 6)
  const hosted = (node: number): number[] => upTo(count).filter((at) => holders(at).includes(node))
  const counts = (at: number) => {
    const reads = isEmpty ? 0 : Math.floor(2_000_000 * noise(at + 1) ** 12)
    return {
      reads,
      writes: reads >> 3,
      errors: reads >> 12,
      rows_returned: 7 * reads,
      rows_changed: reads >> 2,
      time_ms: reads * 0.4,
      seconds_awake: reads / 40,
      wakes: reads % 90,
    }
  }
  const health = (at: number) => {
    const replicas_up = isEmpty ? 3 : holders(at).filter((node) => !isDown(node)).length
    const status = isAwake(at) ? ('active' as const) : ('hibernating' as const)
    return {
      status,
      replicas_up,
      replication_factor: 3,
      summary: `${replicas_up} of 3 replicas up`,
      awake_because: isAwake(at) ? 'its last query was 4 s ago' : null,
    }
  }
  const nodes = peers.map(
    (node): NodeStatus => ({
      peer_id: `peer${node}`,
      name: `db${node + 1}`,
      address: `10.0.0.${11 + node}`,
      health: isDown(node) ? 'unhealthy' : 'healthy',
      last_seen: ago(isDown(node) ? 190 : 0),
      databases: hosted(node).length,
      max_databases: isEmpty ? 100 : 6_000,
      rqlite_version: '8.43.4',
      version: '0.3.0',
    }),
  )
  const file = new DatabaseSync(':memory:')
  if (!isEmpty) {
    file.exec(`CREATE TABLE orders (id INTEGER PRIMARY KEY, email TEXT NOT NULL, total REAL, status TEXT, note TEXT, receipt BLOB);
      CREATE TABLE products (id INTEGER PRIMARY KEY, name TEXT); CREATE VIEW open_orders AS SELECT * FROM orders WHERE status = 'new';
      WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 12) INSERT INTO orders
      SELECT i, 'customer' || i || '@example.com', i * 7.25, iif(i % 3, 'shipped', 'new'), iif(i % 4, NULL, 'Leave it at the door'), iif(i % 5, NULL, zeroblob(40)) FROM n`)
  }
  const headroom = (share: number): Headroom => ({
    first_limit: 'places',
    fits: isEmpty ? 100 : 1_000,
    disk_full_at: isEmpty ? null : ago(-40 * 86_400),
    resources: {
      places: { used: (count / 2) * share, total: (isEmpty ? 100 : 6_000) * share, fits: isEmpty ? 100 : 1_000 },
      ports: { used: (count / 2) * share, total: 12_000 * share, fits: 7_000 },
      memory: { used: (2e8 + count * 2e5) * share, total: 16e9 * share, fits: 29_000 },
      processor: { used: (0.02 + count / 4_000) * share, total: 8 * share, fits: isEmpty ? null : 11_000 },
      disk: { used: (2e9 + count * 36e6) * share, total: 5e11 * share, fits: 1_900 },
    },
  })
  const capacity: CapacityResult = {
    summary: `${isEmpty ? '100' : '1,000'} more databases fit. Places end first.`,
    databases: count,
    replication_factor: 3,
    network: headroom(isEmpty ? 3 : 5),
    nodes: nodes
      .filter((_, node) => !isDown(node))
      .map(({ peer_id, name, databases }) => ({
        peer_id,
        name,
        replicas: databases,
        awake: Math.floor(databases / 25),
        ...headroom(1),
      })),
    node_loss: {
      peer_id: 'peer0',
      fits: isEmpty,
      summary: isEmpty
        ? 'No node has a replica yet.'
        : 'If db1 is lost, the others have room for 4,000 of its 5,000 replicas.',
    },
    basis: [{ name: 'memory of an awake replica', value: 9_437_184, unit: 'bytes', measured: !isEmpty }],
    silent_nodes: isEmpty ? [] : ['peer4'],
  }
  const silent_nodes = capacity.silent_nodes
  const awake = upTo(count).filter(isAwake).length
  const rowsOf = ({ sql, args = [] }: { readonly sql: string; readonly args?: unknown }) => {
    const prepared = file.prepare(sql)
    prepared.setReturnArrays(true)
    return { columns: prepared.columns().map(({ name }) => name), rows: prepared.all(...(args as [])) }
  }
  return {
    whoami: () => ({
      app: 'operator',
      scope: 'admin',
      subject: 'operator',
      databases: null,
      may_create: true,
      operator: true,
    }),
    networkStatus: () => ({
      nodes,
      level: 7,
      ...(!isEmpty && { default_settings: { hibernation_timeout: '15m', max_size: 0 } }),
    }),
    capacity: () => capacity,
    overview: () => ({
      summary: isEmpty
        ? 'There are no databases yet'
        : `1 node is down. 5,000 databases lack a replica, ${awake} are awake`,
      databases: { total: count, healthy: count / 2, awake, degraded: count / 2, unavailable: 0 },
      nodes: { total: peers.length, up: isEmpty ? 3 : 5 },
      problems: isEmpty
        ? []
        : [
            {
              condition: 'DbclusterNodeDown',
              severity: 'warning',
              summary: 'The node db5 is down.',
              next_step: 'Start it again. If it will not come back, run `dbcluster node forget db5`.',
              since: ago(190),
            },
          ],
      scrub: scrubOf(peers, names),
      events: names
        .slice(0, 20)
        .map((database, at) => ({ at: ago(3 + at * 7), app: 'shop', database, ...EVENTS[(at % 3) as 0] })),
    }),
    replicaMap: () => ({
      databases: names.map((name) => `shop_${name}`),
      nodes: peers.map((node) => ({
        peer_id: `peer${node}`,
        databases: hosted(node),
        states: hosted(node)
          .map((at) => (isDown(node) ? 'x' : !isAwake(at) ? 's' : at % 6 === node ? 'L' : 'a'))
          .join(''),
      })),
    }),
    activity: () => ({
      step_seconds: 60,
      silent_nodes,
      points: upTo(60).map((at) => {
        const requests = isEmpty ? 0 : Math.floor(90_000 + 30_000 * Math.sin(at / 9) + 9_000 * noise(at))
        const when = <T>(value: T): T | null => (isEmpty ? null : value)
        return {
          at: ago((59 - at) * 60),
          seconds: isEmpty && at < 58 ? 0 : 60,
          requests,
          errors: at > 55 ? requests >> 8 : 0,
          p50_ms: when(0.6 + noise(at) / 5),
          p99_ms: when(9 + 4 * noise(at + 5)),
          awake: Math.floor(requests / 240),
          wakes: 30,
          wake_ms: when(380 + 90 * noise(at + 9)),
        }
      }),
    }),
    backups: ({ cursor = '', limit }) => {
      const deleted = names.map((name) => `shop_old-${name}`).filter((name) => name > cursor)
      const page = deleted.slice(0, limit)
      return {
        databases: page.map((database) => ({ database, exists: false, backups: 1, stored_bytes: 900, last: null })),
        next_cursor: page.length < deleted.length ? (page.at(-1) ?? null) : null,
      }
    },
    databases: ({ search = '', labels, offset = 0, limit = 100 }) => {
      const planOf = (at: number): string => (at % 10 === 0 ? 'pro' : 'free')
      const hasLabels = (at: number): boolean =>
        !labels || labels.plan === planOf(at) || ('branch_of' in labels && at > 0 && at < 4)
      const found = upTo(count).filter((at) => names[at]?.includes(search) && hasLabels(at))
      const databases = found.slice(offset, offset + limit).map((at) => ({
        app: 'shop',
        database: names[at] ?? '',
        data_bytes: Math.floor(4e4 + 9e7 * noise(at + 2) ** 6),
        log_bytes: 290_000,
        labels: { plan: planOf(at), region: 'eu' },
        last_query: ago(isAwake(at) ? 4 : 40_000 * noise(at)),
        ...health(at),
        ...counts(at),
      }))
      return { databases, total: found.length, silent_nodes }
    },
    status: ({ database }) => ({
      database,
      ...health(0),
      replicas_missing: 0,
      cluster_id: 'one',
      settings: SETTINGS,
      size_limit_bytes: null,
      rqlite_version: '8.43.4',
      replicas: peers.slice(0, 3).map((node) => ({
        peer_id: `peer${node}`,
        status: 'active',
        leader: node === 0,
        size_bytes: 147_000 + count * 900,
        last_query: isEmpty ? null : ago(4),
        last_operation: null,
        in_flight: 0,
        awake_because: null,
        http_port: 1,
        raft_port: 2,
      })),
    }),
    usage: ({ database }) => ({
      database,
      ...counts(0),
      since: ago(86_400),
      silent_nodes: [],
      statements: (isEmpty ? [] : FINGERPRINTS).map((fingerprint, at) => ({
        fingerprint,
        count: 90_000 >> (2 * at),
        errors: at,
        rows: 200_000 >> at,
        own_ms: 9_000 >> at,
        total_ms: 48_000 >> at,
        p99_ms: 2.5 * 3 ** at,
        full_scan: at === 1,
        plan: [at === 1 ? 'SCAN orders' : 'SEARCH orders USING INTEGER PRIMARY KEY (rowid=?)'],
      })),
    }),
    schema: () => ({
      tables: file
        .prepare('SELECT name, type, sql FROM sqlite_schema')
        .all()
        .map((table) => ({ ...table, columns: rowsOf({ sql: `SELECT * FROM ${table.name}` }).columns })),
    }),
    query: ({ statement }) => rowsOf(statement),
    watch: ({ statement }) => ({ change: { id: 'recorded', result: rowsOf(statement) } }),
    backupsOf: () => ({
      backups: upTo(isEmpty ? 0 : 6).map((at) => ({
        taken_at: ago((6 - at) * 3_600),
        stored_bytes: 2_100_000 + at * 90_000,
        generation: 1,
      })),
    }),
    history: ({ match = '', cursor }) => ({
      entries: isEmpty || cursor ? [] : WRITES.filter(({ sql }) => sql.includes(match)),
      gaps: isEmpty || cursor ? [] : [{ from: ago(900), to: ago(700) }],
      cursor: null,
    }),
    settings: ({ database }) => ({ database, ...SETTINGS }),
    listKeys: () => ({
      keys: upTo(isEmpty ? 0 : 4).map((at) => ({
        id: `4Fq9Lm2XbT${at}`,
        app: 'shop',
        ...(at < 3 && { name: ['Deployments', 'Checkout service', 'Support tool'][at] as string }),
        scope: at === 0 ? 'admin' : 'write',
        databases: at === 2 ? names.slice(0, 2) : null,
        may_create: at !== 2,
        expires_at: at === 1 ? ago(-9e6) : null,
        created_at: ago(9e5 * (at + 1)),
        created_by: 'operator',
        revoked: at === 3,
      })),
    }),
  }
}

const EVENTS = [
  { kind: 'woke', text: 'woke up' },
  { kind: 'replica_moved', text: 'moved from db5 to db2' },
  { kind: 'slept', text: 'fell asleep' },
] as const

const SETTINGS = {
  hibernation_timeout: null,
  max_size: null,
  read_only: false,
  integer_arguments: false,
  protected: false,
  expires_at: ago(-2 * 86_400),
  labels: { branch_of: 'template' },
}

const write = (index: number, sql: string, over: Partial<HistoryEntry> = {}): HistoryEntry => ({
  position: `1.0.${index}`,
  time: new Date(STARTED_MS - (5_815 - index) * 200_000).toISOString(),
  caller: 'key:4Fq9Lm2XbT1',
  sql,
  outcome: 'applied',
  rows: 1,
  ...over,
})

const WRITES = [
  write(5_814, 'UPDATE orders SET status = ? WHERE id = ?', { outcome: 'unknown', rows: null, caller: null }),
  write(5_813, 'INSERT INTO products VALUES (?, ?)', {
    outcome: 'failed',
    rows: null,
    error: 'SQLITE_CONSTRAINT_PRIMARYKEY',
  }),
  write(5_813, 'UPDATE products SET name = :name', { outcome: 'rolled_back', rows: null, args: { name: "'Tea'" } }),
  write(5_812, 'DELETE FROM orders', { rows: 4_112, caller: 'jwt:ada@example.com' }),
  write(5_812, 'INSERT INTO orders (email, total, status) VALUES (?, ?, ?)'),
  write(5_809, `INSERT INTO orders (email, total) VALUES ${'(?, ?), '.repeat(99)}(?, ?)`, { rows: 100 }),
  ...upTo(12).map(() => write(5_808, 'INSERT INTO products (name) VALUES (?)')),
]

const FINGERPRINTS = [
  'SELECT * FROM orders WHERE id = ?',
  'SELECT status, count(*), sum(total) FROM orders WHERE email LIKE ? AND status IN (?) GROUP BY status ORDER BY ? DESC',
  'INSERT INTO orders (email, total, status) VALUES (?)',
]

const nothing = (): void => undefined
const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }

/** The real gateway and the built pages, over such answers. */
export const serveRecorded = (count: number) => {
  const answers = answersFor(count)
  const call = async (operation: Operation): Promise<unknown> => {
    // The rows never change.
    if (operation.op === 'watch' && operation.lastEventId !== undefined) return new Promise(nothing)
    const answer = answers[operation.op] as ((given: Operation) => unknown) | undefined
    if (answer === undefined) throw new DbClusterError('INVALID_REQUEST', `no answer for ${operation.op}`)
    return { result: answer(operation), meta: { servedBy: 'peer0', durationMs: 0.4 } }
  }
  const transport = {
    call,
    connect: async () => undefined,
    close: async () => undefined,
    status: () => ({ ready: true }),
  } as Transport
  const dashboardDirectory = join(REPOSITORY, 'apps/dashboard/dist')
  const gateway = createGateway({ dashboardDirectory })({ transport, logger: SILENT })
  const operator: Record<string, unknown> = {
    '/v1/operator/capacity': answers.capacity?.({ op: 'capacity' }),
    '/v1/operator/about': { api_url: 'http://10.0.0.11:8080' },
  }
  const listener: typeof gateway.listener = (incoming, outgoing) => {
    const answer = operator[incoming.url ?? '']
    if (answer === undefined) gateway.listener(incoming, outgoing)
    else outgoing.end(JSON.stringify(answer))
  }
  return serveGateway({ listener, sockets: gateway.sockets }, { port: 0, closeGraceMs: 100 })
}
