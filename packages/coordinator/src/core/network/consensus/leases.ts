import type { DeclineReason, Decree, NodeMessageOf, ReplicaAssignment } from '@dbcluster/protocol'
import { Part } from '../../context.js'
import type { HostAnswer } from '../../host-questions.js'
import { isBarred, NO_PORTS, usedPorts } from '../addresses.js'
import type { Slot } from './acceptor.js'
import { isVoid } from './proposal.js'

/** Where a replica would be, or why there is no room for it. */
export type OfferOutcome = { readonly offer: ReplicaAssignment } | { readonly declined: DeclineReason }

/** An offer of ports for one replica. It ends when the replica takes the ports, another offer is chosen, or it expires. */
interface Offer {
  /** The Raft id of the future replica, and also the key of the port lease. */
  readonly raftId: string
  /** The node that asked. */
  readonly from: string
  readonly name: string
  /** The generation that is being created. Absent if the replica joins an existing database. */
  readonly generation?: number
  /** The replica begins asleep, so it needs room and no ports. */
  readonly portless?: true | undefined
  /** Sends the outcome to the node that asked. */
  readonly answer: (room: OfferOutcome) => void
  readonly untilMs: number
}

/** Ports that this node has offered, and that no replica owns yet. Like the leases of the port source, they are kept in memory only. */
export class Leases extends Part {
  readonly #offers = new Map<string, Offer>()

  all(): readonly Offer[] {
    return [...this.#offers.values()]
  }

  has(raftId: string): boolean {
    return this.#offers.has(raftId)
  }

  /** Makes an offer. If it needs ports, `onPorts` answers the request after the search. */
  begin(request: Omit<Offer, 'raftId' | 'untilMs'>): void {
    const { self, host, nowMs, config } = this.context
    // A Raft id is never used twice in a cluster, so a removed server differs from every later one.
    const raftId = `${self.peerId}.${self.incarnation}.${this.context.freshId()}`
    this.#offers.set(raftId, { ...request, raftId, untilMs: nowMs + config.offerMs })
    if (request.portless) return request.answer({ offer: { peerId: self.peerId, raftId, host, ...NO_PORTS } })
    // A new generation may reuse any port, because it is another cluster with other certificates.
    const record = request.generation === undefined ? this.context.usable(request.name) : undefined
    const history = record && { history: usedPorts(this.context, record, { raftId, host }) }
    this.context.emit({ type: 'leasePorts', leaseKey: raftId, ...history })
  }

  /** Handles the result of the search: offers the ports, or declines. */
  onPorts({ question, answer: ports, error }: HostAnswer<'leasePorts'>): void {
    const raftId = question.leaseKey
    const offer = this.#offers.get(raftId)
    const record = offer && offer.generation === undefined && this.context.usable(offer.name)
    if (offer !== undefined && ports !== undefined && !(record && isBarred(this.context, record, { raftId, ...ports })))
      return offer.answer({ offer: { peerId: this.context.self.peerId, raftId, ...ports } })
    this.release(raftId)
    offer?.answer({ declined: error === undefined || error.code === 'PORTS_EXHAUSTED' ? 'no_ports' : 'disk' })
  }

  /** Assigns the offered ports to the replica. @returns false if the offer has ended */
  take(name: string, { raftId, host, httpPort, raftPort }: ReplicaAssignment): boolean {
    const offer = this.#offers.get(raftId)
    if (offer === undefined) return false
    this.release(raftId)
    if (!offer.portless) this.context.emit({ type: 'keepPorts', name, ports: { host, httpPort, raftPort } })
    return true
  }

  /** Releases the ports. If the search for them is still in progress, they are released when it ends. */
  release(raftId: string): void {
    this.#offers.delete(raftId)
    this.context.emit({ type: 'releasePorts', leaseKey: raftId })
  }

  /** Releases the ports that were offered to a proposer that has given up. */
  onAbort(from: string, slot: NodeMessageOf<'DATABASE_CREATE_ABORT'>): void {
    for (const offer of this.#offersFor(slot)) if (offer.from === from) this.release(offer.raftId)
  }

  /** After a vote, releases all offers for this generation that the decree does not use. */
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
