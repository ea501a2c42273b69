import type { StoreWrite } from '@dbcluster/metadata'
import {
  announceVersion,
  DbClusterError,
  type NodeInfo,
  type NodeMessage,
  type NodeMessageOf,
  type NodeMessageType,
  OLDEST_LEVEL,
  type Roster,
} from '@dbcluster/protocol'
import type { Verified } from '@dbcluster/rqlite'
import type { CallerResult } from '../../src/core/caller-requests.js'
import { type CoordinatorInit, resolveConfig } from '../../src/core/config.js'
import { CoordinatorCore } from '../../src/core/core.js'
import type { CoordinatorEffect, CoordinatorEvent, LocalReplica, Memory, NodeCount } from '../../src/core/events.js'
import type { LocalRaft } from './local-raft.js'

export const INFO: NodeInfo = {
  multiaddrs: [],
  maxDatabases: 100,
  databases: 0,
  rqliteVersion: '8.26.7',
  rqliteMajor: 8,
  version: announceVersion('0.6.0', OLDEST_LEVEL),
}

export interface Letter {
  readonly from: string
  readonly to: string
  readonly message: NodeMessage
}

/** One core and everything it asked its shell for. */
export class LocalNode {
  readonly effects: CoordinatorEffect[] = []
  readonly answers = new Map<string, CallerResult>()
  readonly leases = new Set<string>()
  readonly core: CoordinatorCore
  /** The gate in front of its only replica. */
  readonly gate = { inFlight: 0, idleMs: 0, closed: false }
  /** Where its rqlited says it stands. */
  raft = { lastIndex: 9, lastTerm: 2, commitIndex: 9, isLeader: false, voters: [] as readonly string[] }
  /** Raft ports that another program has. */
  readonly taken = new Set<number>()
  /** Names whose replicas it does not get rid of. */
  readonly keeps = new Set<string>()
  /** The HTTP port of its next lease, where a test decides that. */
  nextPort: number | undefined
  /** What comes of writing the files of a new replica. */
  files: 'works' | 'fails' | 'hangs' = 'works'
  renameError: DbClusterError | undefined
  /** Why its files rule a copy out. */
  copyError: DbClusterError | undefined
  /** Refuses ports. */
  exhausted = false
  /** What rqlited does when it is started: serve, fail, or nothing at all. */
  rqlited: 'works' | 'fails' | 'hangs'
  readonly peerId: string
  /** Of its replicas when they fall asleep. */
  checksum: number | undefined
  /** What its host finds in the files of a replica. */
  verified: Verified | undefined = {}
  /** Where deltas have moved the end of its replica's log. */
  written: { lastIndex: number; lastTerm: number } | undefined
  /** Whether a pledge binds its replica. */
  isBound = false
  readonly #cluster: LocalCluster
  readonly #unwritten: CoordinatorEffect[] = []

  constructor(cluster: LocalCluster, peerId: string, memory: Memory, config: Partial<CoordinatorInit>) {
    this.#cluster = cluster
    this.rqlited = cluster.rqlited
    this.peerId = peerId
    const self = memberOf(peerId)
    const { host } = cluster
    this.core = new CoordinatorCore({
      config: resolveConfig({ rqliteMajor: 8, ...config }),
      self,
      host,
      memory,
      files: { endOf: (_name, stopped) => this.written ?? stopped, mayHold: () => !this.isBound },
    })
  }

