import { randomBytes } from 'node:crypto'
import type { RaftPacket, RaftReport } from '@dbcluster/protocol'
import { numberIn, SentReports } from './sent-reports.js'
import type { Contact, Other, Times } from './situation.js'

const HEARTBEATS_PER_SILENCE = 4
const GONE_AFTER_SILENCES = 3
/** A silence also lasts this many of the node's ticks. On a busy node they come late, and so do the packets that it reads. */
const LEAST_TICKS = 4

interface Peer {
  contact: Contact
  heardAtMs: number
  heardAtTick: number
  stoodAtMs: number
  leads: number
  /** Its reports by database, and their version. */
  readonly theirs: Map<string, RaftReport>
  theirVersion: string
  readonly ours: SentReports
  sentAtMs: number
}

/** The reports that this node exchanges with the others. A packet has all that its receiver has not confirmed, so any packet may be lost. */
export class PeerReports {
  readonly #times: Times
  readonly #peers = new Map<string, Peer>()
  readonly #run = randomBytes(6).toString('hex')
  #versions = 0
  #ticks = 0

  constructor(times: Times) {
    this.#times = times
  }

  /** What the other nodes have last reported on a database. */
  on(key: string): readonly Other[] {
    const others: Other[] = []
    for (const [peerId, { theirs, contact, stoodAtMs }] of this.#peers) {
      const report = theirs.get(key)
      if (report !== undefined) others.push({ peerId, contact, stoodAtMs, report })
    }
    return others
  }

  /** How many databases a node leads. */
  leadsOf(peerId: string): number {
    return this.#peers.get(peerId)?.leads ?? 0
  }

  /** Replaces this node's report on a database. @param isUrgent it does not wait for the next heartbeat */
  set(key: string, report: RaftReport, to: readonly string[], isUrgent: boolean): void {
    for (const peerId of to) this.#peer(peerId)
    for (const [peerId, peer] of this.#peers) {
      const isNew = !peer.ours.has(key)
      if (isNew && !to.includes(peerId)) continue
      peer.ours.set(key, to.includes(peerId) ? report : undefined)
      if (isUrgent || isNew) peer.sentAtMs = Number.NEGATIVE_INFINITY
    }
  }

  /** @returns the databases on which this node now knows something new */
  receive(peerId: string, packet: RaftPacket, nowMs: number): readonly string[] {
    const { version, has, leads, reports, since, ended = [] } = packet
    const peer = this.#peer(peerId)
    const { theirs } = peer
    peer.leads = leads
    peer.ours.confirm(has)
    const heard = { heardAtMs: nowMs, heardAtTick: this.#ticks }
    if (version === peer.theirVersion) Object.assign(peer, heard)
    if (reports === undefined) return []
    const own = numberIn(peer.theirVersion, version)
    if (since !== undefined && !(numberIn(since, version) <= own && own <= numberIn(version, version))) {
      // These changes do not fit what this node has. Its next packet says what it has.
      peer.sentAtMs = Number.NEGATIVE_INFINITY
      return []
    }
    // The sender repeats its reports until it gets a confirmation, also if this node has nothing to report.
    if (peer.ours.size === 0 && version === peer.theirVersion) peer.sentAtMs = Number.NEGATIVE_INFINITY
    Object.assign(peer, heard, { theirVersion: version })
    const gone = since === undefined ? [...theirs.keys()].filter((key) => !Object.hasOwn(reports, key)) : ended
    const changed = gone.filter((key) => theirs.delete(key))
    for (const [key, report] of Object.entries(reports)) {
      if (report.role === 'candidate') peer.stoodAtMs = nowMs
      if (!isSameReport(report, theirs.get(key))) changed.push(key)
      theirs.set(key, report)
    }
    return changed
  }

  tick(): void {
    this.#ticks += 1
  }

  /** Updates the contact to each node. @returns the databases of those where it has changed */
  checkContacts(connected: readonly string[], nowMs: number): readonly string[] {
    return [...this.#peers].flatMap(([peerId, peer]) => {
      const before = peer.contact
      const [ms, ticks] = [nowMs - peer.heardAtMs, this.#ticks - peer.heardAtTick]
      const silences = connected.includes(peerId) ? Math.min(ms / this.#times.silenceMs, ticks / LEAST_TICKS) : Infinity
      if (silences >= GONE_AFTER_SILENCES) peer.contact = 'gone'
      else peer.contact = silences >= 1 ? 'silent' : 'heard'
      // Reports from before the connection broke must not count when it is back.
      if (peer.contact === 'gone') peer.heardAtMs = peer.heardAtTick = Number.NEGATIVE_INFINITY
      if (!connected.includes(peerId) && peer.ours.size === 0) this.#peers.delete(peerId)
      return peer.contact === before ? [] : [...peer.theirs.keys()]
    })
  }

  /** The packets that are due. */
  *packets(countLeads: () => number, nowMs: number): Iterable<readonly [peerId: string, RaftPacket]> {
    for (const [peerId, peer] of this.#peers) {
      const { ours, theirVersion: has, sentAtMs } = peer
      if (nowMs - sentAtMs < this.#times.silenceMs / HEARTBEATS_PER_SILENCE) continue
      if (ours.size === 0 && ours.isConfirmed && Number.isFinite(sentAtMs)) continue
      peer.sentAtMs = nowMs
      yield [peerId, { version: ours.version, has, leads: countLeads(), ...ours.news() }]
    }
  }

  #peer(peerId: string): Peer {
    const never = Number.NEGATIVE_INFINITY
    const peer = this.#peers.get(peerId) ?? {
      ...{ contact: 'gone', heardAtMs: never, heardAtTick: never, stoodAtMs: never, leads: 0 },
      ...{ theirs: new Map(), theirVersion: '', ours: new SentReports(() => this.#nextVersion()), sentAtMs: never },
    }
    this.#peers.set(peerId, peer)
    return peer
  }

  #nextVersion(): string {
    this.#versions += 1
    return `${this.#run}.${this.#versions}`
  }
}

const FIELDS = ['role', 'term', 'index', 'logTerm', 'heir', 'isBusy', 'isLost', 'mayLead'] as const

export const isSameReport = (a: RaftReport, b: RaftReport | undefined): boolean =>
  FIELDS.every((field) => a[field] === b?.[field])
