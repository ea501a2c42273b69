import {
  announceVersion,
  DbClusterError,
  FIRST_LEVEL,
  type NetworkStatus,
  type NodeInfo,
  type NodeMessage,
  type NodeMessageType,
  OLDEST_LEVEL,
  readVersion,
  UPGRADE_ADVICE,
  versionTooOld,
} from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'

/** Messages that a node needs to announce its level, and to learn that of the network. */
const UNCONDITIONAL: ReadonlySet<NodeMessageType> = new Set(['METADATA_UPDATE', 'METADATA_WANT', 'NODE_LEVEL'])

/** A node that asks to join and announces nothing for this long runs release 0.1.0, which has no record before its admission. */
const ANNOUNCE_WITHIN_MS = 3_000

/** A member that is up and announces nothing for this long runs release 0.1.0. Later releases announce their level within seconds. */
const SILENT_MAX_MS = 15_000

/** After the removal of a member, the level does not rise for this long. The member may only have a new store, and be admitted again. */
const READMISSION_MS = 30_000

/** Nodes that a dormant node names in its errors. */
const NAMED_MAX = 8

const START_ADVICE =
  'start those nodes with this release, or remove those that will not come back with `dbcluster node forget` (docs/upgrading.md)'

/** A description may name no level, as in the README's example. This code works at `OLDEST_LEVEL` at least. */
export const withLevel = (info: NodeInfo): NodeInfo => {
  const { version, level } = readVersion(info.version)
  return level >= OLDEST_LEVEL ? info : { ...info, version: announceVersion(version, OLDEST_LEVEL) }
}

/**
 * The level of the network: the messages and stored forms that its nodes may use. It rises to the lowest level that the members
 * announce, and never falls. From then on, nodes of a lower level are refused.
 *
 * A node announces its level by sending its own record. Only a record that came from the node itself, over its present connection,
 * counts: the record in the table may be from before the node went back to an older release.
 */
export class Levels extends Part {
  /** Since when a node has asked to join without an announcement. */
  readonly #unannouncedSinceMs = new Map<string, number>()
  /** Connected peers that have sent a message of nodes. Applications and gateways send none. */
  readonly #nodes = new Set<string>()
  /** Since when a peer has been connected, while this node is new and knows no level. */
  readonly #connectedSinceMs = new Map<string, number>()
  readonly #serve: () => void
  #riseNotBeforeMs = 0

  /** @param serve begins the work on databases. It is called once: at the start, or when the node is no longer dormant */
  constructor(context: CoreContext, serve: () => void) {
    super(context)
    this.#serve = serve
  }