  dispatch(event: CoordinatorEvent): readonly CoordinatorEffect[] {
    const { nowMs, wallOffsetMs } = this.#cluster
    const times = { nowMs, wallMs: nowMs + wallOffsetMs, reachedMs: this.#cluster.reachedMs }
    const effects = this.core.step(event, { ...times, entropy: this.#cluster.nextEntropy() })
    this.effects.push(...effects)
    for (const effect of effects) this.#perform(effect)
    return effects
  }

  /** Lets it take messages of a peer whose announcement the test leaves out. */
  knowsLevelOf(peerId: string): void {
    this.core.announcedLevels.set(peerId, this.core.level)
  }

  /** Completes the files that hang. */
  finishFiles(): void {
    this.files = 'works'
    for (const effect of this.#unwritten.splice(0)) this.#perform(effect)
  }

  /** Every effect of one type so far. */
  all<T extends CoordinatorEffect['type']>(type: T): Extract<CoordinatorEffect, { type: T }>[] {
    return this.effects.filter((effect): effect is Extract<CoordinatorEffect, { type: T }> => effect.type === type)
  }

  #perform(effect: CoordinatorEffect): void {
    const later = (event: CoordinatorEvent): void => this.#cluster.later(() => void this.dispatch(event))
    switch (effect.type) {
      case 'persist':
        for (const write of effect.writes) this.#cluster.stored(this.peerId, write)
        return
      case 'send':
        return this.#cluster.post({ from: this.peerId, to: effect.to, message: effect.message })
      case 'answer':
        return void this.answers.set(effect.askId, effect.result)
      case 'findPorts':
      case 'leasePorts': {
        const { leaseKey, preferred } = effect
        const exhausted = new DbClusterError('PORTS_EXHAUSTED', 'no ports are free')
        if (this.exhausted) return later({ type: 'answered', question: effect, error: exhausted } as CoordinatorEvent)
        this.leases.add(leaseKey)
        this.#cluster.lastPort += 1
        const port = this.nextPort ?? this.#cluster.lastPort
        this.nextPort = undefined
        const isFree = preferred !== undefined && !this.taken.has(preferred.raftPort)
        const answer = {
          host: this.core.host,
          ...(isFree ? preferred : { httpPort: port, raftPort: port + 2_000 }),
        }
        return later({ type: 'answered', question: effect, answer } as CoordinatorEvent)
      }
      case 'releasePorts':
        return void this.leases.delete(effect.leaseKey)
      case 'startReplica': {
        const about = { name: effect.name, clusterId: effect.decree.clusterId }
        const { raft } = this.#cluster
        if (this.taken.has(effect.assignment.raftPort))
          return later({ type: 'replicaFailed', ...about, error: 'address already in use', cause: 'portsTaken' })
        const { damage } = this.verified ?? {}
        if (damage !== undefined && !effect.despiteDamage) return later({ type: 'replicaDamaged', ...about, damage })
        if (raft !== undefined && effect.start.kind === 'warm') {
          if (this.rqlited !== 'works') return
          raft.history.push(`warm ${this.peerId}`)
          if (!raft.isCutOff) raft.listening.add(effect.assignment.raftPort)
          return later({ type: 'replicaReady', ...about })
        }
        if (effect.start.kind === 'recover' && this.rqlited === 'works') raft?.recover(effect.assignment.raftId)
        const comesBack = effect.start.kind === 'restart' || effect.start.kind === 'rejoin'
        if (!comesBack && this.rqlited === 'works') this.#cluster.recoveries.set(this.peerId, effect.recovery ?? 0)
        if (raft !== undefined && effect.start.kind === 'join' && this.rqlited === 'works') raft.join(effect.assignment)
        if (this.rqlited === 'hangs') return
        if (this.rqlited === 'fails') return later({ type: 'replicaFailed', ...about, error: 'rqlited: no luck' })
        return later({ type: 'replicaReady', ...about, recovery: this.#cluster.recoveries.get(this.peerId) ?? 0 })
      }
      case 'writeReplica': {
        const record = { clusterId: effect.clusterId, run: 0, lastIndex: 1, lastTerm: 1, voters: [...effect.voters] }
        const answer = { ...record, ...(this.checksum && { checksum: this.checksum }) }
        if (this.files === 'hangs') return void this.#unwritten.push(effect)
        const outcome = this.files === 'works' ? { answer } : { error: new DbClusterError('INTERNAL', 'no luck') }
        return later({ type: 'answered', question: effect, ...outcome })
      }
      case 'renameReplica':
        return later({ type: 'answered', question: effect, error: this.renameError })
      case 'checkCopy':
        return later({
          type: 'answered',
          question: effect,
          ...(this.copyError ? { error: this.copyError } : { answer: 2 }),
        })
      case 'verifyReplica':
        return later({ type: 'answered', question: effect, answer: this.verified })
      case 'fetchCopy':
      case 'endLeases':
        return later({ type: 'answered', question: effect, answer: true } as CoordinatorEvent)
      case 'checkIdle':
        return later({ type: 'answered', question: effect, answer: { ...this.gate } })
      case 'holdQueries': {
        const held = this.gate.inFlight === 0 && (this.gate.closed || this.gate.idleMs >= effect.idleForMs)
        if (held) this.gate.closed = true
        const { lastIndex: lastLogIndex, lastTerm: lastLogTerm, voters, ...same } = this.raft
        const known = voters.map((id) => ({ id, address: `h:${id}` }))
        const answer = held ? { ...same, raftId: '', lastLogIndex, lastLogTerm, voters: known } : 'busy'
        return later({ type: 'answered', question: effect, answer })
      }
      case 'closeGate':
        this.gate.closed = true
        return
      case 'openGate':
        this.gate.closed = false
        return
      case 'sleepReplica': {
        const { clusterId, run } = effect
        if (this.rqlited === 'hangs') return
        const { lastIndex, lastTerm } = this.raft
        const voters = this.raft.voters.map((id) => ({ id, address: `h:${id}` }))
        const answer = {
          clusterId,
          run,
          lastIndex,
          lastTerm,
          voters,
          ...(this.checksum && { checksum: this.checksum }),
        }
        return later({ type: 'answered', question: effect, answer })
      }
      case 'removeReplica':
        if (this.keeps.has(effect.name)) return
        return later({ type: 'answered', question: effect })
      default: {
        const { raft } = this.#cluster
        const event = raft?.perform(this.peerId, effect)
        if (event !== undefined) later(event)
        if (raft === undefined && effect.type === 'lookAtRaft') later({ type: 'answered', question: effect })
      }
    }
  }
}

export const memberOf = (peerId: string): Roster['members'][number] => ({
  peerId,
  incarnation: `${peerId.toLowerCase().replaceAll(/[^0-9a-f]/g, '0')}0000000000000000`.slice(0, 16),
})

export const rosterOf = (peerIds: readonly string[], epoch = 1): Roster => ({
  networkId: '0'.repeat(32),
  epoch,
  members: peerIds.map(memberOf),
})

export const EMPTY_MEMORY: Memory = {
  level: OLDEST_LEVEL,
  acceptors: [],
  records: [],
  replicas: [] as readonly LocalReplica[],
}

/** Cores that speak to each other at once and in order, with a hand on every letter. */
export class LocalCluster {
  /** The host of nodes that are added from now on. */
  host = 'h'
  /** What nodes announce that are started from now on. */
  version = INFO.version
  nowMs = 1_000
  /** How far the wall clock is ahead of {@link nowMs}. */
  wallOffsetMs = 0
  /** The time that a majority has reached. @default that of the wall clock */
  reachedMs: number | undefined
  /** HTTP port that was leased last, anywhere: all nodes are on one host. */
  lastPort = 5_000
  /** What rqlited does on nodes that are added from now on. */
  rqlited: LocalNode['rqlited'] = 'works'
  readonly nodes = new Map<string, LocalNode>()
  /** `node.name`, by peer id. */
  readonly names = new Map<string, string>()
  /** Which recovery the directories of each node are of. */
  readonly recoveries = new Map<string, number>()
  /** The Raft of the one database there is, where a test is about its members. */
  raft: LocalRaft | undefined
  /** Letters for which this says so are kept back in {@link held}. */
  hold: (letter: Letter) => boolean = () => false
  readonly held: Letter[] = []
  readonly #queue: (() => void)[] = []
  /** How far each node has counted: that is on its disk also where a test makes up the rest. */
  readonly #counts = new Map<string, NodeCount>()
  #entropy = 0

  /** Nodes that are acceptors of one roster already, and see each other. */
  static of(peerIds: readonly string[], config: Partial<CoordinatorInit> = {}, level = OLDEST_LEVEL): LocalCluster {
    const cluster = new LocalCluster()
    cluster.version = announceVersion('0.6.0', level)
    for (const peerId of peerIds) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(peerIds) }, config)
    cluster.run()
    return cluster
  }

  add(peerId: string, memory: Memory, config: Partial<CoordinatorInit> = {}): LocalNode {
    const counts = [...this.#counts.values()].filter(({ member }) => member.peerId === peerId)
    const node = new LocalNode(this, peerId, { counts, ...memory }, config)
    this.nodes.set(peerId, node)
    const name = this.names.get(peerId)
    const info = { ...INFO, version: this.version, ...(name && { name }) }
    node.dispatch({ type: 'started', founder: config.founders !== undefined, info })
    for (const other of this.nodes.values()) {
      if (other === node) continue
      node.dispatch({ type: 'peerConnected', peerId: other.peerId })
      other.dispatch({ type: 'peerConnected', peerId })
    }
    return node
  }

  node(peerId: string): LocalNode {
    const node = this.nodes.get(peerId)
    if (node === undefined) throw new RangeError(`there is no ${peerId}`)
    return node
  }

  /** The process of a node ends, and another one begins with what is on its disk. */
  restart(peerId: string, config: Partial<CoordinatorInit> = {}): LocalNode {
    const before = this.node(peerId)
    const writes = before.all('persist').flatMap((effect) => effect.writes)
    const values = [...new Map(writes.map(({ key, value }) => [key, value]))]
    const of = (prefix: string): never[] =>
      values.flatMap(([key, value]) => (key.startsWith(prefix) && value !== undefined ? [value as never] : []))
    const { roster } = before.core
    this.drop(peerId)
    const memory = {
      acceptors: of('acceptor/'),
      records: of('record/'),
      replicas: of('replica/'),
      level: before.core.level,
    }
    return this.add(peerId, roster === undefined ? memory : { ...memory, roster }, config)
  }

  /** A node vanishes, and the others notice. */
  drop(peerId: string): void {
    this.nodes.delete(peerId)
    for (const other of this.nodes.values()) other.dispatch({ type: 'peerDisconnected', peerId })
  }

  /** Something is on a node's disk. */
  stored(peerId: string, { key, value }: StoreWrite): void {
    if (key === `count/${peerId}`) this.#counts.set(peerId, value as NodeCount)
  }

  post(letter: Letter): void {
    if (this.hold(letter)) return void this.held.push(letter)
    this.later(() => this.deliver(letter))
  }

  deliver({ from, to, message }: Letter): void {
    this.nodes.get(to)?.dispatch({ type: 'messageReceived', from, message })
  }

  later(run: () => void): void {
    this.#queue.push(run)
  }

  /** Until nobody has anything to say. */
  run(): void {
    for (let run = this.#queue.shift(); run !== undefined; run = this.#queue.shift()) run()
  }

  /** Time passes in steps of a tenth of a second, with every tick that falls due. */
  pass(durationMs: number): void {
    const untilMs = this.nowMs + durationMs
    while (this.nowMs < untilMs) {
      this.nowMs += 100
      for (const node of this.nodes.values()) if (node.core.nextMs <= this.nowMs) node.dispatch({ type: 'ticked' })
      this.run()
    }
  }

  ensure(peerId: string, name: string, askId = 'ask-1'): CallerResult | undefined {
    this.node(peerId).dispatch({ type: 'asked', askId, request: { kind: 'ensure', name } })
    this.run()
    return this.node(peerId).answers.get(askId)
  }

  nextEntropy(): string {
    this.#entropy += 1
    return this.#entropy.toString(16).padStart(24, '0').padEnd(32, '0')
  }
}

/** Letters of one kind. */
export const isA =
  <T extends NodeMessageType>(type: T, to?: string) =>
  (letter: Letter): letter is Letter & { readonly message: NodeMessageOf<T> } =>
    letter.message.type === type && (to === undefined || letter.to === to)

/** The word to join, for a newcomer that is up. */
export const isJoin = (letter: Letter): boolean => isA('NODE_REPLACEMENT_CONFIRM')(letter) && letter.message.joins
