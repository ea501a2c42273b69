import { Part } from '../context.js'

/** A closed connection counts as this many missed checks, until the member connects again. */
const DISCONNECTED_CHECKS = 2

/** The members of a zone that fails are not missed at the same moment. Repairs wait this many checks for the others. */
const ZONE_CHECKS = 2

/**
 * Decides which members are dead. A node "misses" a member that does not answer it, and lists those members in its record. A
 * member is dead when a majority of the roster, including this node, misses it.
 */
export class Health extends Part {
  /** For each member, the time from which it counts as missing, unless it answers first. */
  readonly #missedFromMs = new Map<string, number>()
  /** Members that this node has reached since its start. */
  readonly #met = new Set<string>()
  /** Members that were missed together with their whole zone, and have not answered since. */
  #lostWithZone = new Set<string>()
  /** The members that do not answer this node, sorted. */
  missed: string[] = []

  /** Called when the result of a peer's health check changes, or when the peer connects. */
  onChecked(peerId: string, healthy: boolean): void {
    if (healthy) this.#met.add(peerId)
    if (healthy) this.#missedFromMs.delete(peerId)
    else if (!this.misses(peerId)) this.#missedFromMs.set(peerId, this.context.nowMs)
  }

  misses(peerId: string): boolean {
    return this.missed.includes(peerId)
  }

  /** Whether this node misses a member, and a majority with it. */
  isMissedByMajority(peerId: string): boolean {
    const { connected, table } = this.context
    if (!this.misses(peerId)) return false
    const nodes = table.nodes().filter((node) => connected.has(node.peerId) && !this.misses(node.peerId))
    const missing = nodes.filter(({ info }) => info.value.misses?.includes(peerId))
    return this.context.isMajorityWithUs(new Set(missing.map((node) => node.peerId)))
  }

  /** Whether a member may be about to connect for the first time since this node's start. */
  get isSomebodyExpected(): boolean {
    const others = this.context.members.filter(({ peerId }) => peerId !== this.context.self.peerId)
    return others.some(({ peerId }) => !this.#met.has(peerId) && !this.misses(peerId))
  }

  /** Whether a majority reports the node as missing. After a planned stop, `replacementGraceMs` must also have passed. */
  isDead(peerId: string): boolean {
    const { config, nowMs } = this.context
    if (!this.isMissedByMajority(peerId)) return false
    return !this.#isStopping(peerId) || nowMs - (this.#missedFromMs.get(peerId) ?? nowMs) >= config.replacementGraceMs
  }

  /**
   * Whether repairs still wait for this member, because its whole zone fell silent or may be about to. A zone usually returns with its disks, and
   * its replicas would crowd the other zones. The wait outlasts the return of other members, because machines start one by one.
   */
  awaitsZone(peerId: string): boolean {
    if (!this.misses(peerId) || this.#zoneMembers(peerId).length === 0) return false
    const { config, nowMs } = this.context
    const waitMs = this.#lostWithZone.has(peerId) ? config.zoneGraceMs : ZONE_CHECKS * config.healthCheckIntervalMs
    return !this.context.isDue((this.#missedFromMs.get(peerId) ?? nowMs) + Math.min(waitMs, config.zoneGraceMs))
  }

  tick(): void {
    const { members } = this.context
    const before = this.missed
    this.missed = members.map(({ peerId }) => peerId).filter((peerId) => this.#isMissed(peerId))
    for (const { peerId } of members) if (before.includes(peerId) !== this.misses(peerId)) this.#log(peerId)
    const lost = this.missed.filter((peerId) => this.#lostWithZone.has(peerId) || this.#isZoneSilent(peerId))
    for (const peerId of lost.filter((one) => !this.#lostWithZone.has(one))) {
      const about = { node: this.context.labelOf(peerId), zone: this.#zoneOf(peerId) }
      this.context.log('warn', 'The whole zone of a node is silent, so repairs wait for database.zone_grace', about)
    }
    this.#lostWithZone = new Set(lost)
  }

  #isZoneSilent(peerId: string): boolean {
    const inZone = this.#zoneMembers(peerId)
    return inZone.length > 0 && inZone.every((member) => this.misses(member))
  }

  /**
   * The members of a node's zone, if that zone can be silent as a whole. This node's own cannot, the silence of a zone with one
   * member is that of one node, and nodes without a zone have nothing known in common.
   */
  #zoneMembers(peerId: string): readonly string[] {
    const { members, self } = this.context
    const zone = this.#zoneOf(peerId)
    if (zone === undefined || zone === this.#zoneOf(self.peerId)) return []
    const inZone = members.map((member) => member.peerId).filter((member) => this.#zoneOf(member) === zone)
    return inZone.length > 1 ? inZone : []
  }

  #zoneOf(peerId: string): string | undefined {
    return this.context.table.node(peerId)?.info.value.zone
  }

  /** A member without a connection is missed after some time, even if this node has not met it since its start. */
  #isMissed(peerId: string): boolean {
    const { nowMs, config } = this.context
    const disconnectedMs = DISCONNECTED_CHECKS * config.healthCheckIntervalMs
    const fromMs = this.#missedFromMs.get(peerId) ?? (this.context.isLive(peerId) ? undefined : nowMs + disconnectedMs)
    if (fromMs === undefined) return false
    this.#missedFromMs.set(peerId, fromMs)
    return this.misses(peerId) || this.context.isDue(fromMs)
  }

  #isStopping(peerId: string): boolean {
    return this.context.table.node(peerId)?.info.value.stopping === true
  }

  #log(peerId: string): void {
    const about = { node: this.context.labelOf(peerId), peer_id: peerId }
    if (!this.misses(peerId)) return this.context.log('info', 'A node answers again', about)
    this.context.log('warn', 'A node does not answer', { ...about, planned_stop: this.#isStopping(peerId) })
  }
}
