import type { NodeMessageOf, Roster } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'
import { hashOfPage, lastNameOf, pageAfter } from '../consensus/memory-page.js'
import { MemoryReader, rememberAll } from '../consensus/memory-reader.js'
import type { Health } from '../health.js'
import type { Sync } from '../sync.js'
import { type AdmissionWait, admissionWait, nameWait, riskOfAdmission } from './admission-wait.js'
import type { Founding } from './founding.js'
import type { Levels } from './levels.js'
import { namesakeOf } from './namesake.js'
import { rosterOfSurvivor, withMember, withoutMember } from './next-roster.js'
import { COPY_HOLDS_MS, type RosterChanges } from './roster-changes.js'

/** A normal admission takes less time than this. */
const USUAL_ADMISSION_MS = 5_000
/** How often the log repeats that this node still waits. */
const REMIND_MS = 5 * 60_000
/** Pause between requests to join a network that is too old. Each request keeps a member from other changes of the roster for a moment. */
const DORMANT_ASK_MS = 10_000

interface MembershipComponents {
  readonly levels: Pick<Levels, 'announce' | 'onMemberRemoved' | 'upgradeWait'>
  readonly sync: Pick<Sync, 'onRoster'>
  readonly rosterChanges: Pick<RosterChanges, 'onRoster' | 'propose' | 'onAnswer' | 'onCopyBy'>
  readonly founding: Pick<Founding, 'start' | 'networkId' | 'wait'>
  readonly health: Pick<Health, 'misses' | 'isMissedByMajority'>
}

/** The roster as this node knows it. A node that is not in it asks the members to admit it, one after the other. */
export class Membership extends Part {
  /** Reads the memory of the surviving members while an operator recovers the network. */
  #survivors: MemoryReader | undefined

  #nextAskMs = 0
  #lastAsked = ''
  /** When this node logs next that it waits. */
  #remindMs: number | undefined
  #remindedOf: 'admission' | 'upgrade' | undefined
  /** A node that was removed replaces nobody. Otherwise two nodes of one name would remove each other in turn. */
  #wasRemoved: boolean
  /** The last other network that the log has named. */
  #foreignId = ''
  readonly #components: MembershipComponents

  constructor(context: CoreContext, wasRemoved: boolean | undefined, components: MembershipComponents) {
    super(context)
    this.#wasRemoved = wasRemoved === true
    this.#components = components
  }

