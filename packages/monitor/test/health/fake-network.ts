import type { DatabaseRecord, Logger, NodeInfo, NodeRecord, Principal, ReplicaState } from '@dbcluster/protocol'
import type { Change } from '../../src/health/components.js'
import { Health } from '../../src/health/health.js'
import type { RestoreTestsStatus, ScrubVitals, Vitals } from '../../src/health/situation.js'
import type { WebhookBody } from '../../src/health/webhook.js'
import { Reports } from '../../src/reports.js'

const ROUND_MS = 2_500
const clusterId = 'c'.repeat(32)

export const OPERATOR = { app: 'any', scope: 'admin', subject: 'operator', operator: true } as Principal
export const keyOf = (app: string, databases?: readonly string[]): Principal =>
  ({ app, scope: 'read', subject: 'key', ...(databases && { databases }) }) as Principal

/** A database with replicas on these nodes, which last reported these statuses. */
export const database = (
  name: string,
  told: Readonly<Record<string, ReplicaState['status']>>,
  factor = 3,
): DatabaseRecord => ({
  kind: 'database',
  name,
  decree: {
    generation: 1,
    ballot: { round: 1, proposer: 'a' },
    clusterId,
    replicationFactor: factor,
    foreignKeys: true,
    rqliteMajor: 8,
    replicas: Object.keys(told).map((peerId) => ({ peerId, raftId: peerId, host: 'h', httpPort: 1, raftPort: 2 })),
  },
  established: true,
  deleted: false,
  replicas: Object.fromEntries(
    Object.entries(told).map(([peerId, status]) => [peerId, { value: { clusterId, status }, clock: {} }]),
  ),
  clock: {},
})
export const AWAKE = { a: 'active', b: 'active', c: 'active' } as const
export const ASLEEP = { a: 'stopped', b: 'stopped', c: 'stopped' } as const

export const nodeRecord = (peerId: string, info: Partial<NodeInfo> = {}): NodeRecord => ({
  kind: 'node',
  peerId,
  info: { value: { name: `db-${peerId}`, databases: 0, maxDatabases: 100, ...info } as NodeInfo, clock: {} },
  clock: {},
})

/** Nodes `a`, `b`, … with the real `Health` and `Reports`, one shared set of records, and a clock that the test moves. */
export class FakeNetwork {
  nowMs = 1_000_000
  level = 6
  members: readonly string[]
  readonly records = new Map<string, DatabaseRecord>()
  readonly infos = new Map<string, NodeRecord>()
  /** By database: the node that leads it. */
  readonly leaders = new Map<string, string>()
  readonly diskFree = new Map<string, number>()
  readonly history = new Map<string, { readonly lagMs: number; readonly gapAgeMs?: number }>()
  readonly backupStores = new Map<string, { ids: string[]; isWrong: boolean }>()
  readonly backupLateMs = new Map<string, number>()
  readonly vitals = new Map<string, Partial<Pick<Vitals, 'doubtedMembers' | 'setBacks' | 'unresolvedName'>>>()
  readonly restoreTests = new Map<string, RestoreTestsStatus>()
  readonly wakes = new Map<string, { waiting: number; waitMs: number }>()
  readonly clockSkewMs = new Map<string, number>()
  readonly scrubs = new Map<string, ScrubVitals>()
  readonly stuckWrites = new Map<string, readonly string[]>()
  /** Nodes with a JWT issuer that has no audience. */
  readonly anyAudience = new Set<string>()
  /** Pairs such as `ab` without a connection. */
  readonly cuts = new Set<string>()
  /** Calls that the webhook accepted. */
  readonly calls: WebhookBody[] = []
  /** What the webhook answers a node. */
  answer: (peerId: string) => Promise<string | undefined> = async () => undefined
  requestsSent = 0
  readonly #withUrl: string
  readonly #running = new Map<string, { health: Health; reports: Reports; listeners: ((change: Change) => void)[] }>()
  readonly #onConnections = new Set<() => void>()

  constructor({
    nodes = 'abc',
    withUrl = nodes,
    records = [],
  }: { nodes?: string; withUrl?: string; records?: readonly DatabaseRecord[] } = {}) {
    this.members = [...nodes]
    this.#withUrl = withUrl
    for (const record of records) this.records.set(record.name, record)
    for (const peerId of nodes) this.start(peerId)
  }

  node(peerId: string): Health {
    const node = this.#running.get(peerId)
    if (node === undefined) throw new Error(`${peerId} does not run`)
    return node.health
  }

  /** The overview of a node, a second later. */
  overview(peerId: string, principal = OPERATOR) {
    this.nowMs += 1_000
    return this.node(peerId).answers.overview({ op: 'overview' }, { principal })
  }

