import type { NodeMessageOf } from '@dbcluster/protocol'
import { Part } from '../../context.js'
import { type Counted, leadsTo } from './count-order.js'

/** What a node says about itself with each count. */
export type Sender = NonNullable<NodeMessageOf<'NODE_COUNT'>['sender']>

/** What this node knows about the disks of the other members. */
export class Doubts extends Part {
  /** What each member has last said about its disk. */
  readonly senders = new Map<string, Sender>()
  /** The members whose last count does not follow from what this node remembers. A `forked` one has gone on from its old disk. */
  readonly #doubted = new Map<string, 'behind' | 'forked'>()
  /** The members that have spoken since the first fork was found. The others may have been set back too, even if they seem connected. */
  readonly #heard = new Set<string>()

  onHeard(peerId: string, sender: Sender): void {
    this.senders.set(peerId, sender)
    this.#heard.add(peerId)
  }

  /** Compares the count that a member has sent with the remembered one. @returns whether it follows from that */
  compare(peerId: string, known: Counted, sent: Counted): boolean {
    const isSound = leadsTo(known, sent)
    const doubt = leadsTo(sent, known) ? 'behind' : 'forked'
    if (!isSound && doubt === 'forked' && this.forked.length === 0 && !this.#knowsItIsOld(peerId)) this.#heard.clear()
    if (isSound) this.#doubted.delete(peerId)
    else this.#doubted.set(peerId, doubt)
    return isSound
  }

  /** Leaves out the nodes with old disks. They confirm nothing, because they have forgotten the counts of others too. */
  undoubted(peerIds: ReadonlySet<string>): ReadonlySet<string> {
    return new Set([...peerIds].filter((peerId) => !this.#doubted.has(peerId) && !this.#knowsItIsOld(peerId)))
  }

  /** The members that have gone on from old disks, and do not know it. */
  get forked(): readonly string[] {
    const { context } = this
    const isForked = (peerId: string): boolean =>
      this.#doubted.get(peerId) === 'forked' && context.isMember(peerId) && !this.#knowsItIsOld(peerId)
    return [...this.#doubted.keys()].filter(isForked).sort()
  }

  /** Whether the forked members are a majority. That is `unknown` while it depends on members that this node does not hear. */
  get forkedShare(): 'majority' | 'minority' | 'unknown' {
    const [{ members, self, connected }, { forked }] = [this.context, this]
    if (forked.length === 0) return 'minority'
    if (forked.length > members.length / 2) return 'majority'
    const isHeard = (peerId: string): boolean =>
      peerId === self.peerId || (connected.has(peerId) && this.#heard.has(peerId))
    const suspects = members.filter(({ peerId }) => forked.includes(peerId) || !isHeard(peerId))
    return suspects.length > members.length / 2 ? 'unknown' : 'minority'
  }

  #knowsItIsOld(peerId: string): boolean {
    return this.senders.get(peerId)?.disk === 'old'
  }
}