  /** Why this node is not a member yet, and what its operator can do. */
  get wait(): AdmissionWait {
    const { roster, connected, self } = this.context
    const namesake = namesakeOf(this.context, self.peerId)
    const own = nameWait(this.context, namesake, this.#mayReplace)
    return this.#components.founding.wait ?? own ?? admissionWait(roster, [...connected], this.#labelOf, self.peerId)
  }

  /** Why this member admits no further node now. */
  get admissionRisk(): AdmissionWait | undefined {
    const { roster } = this.context
    const isUp = (peerId: string): boolean => this.context.isLive(peerId) && !this.#components.health.misses(peerId)
    return roster && riskOfAdmission(roster, isUp, this.#labelOf)
  }

  /** Founds a network: with the other founders, or with this node as its only member. */
  found(): void {
    const { roster, entropy, self, founders } = this.context
    if (roster !== undefined) return
    if (founders.length > 0) return this.#components.founding.start()
    this.adopt({ networkId: entropy, epoch: 1, members: [self] })
    this.context.log('info', 'Founded a network', { network_id: entropy })
  }

  /** Adopts a newer roster of this network. If the sender's roster is older, the sender gets the current one. */
  adopt(roster: Roster, from?: string): void {
    const { roster: known, admitted } = this.context
    const ours = known?.networkId ?? this.#components.founding.networkId ?? roster.networkId
    if (ours !== roster.networkId) return this.#onForeign(ours, roster.networkId)
    if (known !== undefined && known.epoch >= roster.epoch) {
      if (from !== undefined && known.epoch > roster.epoch)
        this.context.send(from, { type: 'NODE_ROSTER', roster: known })
      return
    }
    this.context.roster = roster
    if (admitted && !this.context.admitted) {
      this.#wasRemoved = true
      this.context.persist('removed', true)
    }
    this.context.persist('roster', roster)
    this.context.emit({ type: 'rosterChanged', roster })
    if (known?.members.some(({ peerId }) => !this.context.isMember(peerId))) this.#components.levels.onMemberRemoved()
    this.#components.sync.onRoster()
    this.#components.rosterChanges.onRoster()
    // The roster has changed, so a request to join may succeed now.
    this.#nextAskMs = 0
    if (!admitted && this.context.admitted)
      this.context.log('info', 'Admitted to the network', { epoch: roster.epoch, members: roster.members.length })
  }

  tick(): void {
    const { nowMs, config, connected, admitted, isDormant, roster } = this.context
    if (!admitted || isDormant) this.#remind()
    if (admitted) return
    const peers = [...connected].sort()
    const next = peers.find((peerId) => peerId > this.#lastAsked) ?? peers[0]
    if (next === undefined || !this.context.isDue(this.#nextAskMs)) return
    this.#nextAskMs = nowMs + (isDormant && roster !== undefined ? DORMANT_ASK_MS : config.retryMs)
    this.#lastAsked = next
    this.askToJoin(next)
  }

  /** The level has risen, so a request to join can succeed. */
  onServing(): void {
    this.#nextAskMs = 0
  }

  askToJoin(peerId: string): void {
    this.#components.levels.announce(peerId)
    const { self, isDormant } = this.context
    const replaces = this.#mayReplace && !isDormant
    this.context.send(peerId, { type: 'NODE_JOIN_REQUEST', member: self, ...(replaces && { replaces }) })
  }

  /** A removed node greets only the members that it remembers. If none of them remains, it would wait for them for good. */
  informIfRemoved(peerId: string): void {
    const { roster, table } = this.context
    if (roster === undefined || this.context.isMember(peerId) || table.node(peerId) === undefined) return
    this.#components.levels.announce(peerId)
    this.context.send(peerId, { type: 'NODE_ROSTER', roster })
  }

  onJoinRequest(from: string, message: NodeMessageOf<'NODE_JOIN_REQUEST'>): void {
    const { roster } = this.context
    if (roster === undefined || message.member.peerId !== from) return
    this.#components.levels.announce(from)
    this.context.send(from, { type: 'NODE_ROSTER', roster })
    const known = roster.members.find((member) => member.peerId === from)
    if (this.context.isDormant || known?.incarnation === message.member.incarnation) return
    // If the roster has an older incarnation of this node, remove that first.
    const next = known === undefined ? this.#stepToAdmit(roster, message) : withoutMember(roster, from)
    this.#components.rosterChanges.propose(next)
  }

  /** The first step of a network's recovery: reads the memory of the members that are still up. */
  readSurvivors(roster: Roster): Pick<MemoryReader, 'advancedAtMs'> {
    this.#survivors = new MemoryReader(this.context, roster, !this.context.isDormant)
    return this.#survivors
  }

  /** Continues the network from this node alone. All others need a new admission. */
  recover(roster: Roster): void {
    const { self, entropy } = this.context
    rememberAll(this.context, this.#survivors?.entries ?? [])
    this.#survivors = undefined
    const next = rosterOfSurvivor(roster, self, entropy)
    this.adopt(next)
    this.context.log(
      'warn',
      'An operator recovered the network: this node is its only member until others are admitted',
    )
    for (const { peerId } of roster.members) this.context.send(peerId, { type: 'NODE_ROSTER', roster: next })
  }

  /** Sends a page of this node's memory to a proposer. A proposer in a different epoch gets the roster instead. */
  onRead(from: string, { readId, epoch, after, hash, recovers }: NodeMessageOf<'NODE_ACCEPTOR_READ'>): void {
    const { acceptors, mayVote, roster } = this.context
    // Beside a majority of old disks, the newest one cannot be confirmed. A recovery needs its memory most.
    if (roster === undefined || !(mayVote || recovers)) return
    if (roster.epoch !== epoch) return this.context.send(from, { type: 'NODE_ROSTER', roster })
    if (after !== '') this.#components.rosterChanges.onCopyBy(from)
    const page = pageAfter(this.context, acceptors, after)
    const isSame = hash !== undefined && hash === hashOfPage(this.context, page)
    const content = isSame ? { entries: [], last: page.last, sameAs: hash } : page
    this.context.send(from, { type: 'NODE_ACCEPTOR_PAGE', readId, ...content })
  }

  onPage(from: string, message: NodeMessageOf<'NODE_ACCEPTOR_PAGE'>): void {
    this.#components.rosterChanges.onAnswer(from, message)
    this.#survivors?.onPage(from, message)
  }

  onStore(from: string, page: NodeMessageOf<'NODE_ACCEPTOR_STORE'>): void {
    if (!this.context.isMember(from)) return
    const { readId, entries, records = [], last } = page
    rememberAll(this.context, entries)
    this.context.merge(records)
    if (!last) {
      // More pages follow. Delay the next request to join, because another member would start a second copy.
      this.#nextAskMs = this.context.nowMs + COPY_HOLDS_MS
      this.#components.rosterChanges.onCopyBy(from)
    }
    this.context.send(from, { type: 'NODE_ACCEPTOR_STORED', readId, after: lastNameOf(page), last })
  }

  /**
   * The next change towards the admission of a node; undefined if the node must wait. A replacement takes two changes. If one change
   * swapped two members, a majority of the old roster and one of the new roster could lack a common member.
   */
  #stepToAdmit(roster: Roster, { member, replaces }: NodeMessageOf<'NODE_JOIN_REQUEST'>): Roster | undefined {
    const { founders, table } = this.context
    const namesake = namesakeOf(this.context, member.peerId)
    if (namesake !== undefined) {
      const { peerId, isReplaceable } = namesake
      const isDue = replaces && isReplaceable && this.#components.health.isMissedByMajority(peerId)
      return isDue ? withoutMember(roster, peerId) : undefined
    }
    // A member whose record has not arrived may have the newcomer's name.
    if (founders.length > 0 && roster.members.some(({ peerId }) => table.node(peerId) === undefined)) return undefined
    return this.admissionRisk === undefined ? withMember(roster, member) : undefined
  }

  get #mayReplace(): boolean {
    return this.context.founders.length > 0 && !this.#wasRemoved
  }

  readonly #labelOf = (peerId: string): string => this.context.labelOf(peerId)

  #onForeign(ours: string, theirs: string): void {
    if (theirs !== this.#foreignId) this.context.log('error', 'A peer belongs to another network', { ours, theirs })
    this.#foreignId = theirs
  }

  #remind(): void {
    const { nowMs } = this.context
    this.#remindMs ??= nowMs + USUAL_ADMISSION_MS
    const { upgradeWait } = this.#components.levels
    // A new node may learn only after its first reminder that the network is too old.
    const isNews = upgradeWait !== undefined && this.#remindedOf === 'admission'
    if (!isNews && !this.context.isDue(this.#remindMs)) return
    this.#remindMs = nowMs + REMIND_MS
    this.#remindedOf = upgradeWait === undefined ? 'admission' : 'upgrade'
    if (upgradeWait !== undefined)
      return this.context.log('error', 'This node serves nothing until its network is upgraded', { ...upgradeWait })
    this.context.log('warn', 'This node waits to be admitted to the network', { ...this.wait })
  }
}