  /** The newest level that this node knows. */
  get #own(): number {
    return readVersion(this.context.info?.version ?? '').level
  }

  /** Why this node is dormant, and what its operator can do. Undefined if it is not dormant, or has yet to learn the level of its network. */
  get upgradeWait(): NetworkStatus['waiting'] {
    const { isDormant, roster, level } = this.context
    if (!isDormant || roster === undefined || this.#awaitsLevel) return undefined
    const reason = `the network has level ${level}, and this release needs level ${OLDEST_LEVEL}`
    const behind = this.#behind(OLDEST_LEVEL)
    if (behind.length === 0) return { reason, advice: `wait: the level rises within ${READMISSION_MS / 1_000} s` }
    const isUp = (peerId: string): boolean => this.context.isLive(peerId)
    const nodes = behind
      .slice(0, NAMED_MAX)
      .map((id) => `${this.context.labelOf(id)} ${isUp(id) ? 'is too old' : 'is down'}`)
    if (behind.length > NAMED_MAX) nodes.push(`and ${behind.length - NAMED_MAX} more`)
    return { reason: `${reason}; ${nodes.join(', ')}`, advice: behind.some(isUp) ? UPGRADE_ADVICE : START_ADVICE }
  }

  /** Whether this node is new, and no member has shown that it is old. */
  get #awaitsLevel(): boolean {
    const { admitted, level, members, announcedLevels, nowMs } = this.context
    const isOld = (peerId: string): boolean =>
      announcedLevels.has(peerId)
        ? this.#levelOf(peerId) < OLDEST_LEVEL
        : nowMs - (this.#connectedSinceMs.get(peerId) ?? nowMs) >= SILENT_MAX_MS
    return !admitted && level === FIRST_LEVEL && !members.some(({ peerId }) => isOld(peerId))
  }

  /** The error of a dormant node. After this code, the SDK of every release tries another node. */
  refusal(): DbClusterError {
    const wait = this.upgradeWait
    if (wait === undefined) return this.context.notAdmitted('serve requests')
    return new DbClusterError('NOT_ADMITTED', `this node does not serve yet: ${wait.reason}`, { hint: wait.advice })
  }

  serveIfAble(): void {
    if (this.context.isDormant) return
    this.#serve()
    // The parts that a dormant node leaves out need their first tick.
    this.context.isDue(this.context.nowMs)
  }

  /** @throws DbClusterError `UPGRADE_REQUIRED` until the network has this level; `NOT_ADMITTED` */
  require(level: number, feature: string): void {
    if (this.context.level >= level) return
    if (this.context.isDormant) throw this.refusal()
    if (!this.context.admitted) throw this.context.notAdmitted(`use ${feature}`)
    const nodes = this.#behind(level).map((peerId) => this.context.labelOf(peerId))
    throw new DbClusterError(
      'UPGRADE_REQUIRED',
      `${feature} needs level ${level}, and the network has level ${this.context.level}`,
      {
        hint: `upgrade and start these nodes, or forget those that will not come back: ${nodes.join(', ')}`,
        details: { level, nodes },
      },
    )
  }

  /** Sends this node's record to a peer, and the network's level if the peer knows that message. */
  announce(peerId: string): void {
    const record = this.context.table.node(this.context.self.peerId)
    if (record === undefined) return
    this.context.send(peerId, { type: 'METADATA_UPDATE', records: [record] })
    this.#sendLevel(peerId)
  }

  /** Reads announcements. @returns whether this node may act on the message */
  accepts(from: string, message: NodeMessage): boolean {
    if (from === this.context.self.peerId) return true
    if (this.context.connected.has(from)) this.#nodes.add(from)
    const records = message.type === 'METADATA_UPDATE' ? message.records : []
    for (const record of records)
      if (record.kind === 'node' && record.peerId === from) this.#onAnnounced(from, record.info.value.version)
    if (UNCONDITIONAL.has(message.type) || this.#levelOf(from) >= this.context.level) return true
    if (!this.context.announcedLevels.has(from)) this.#askForRecord(from, message)
    return false
  }

  onLevel(from: string, level: number): void {
    const { roster } = this.context
    if (roster !== undefined && !this.context.isMember(from)) return
    if (level <= this.#own) return this.#raise(level)
    const network = `the network of ${this.context.labelOf(from)}`
    this.context.emit({ type: 'networkIsNewer', error: versionTooOld(network, level, this.#own) })
  }

  onDisconnected(peerId: string): void {
    this.#nodes.delete(peerId)
    this.context.announcedLevels.delete(peerId)
    this.#unannouncedSinceMs.delete(peerId)
    this.#connectedSinceMs.delete(peerId)
  }

  /** Only nodes that can serve take part in a founding. One of them may be gone for good, so the network cannot wait for its announcement. */
  onFounded(): void {
    this.#raise(OLDEST_LEVEL)
  }

  onMemberRemoved(): void {
    this.#riseNotBeforeMs = this.context.nowMs + READMISSION_MS
  }

  tick(): void {
    const { admitted, level, connected, nowMs } = this.context
    if (!admitted && level === FIRST_LEVEL)
      for (const peerId of connected) this.#connectedSinceMs.set(peerId, this.#connectedSinceMs.get(peerId) ?? nowMs)
    if (!admitted || level >= this.#own || !this.context.isDue(this.#riseNotBeforeMs)) return
    this.#raise(Math.min(this.#own, ...this.#behind(this.#own).map((peerId) => this.#levelOf(peerId))))
  }

  /** The nodes that keep the network below a level. Nodes that wait for their admission count too: they would be locked out. */
  #behind(level: number): string[] {
    const nodes = new Set([...this.context.members.map(({ peerId }) => peerId), ...this.#nodes])
    return [...nodes].filter((peerId) => this.#levelOf(peerId) < level)
  }

  #levelOf(peerId: string): number {
    return peerId === this.context.self.peerId ? this.#own : (this.context.announcedLevels.get(peerId) ?? FIRST_LEVEL)
  }

  #onAnnounced(peerId: string, version: string): void {
    const { level } = readVersion(version)
    if (this.context.announcedLevels.get(peerId) === level) return
    const wasRefused = this.context.refuses(peerId)
    this.context.announcedLevels.set(peerId, level)
    this.#unannouncedSinceMs.delete(peerId)
    this.#sendLevel(peerId)
    if (this.context.refuses(peerId)) this.#refuse(peerId)
    // The peer was upgraded, and reconnected before its old connection ended.
    else if (wasRefused) this.context.connected.add(peerId)
  }

  /** The announcement was lost, or the peer runs release 0.1.0. Members of every release answer this request. */
  #askForRecord(peerId: string, { type }: NodeMessage): void {
    const { nowMs } = this.context
    this.context.send(peerId, { type: 'METADATA_WANT', keys: [`node/${peerId}`] })
    if (type !== 'NODE_JOIN_REQUEST') return
    const sinceMs = this.#unannouncedSinceMs.get(peerId) ?? nowMs
    this.#unannouncedSinceMs.set(peerId, sinceMs)
    if (nowMs - sinceMs >= ANNOUNCE_WITHIN_MS) this.#onAnnounced(peerId, '')
  }

  #raise(level: number): void {
    if (level <= this.context.level) return
    const before = this.context.level
    this.context.level = level
    this.context.persist('level', level)
    this.context.emit({ type: 'levelRose', level })
    this.context.log('info', 'The level of the network rose', { level })
    for (const [peerId, announced] of [...this.context.announcedLevels].sort()) {
      this.#sendLevel(peerId)
      if (announced >= before && announced < level) this.#refuse(peerId)
    }
    if (before < OLDEST_LEVEL) this.serveIfAble()
  }

  /** A refused node gets the level too, so that it can log the reason. */
  #sendLevel(to: string): void {
    if (this.context.level > FIRST_LEVEL && this.#levelOf(to) > FIRST_LEVEL)
      this.context.emit({ type: 'send', to, message: { type: 'NODE_LEVEL', level: this.context.level } })
  }

  #refuse(peerId: string): void {
    this.context.connected.delete(peerId)
    this.context.log('error', 'Refused a node of an older release', {
      node: this.context.labelOf(peerId),
      peer_id: peerId,
      node_level: this.#levelOf(peerId),
      network_level: this.context.level,
      advice: 'upgrade that node to the release that the other nodes run (docs/upgrading.md)',
    })
  }
}
