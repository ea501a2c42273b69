import type { LeasePacket } from '@dbcluster/protocol'
import { PERIOD_MS, type Raft, SimulatedNode, type Truth } from './node.js'
import { Time } from './time.js'

/** The longest delay or freeze. */
export const LATE_MS = 2 * PERIOD_MS

/** The replicas of one database on the nodes `a`, `b`, `c` and so on, two spare nodes, the network between them, and the checker. */
export class World implements Truth {
  readonly time: Time
  readonly peerIds: readonly string[]
  /** Sender and receiver of packets that are lost. */
  readonly cuts = new Set<string>()
  raft: Raft
  committed = 0
  acknowledged = 0
  /** Of packets that are late or lost, and of requests to rqlited that are slow. */
  shares = { late: 0, lost: 0, slow: 0 }
  /** Added to the delay of each packet. */
  lagMs = 0
  /** Messages of this type are lost. */
  lostType = ''
  /** For the next requests to rqlited, and their responses. */
  readonly delaysMs: number[] = []
  readonly #nodes = new Map<string, SimulatedNode>()

  constructor(seed: number, replicas: number) {
    this.time = new Time(seed)
    this.peerIds = [...'abcdefg'].slice(0, replicas + 2)
    this.raft = { lineage: 'h', voters: this.peerIds.slice(0, replicas), leader: 'a' }
    for (const peerId of this.peerIds) {
      const disk = { peerId, rate: this.time.pick([0.991, 1.009]), file: 0, raft: this.raft }
      this.#nodes.set(peerId, new SimulatedNode(this, disk))
    }
  }

  node(peerId: string): SimulatedNode {
    return this.#nodes.get(peerId) as SimulatedNode
  }

  delayMs(): number {
    return this.delaysMs.shift() ?? this.#randomMs(this.shares.slow)
  }

  #randomMs(lateShare: number): number {
    return this.time.random() * (this.time.happens(lateShare) ? LATE_MS : 2)
  }

  send(from: string, to: string, { run, messages }: LeasePacket): void {
    const packet = { run, messages: messages.filter(({ type }) => type !== this.lostType) }
    const { time, shares } = this
    if (packet.messages.length > 1 && time.happens(shares.lost)) {
      for (const message of packet.messages) this.send(from, to, { run, messages: [message] })
      return
    }
    if (this.cuts.has(from + to) || time.happens(shares.lost)) return
    do
      time.callAfter(this.lagMs + this.#randomMs(shares.late), () =>
        this.on(to, (node) => node.leases.receive(from, packet)),
      )
    while (time.happens(shares.late))
  }

  /** Lets a node act as soon as it runs. A failed request is no finding. */
  on(peerId: string | undefined, act: (node: SimulatedNode) => Promise<void> | void): void {
    const node = this.#nodes.get(peerId ?? '')
    if (node === undefined || node.isDead) return
    const call = (): void => void act(node)?.catch(() => undefined)
    if (this.time.nowMs < node.frozenUntilMs) node.callAfter(0, call)
    else call()
  }

  /** Raft chooses a leader, and no node notices. */
  elect(leader: string | undefined): void {
    this.raft = { ...this.raft, leader }
  }

  /** Raft chooses a leader, and its node gets a write. */
  writeAt(leader: string): void {
    this.elect(leader)
    this.on(leader, (node) => {
      node.learn()
      return node.write()
    })
  }

  partition(side: readonly string[], { isOneWay = false } = {}): void {
    this.cuts.clear()
    for (const inside of side)
      for (const outside of this.peerIds)
        if (!side.includes(outside)) this.cuts.add(inside + outside).add(isOneWay ? '' : outside + inside)
  }

  restart(peerId: string): void {
    this.node(peerId).isDead = true
    this.#nodes.set(peerId, new SimulatedNode(this, this.node(peerId).disk))
  }

  /**
   * Lets time pass. The checker knows nothing of promises: after each event, it compares the files that may be read with the
   * acknowledged writes.
   * @returns whether the goal was reached
   * @throws Error for a stale read
   */
  run(limitMs: number, isReached = (): boolean => false): Promise<boolean> {
    return this.time.run(limitMs, () => {
      for (const [peerId, node] of this.#nodes)
        if (node.disk.file < this.acknowledged && node.mayRead)
          throw new Error(
            `stale read: ${peerId} as ${node.role ?? 'serving process'} at ${Math.round(this.time.nowMs)} ms`,
          )
      return isReached()
    })
  }
}