  /** Runs the rounds of this many seconds. @returns the calls that the webhook accepted in that time */
  async pass(seconds: number): Promise<readonly string[]> {
    const before = this.calls.length
    // Fewer rounds keep long waits cheap.
    const stepMs = seconds < 120 ? ROUND_MS : 4 * ROUND_MS
    for (let ms = 0; ms < 1_000 * seconds; ms += stepMs) {
      this.nowMs += stepMs
      await Promise.all([...this.#running.values()].map(({ health }) => health.round()))
    }
    return this.calls.slice(before).map(({ sent_by, status, problems }) => {
      const what = problems.map(({ condition, node = '' }) => `${condition.replace('Dbcluster', '')} ${node}`.trim())
      return `${sent_by} ${status}: ${what.join(', ')}`
    })
  }

  change(record: DatabaseRecord | NodeRecord): void {
    if (record.kind === 'node') this.infos.set(record.peerId, record)
    else this.records.set(record.name, record)
    this.#tell({ type: 'recordChanged', record })
  }

  setMembers(members: string): void {
    this.members = [...members]
    this.#tell({ type: 'rosterChanged', roster: this.#roster() })
  }

  kill(peerId: string): void {
    this.node(peerId).stop()
    this.#running.delete(peerId)
    for (const listener of this.#onConnections) listener()
  }

  stop(): void {
    for (const { health } of this.#running.values()) health.stop()
  }

  start(peerId: string): void {
    if (!this.infos.has(peerId)) this.infos.set(peerId, nodeRecord(peerId))
    const listeners: ((change: Change) => void)[] = []
    const coordinator = this.#coordinator(peerId, listeners)
    const network = this.#network(peerId)
    const reports = new Reports({ coordinator, network })
    const health = new Health({
      coordinator,
      network,
      reports,
      logger: SILENT,
      nowMs: () => this.nowMs,
      admissionWait: () => ({ reason: 'no node is connected', advice: 'check the peers' }),
      replicationFactor: 3,
      measure: async () => ({
        acceptsAnyAudience: this.anyAudience.has(peerId),
        setBacks: 0,
        ...this.vitals.get(peerId),
        restoreTests: this.restoreTests.get(peerId),
        wakes: this.wakes.get(peerId) ?? { waiting: 0, waitMs: 0 },
        clockSkewMs: this.clockSkewMs.get(peerId) ?? 0,
        stuckWrites: this.stuckWrites.get(peerId) ?? [],
        scrub: this.scrubs.get(peerId) ?? { ageMs: 0, intervalMs: 0, unverified: 0 },
        disk: { free: this.diskFree.get(peerId) ?? 50, size: 100 },
        backupLateMs: this.backupLateMs.get(peerId) ?? 0,
        backupStore: this.backupStores.get(peerId) ?? { ids: ['shared'], isWrong: false },
        history: this.history.get(peerId) ?? { lagMs: 0 },
      }),
      post: this.#withUrl.includes(peerId) ? (body) => this.#post(peerId, body) : undefined,
    })
    this.#running.set(peerId, { health, reports, listeners })
    health.start()
    for (const listener of this.#onConnections) listener()
  }

  async #post(peerId: string, body: WebhookBody): Promise<string | undefined> {
    const failure = await this.answer(peerId)
    if (failure === undefined) this.calls.push(body)
    return failure
  }

  #tell(change: Change): void {
    for (const { listeners } of this.#running.values()) for (const listener of listeners) listener(change)
  }

  #roster() {
    return { networkId: '0', epoch: 1, members: this.members.map((peerId) => ({ peerId, incarnation: '0' })) }
  }

  #coordinator(peerId: string, listeners: ((change: Change) => void)[]) {
    const [roster, isAdmitted, level] = [() => this.#roster(), () => this.members.includes(peerId), () => this.level]
    return {
      get roster() {
        return roster()
      },
      get admitted() {
        return isAdmitted()
      },
      get level() {
        return level()
      },
      databases: (prefix: string, { after = '' } = {}) =>
        [...this.records.values()].filter(
          ({ name, established, deleted }) => name > after && name.startsWith(prefix) && established && !deleted,
        ),
      nodes: () => [...this.infos.values()],
      trusts: (other: string) => this.members.includes(other),
      ownReplica: (name: string) => ({ leads: this.leaders.get(name) === peerId }),
      onChanged: (listener: (change: Change) => void) => {
        listeners.push(listener)
        return () => undefined
      },
    }
  }

  #network(peerId: string) {
    const reaches = (other: string): boolean =>
      other !== peerId && this.#running.has(other) && !this.cuts.has([peerId, other].sort().join(''))
    const listen = (listener: () => void) => {
      this.#onConnections.add(listener)
      return () => void this.#onConnections.delete(listener)
    }
    return {
      peerId,
      connectedPeers: () => [...this.#running.keys()].filter(reaches),
      health: (other: string) => ({ state: reaches(other) ? ('healthy' as const) : ('suspect' as const) }),
      request: async (other: string, _protocol: string, payload: Uint8Array) => {
        this.requestsSent += 1
        const node = this.#running.get(other)
        if (node === undefined) throw new Error('not connected')
        return await node.reports.handle({ payload })
      },
      onHealthChanged: listen,
      onPeerDisconnected: listen,
    }
  }
}

const nothing = (): void => undefined
const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }
