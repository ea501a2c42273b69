import { peerOfRaftId } from '@dbcluster/coordinator'
import { createChecker, SharedLogPacketSchema } from '@dbcluster/protocol'
import type { Message, SharedLogInit } from '@dbcluster/shared-log'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'
import { DeltaLedger } from './delta-ledger.js'
import { ModelLog } from './model-log.js'
import { SharedShell } from './shared-shell.js'
import { SharedSleepers, type SleeperSurroundings } from './shared-sleepers.js'
import { SleeperDisk } from './sleeper-disk.js'

const PACKETS = createChecker(SharedLogPacketSchema)

/** Gives all nodes of a world shared logs. Create it before they start. */
export class SharedWorld implements SleeperSurroundings {
  readonly world: World
  readonly ledger: DeltaLedger
  readonly config: Partial<SharedLogInit> & { readonly keptBytes: number }
  readonly logs: ModelLog[] = []
  unrest = 0
  wakeShare = 0
  isStoreDown = false
  fetchMs = 60
  /** This node gets no message about shared logs. */
  deaf: string | undefined
  /** By the store of a node, so that they go with its disk. */
  readonly #disks = new Map<string, SleeperDisk>()
  readonly #shells = new Map<SimNode, SharedShell>()
  /** By the stores of their voters. */
  readonly #lives = new Map<string, ModelLog[]>()

  constructor(world: World) {
    const { random } = world
    this.world = world
    this.ledger = new DeltaLedger(world, (node) => this.diskOf(node))
    // The bounds are small, so that runs reach them.
    this.config = {
      timeoutMs: 3_000,
      pauseMaxMs: 8_000,
      syncMs: random.pick([100, 500, 1_500]),
      shiftIdleMs: random.pick([200, 1_000, 5_000]),
      entryBytes: random.pick([500, 5_000]),
      keptBytes: random.pick([2_000, 10_000]),
      pledgesMax: random.pick([2, 100, 100]),
    }
    for (const node of world.nodes)
      node.createSleepers = (life) => {
        const shell = new SharedShell(node, life, this)
        this.#shells.set(node, shell)
        for (const log of this.logs) shell.show(log)
        return new SharedSleepers(shell, this)
      }
  }

  diskOf({ peerId, incarnation }: SimNode): SleeperDisk {
    const disk = this.#disks.get(`${peerId}.${incarnation}`) ?? new SleeperDisk()
    this.#disks.set(`${peerId}.${incarnation}`, disk)
    return disk
  }

  shellOf(node: SimNode): SharedShell | undefined {
    return this.#shells.get(node)
  }

  logsOf(voters: readonly string[]): readonly ModelLog[] {
    return this.#lives.get(storesOf(voters)) ?? []
  }

  /** A log comes into being at the first write that needs it. The coordinator does not create it. */
  createLog(voters: readonly string[]): ModelLog {
    const { world } = this
    const nodes = voters.flatMap((raftId) => {
      const node = world.nodes.find(({ peerId }) => peerId === peerOfRaftId(raftId))
      return node === undefined ? [] : { node, incarnation: raftId.split('.')[1] ?? '' }
    })
    const log = new ModelLog({
      id: `${nodes.map(({ node }) => node.peerId.at(-1)).join('')}${this.logs.length}`,
      nodes,
      world,
      unrest: () => this.unrest,
      skips: world.sabotage.shared?.().skips,
      show: (node, shown) => this.shellOf(node)?.show(shown),
      onCommitted: (into, entry) => this.ledger.onCommitted(into, entry),
    })
    this.logs.push(log)
    this.#lives.set(storesOf(voters), [...this.logsOf(voters), log])
    for (const { node } of nodes) this.shellOf(node)?.show(log)
    return log
  }

  /** The log is deleted, or an operator gives it up. */
  lose(log: ModelLog): void {
    log.isLost = true
    for (const { node } of log.members) this.shellOf(node)?.after(0, () => this.shellOf(node)?.show(log))
  }

  /** Messages keep no order, and some take seconds. */
  send(from: SimNode, to: string, message: Message): void {
    const { network, random, schedule, monitor, nodes } = this.world
    const { loss, duplication, delayMs } = network.weather
    if (!PACKETS.is({ messages: [message] }))
      monitor.fail('well-formed', `${from.peerId} sends ${JSON.stringify(message)}`)
    if (to === this.deaf || !network.isConnected(from.peerId, to) || !network.isReachable(from.peerId, to)) return
    for (let copies = Number(!random.chance(loss)) + Number(random.chance(duplication)); copies > 0; copies -= 1)
      schedule.after(random.between(delayMs.low, random.chance(this.unrest) ? 4_000 : delayMs.high), () => {
        const node = nodes.find(({ peerId }) => peerId === to)
        if (node) this.shellOf(node)?.dispatch({ type: 'received', from: from.peerId, messages: [message] })
      })
  }

  /** Each death of a process counts as a power cut. */
  onCrashed({ node }: SharedShell): void {
    this.#shells.delete(node)
    this.diskOf(node).cut()
    for (const log of this.logs) log.onCrashed(node)
  }
}

/** A Raft id begins with its node and the incarnation of that node's store. */
const storesOf = (raftIds: readonly string[]): string => raftIds.map((id) => id.slice(0, id.lastIndexOf('.'))).join()
