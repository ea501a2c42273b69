import type { DeclineReason, Decree, NodeMessageOf, ReplicaAssignment } from '@dbcluster/protocol'
import { Part } from '../../context.js'
import type { HostAnswer } from '../../host-questions.js'
import { isBarred, portHistory } from '../addresses.js'
import type { Slot } from './acceptor.js'
import { isVoid } from './proposal.js'

/** Where a replica would be, or why there is no room for it. */
export type OfferOutcome = { readonly offer: ReplicaAssignment } | { readonly declined: DeclineReason }

/** OfferOutcome for one replica: leased until the replica takes it, another offer stands, or its time is over. */
interface Offer {
  /** Of the replica that it is for. The lease has this name, too. */
  readonly raftId: string
  /** The node that asked. */
  readonly from: string
  readonly name: string
  /** Of the database that is being made. Absent: the replica takes the place of another. */
  readonly generation?: number
  /** Sends the outcome to that node. */
  readonly answer: (room: OfferOutcome) => void
  readonly untilMs: number
}

/** Ports that this node offered and that no replica owns yet. In memory only, as the port source's own leases. */
export class Leases extends Part {
  readonly #offers = new Map<string, Offer>()

  all(): readonly Offer[] {
    return [...this.#offers.values()]
  }

  has(raftId: string): boolean {
    return this.#offers.has(raftId)
  }

  /** Looks for ports, and answers when there are some, or none. */
  begin(request: Omit<Offer, 'raftId' | 'untilMs'>): void {
    const { self, host, nowMs, config } = this.context
    // A Raft id is never used twice in a cluster, so a removed server differs from every later one.
    const raftId = `${self.peerId}.${self.incarnation}.${this.context.freshId()}`
    this.#offers.set(raftId, { ...request, raftId, untilMs: nowMs + config.offerMs })
    // A new generation is another cluster, with other certificates.
    const record = request.generation === undefined ? this.context.usable(request.name) : undefined
    const history = record && { history: portHistory(this.context, record, { raftId, host }) }
    this.context.emit({ type: 'leasePorts', leaseKey: raftId, ...history })
  }

  /** Ports came, or there are none. */
  onPorts({ question, answer: ports, error }: HostAnswer<'leasePorts'>): void {
    const raftId = question.leaseKey
    const offer = this.#offers.get(raftId)
    const record = offer && offer.generation === undefined && this.context.usable(offer.name)
    if (offer !== undefined && ports !== undefined && !(record && isBarred(this.context, record, { raftId, ...ports })))
      return offer.answer({ offer: { peerId: this.context.self.peerId, raftId, ...ports } })
    this.release(raftId)
    offer?.answer({ declined: error === undefined || error.code === 'PORTS_EXHAUSTED' ? 'no_ports' : 'disk' })
  }

  /** The ports that were offered are those of this replica from now on. @returns false when they are no longer held */
  take(name: string, { raftId, host, httpPort, raftPort }: ReplicaAssignment): boolean {
    if (!this.#offers.has(raftId)) return false
    this.release(raftId)
    this.context.emit({ type: 'keepPorts', name, ports: { host, httpPort, raftPort } })
    return true
  }

  /** Releases the ports. If the search for them is still in progress, they are released when it ends. */
  release(raftId: string): void {
    this.#offers.delete(raftId)
    this.context.emit({ type: 'releasePorts', leaseKey: raftId })
  }

  /** Another node gave up the database that it was offered room for. */
  onAbort(from: string, slot: NodeMessageOf<'DATABASE_CREATE_ABORT'>): void {
    for (const offer of this.#offersFor(slot)) if (offer.from === from) this.release(offer.raftId)
  }

  /** This node has voted again: of what it offered before, only this decree may still take something. */
  onVote(slot: Pick<Slot, 'name' | 'generation'>, decree: Decree | undefined): void {
    const taken = decree === undefined || isVoid(decree) ? [] : decree.replicas.map(({ raftId }) => raftId)
    for (const { raftId } of this.#offersFor(slot)) if (!taken.includes(raftId)) this.release(raftId)
  }

  tick(): void {
    for (const { raftId, untilMs } of this.all()) if (this.context.isDue(untilMs)) this.release(raftId)
  }

  #offersFor({ name, generation }: Pick<Slot, 'name' | 'generation'>): readonly Offer[] {
    return this.all().filter((offer) => offer.name === name && offer.generation === generation)
  }
}
