import {
  type CoordinatorConfig,
  CoordinatorCore,
  type CoordinatorEffect,
  type CoordinatorEvent,
  readMemory,
} from '@dbcluster/coordinator'
import type { StoreWrite } from '@dbcluster/metadata'
import type { NodeMessage } from '@dbcluster/protocol'
import type { DiskCopy } from './model/directory.js'
import type { Machine } from './model/machine.js'
import { PortPool, RAFT_OFFSET } from './model/port-pool.js'
import type { Endpoint } from './network.js'
import { applyWrites, describeNode } from './node-memory.js'
import type { Sabotage } from './sabotage.js'
import { SimClock } from './sim-clock.js'
import { SimGates } from './sim-gates.js'
import { type Life, SimPerformer, type Surroundings } from './sim-performer.js'
import type { Sleepers } from './sleepers.js'

/** What watches a node: told of everything that became real, right after it did. */
export interface Observer {
  /** This effect was performed. */
  performed(node: SimNode, effect: CoordinatorEffect): void
  /** This is on its disk now. */
  stored(key: string, value: unknown): void
  /** Its process died. */
  crashed(node: SimNode): void
}

export interface SimNodeInit extends Surroundings {
  readonly peerId: string
  /** Where others reach its machine at first. */
  readonly host: string
  readonly config: CoordinatorConfig
  readonly ports: number
  readonly zone: string | undefined
  readonly name: string | undefined
  readonly founder: boolean
  readonly machine: Machine
  readonly observer: Observer
  readonly sabotage: Sabotage
  clockOf(peerId: string): SimClock | undefined
}

/** All that a machine's disk held at one moment. */
export interface MachineCopy {
  readonly store: ReadonlyMap<string, unknown>
  readonly incarnation: string
  readonly disk: DiskCopy
}

/** One node: the real core, with a shell that can be stopped between any two effects. */
export class SimNode implements Endpoint {
  readonly peerId: string
  readonly zone: string | undefined
  readonly name: string | undefined
  readonly machine: Machine
  readonly clock: SimClock
  /** What it may rely on: each value that it wrote, in its turn, once that is on the disk. */
  readonly store = new Map<string, unknown>()
  /** What survives its process. Of several values that were written together, only the last one is here. */
  readonly kept = new Map<string, unknown>()
  /** Keys of what was written last. */
  #written: ReadonlySet<string> = new Set()
  /** How long a write to disk takes, milliseconds. */
  readonly disk = { low: 0.1, high: 1.5 }
  /** Effects until the process dies; unset, it lives on. */
  fuse: number | undefined
  incarnation: string
  core: CoordinatorCore | undefined
  ports: PortPool
  gates: SimGates
  sleepers: Sleepers | undefined
  /** If set, the sleeping replicas of each process take writes. */
  createSleepers: ((life: Life) => Sleepers) | undefined
  paused = false
  /** No machine has its volume, so it cannot start. */
  isDetached = false
  /** Where others reach its machine. */
  host: string
  readonly #init: SimNodeInit
  /** Each node's clock starts somewhere else. */
  readonly #clockOffsetMs: number
  /** What the process does when it is not paused any more. */
  #inbox: (() => void)[] = []
  #performer: SimPerformer | undefined
  #life = 0
  #cancelTimer: () => void = () => {}

  constructor(init: SimNodeInit) {
    this.#init = init
    this.peerId = init.peerId
    this.zone = init.zone
    this.name = init.name
    this.machine = init.machine
    this.host = init.host
    this.incarnation = init.random.hex(8)
    this.#clockOffsetMs = init.random.integer(0, 1_000_000)
    this.clock = new SimClock(this, init.schedule)
    this.ports = this.#createPorts()
    this.gates = this.#createGates()
  }

  get config(): CoordinatorConfig {
    return this.#init.config
  }

  get alive(): boolean {
    return this.core !== undefined
  }

  /** Alive and not paused. */
  get working(): boolean {
    return this.alive && !this.paused
  }

  start(): void {
    if (this.alive || this.isDetached) return
    this.#life += 1
    this.paused = false
    this.fuse = undefined
    this.clock.restart()
    this.ports = this.#createPorts()
    this.gates = this.#createGates()
    this.machine.host = this.host
    const number = this.#life
    const life: Life = {
      isOver: () => this.#life !== number,
      onPerformed: (effect) => this.#init.observer.performed(this, effect),
      burn: () => this.#burn(),
      goOn: (run) => (this.paused ? void this.#inbox.push(run) : run()),
    }
    this.sleepers = this.createSleepers?.(life)
    this.#performer = new SimPerformer(this, this.#init, life)
    const self = { peerId: this.peerId, incarnation: this.incarnation }
    const [memory, files] = [readMemory(this.store), this.sleepers?.files]
    this.core = new CoordinatorCore({ config: this.#init.config, self, host: this.host, memory, files })
    const founder = this.#init.founder && this.core.roster === undefined && !this.store.has('wiped')
    this.dispatch({ type: 'started', founder, info: describeNode(this, this.#init) })
    this.#init.network.connectAll()
  }

  /** The process dies here and now: what was not performed never will be. */
  crash(childDeathShare = 0): void {
    if (!this.alive) return
    this.#life += 1
    this.core = undefined
    this.#inbox = []
    this.#fill(new Map(this.kept))
    this.#cancelTimer()
    this.gates.end()
    this.sleepers?.end()
    this.machine.orphan(childDeathShare)
    this.#init.network.disconnectAll(this.peerId)
    this.#init.observer.crashed(this)
  }

  /** The disk is lost, with everything on it; the identity stays. */
  loseStore(): void {
    this.crash(1)
    this.machine.wipe()
    this.#fill(new Map([['wiped', true]]))
    this.incarnation = this.#init.random.hex(8)
  }

  /** A copy of its machine's whole disk. */
  snapshot(): MachineCopy {
    return { store: new Map(this.kept), incarnation: this.incarnation, disk: this.machine.snapshot() }
  }

  /** Its machine is set back to a copy, as a whole. */
  setBack({ store, incarnation, disk }: MachineCopy): void {
    this.crash(1)
    this.machine.setBack(disk)
    this.#fill(store)
    this.incarnation = incarnation
  }

  /** The node gives its store up, and starts with an empty one. */
  startAnew(): void {
    this.crash(1)
    this.#fill(new Map([['wiped', true]]))
    this.incarnation = this.#init.random.hex(8)
    this.start()
  }

  /** This is on the disk now, and survives the process. */
  written(writes: readonly StoreWrite[]): void {
    applyWrites(this.kept, writes)
    this.#written = new Set(writes.map(({ key }) => key))
    for (const { key, value } of writes) this.#init.observer.stored(key, value)
  }

  /** The process relies on these values from now on. @throws Error when they are not on the disk */
  rely(writes: readonly StoreWrite[]): void {
    const missing = writes.find(({ key }) => !this.#written.has(key))
    if (missing !== undefined) throw new Error(`${this.peerId} goes on before ${missing.key} is on its disk`)
    applyWrites(this.store, writes)
  }

  #fill(content: ReadonlyMap<string, unknown>): void {
    for (const map of [this.store, this.kept]) {
      map.clear()
      for (const [key, value] of content) map.set(key, value)
    }
  }

  /** SIGSTOP: nothing is handled until {@link resume}. */
  pause(): void {
    if (this.alive) this.paused = true
  }

  resume(): void {
    if (!this.paused) return
    this.paused = false
    const waiting = this.#inbox
    this.#inbox = []
    for (const run of waiting) run()
    this.#setTimer()
  }

  connected(peerId: string): void {
    // A node checks a peer's health as soon as it is connected.
    const other = this.#init.clockOf(peerId)
    if (other !== undefined) this.clock.hear(other)
    this.dispatch({ type: 'peerConnected', peerId })
  }

  disconnected(peerId: string): void {
    this.dispatch({ type: 'peerDisconnected', peerId })
  }

  received(from: string, message: NodeMessage): void {
    const dispatch = (): void => this.dispatch({ type: 'messageReceived', from, message })
    if (message.type === 'DATABASE_SLEEP_ASK' && this.sleepers) this.sleepers.beforeVote(message.name, dispatch)
    else dispatch()
  }

  dispatch(event: CoordinatorEvent): void {
    if (this.core === undefined) return
    if (this.paused) return void this.#inbox.push(() => this.dispatch(event))
    const { schedule, random, sabotage } = this.#init
    const { core } = this
    for (const told of sabotage.events?.(this, event) ?? [event]) {
      if (this.core !== core) return
      const { nowMs, reachedMs } = this.clock.network
      const times = { nowMs: schedule.nowMs + this.#clockOffsetMs, wallMs: nowMs(), reachedMs: reachedMs() }
      const effects = core.step(told, { entropy: random.hex(16), ...times })
      this.#performer?.perform(sabotage.effects?.(this, effects) ?? effects)
    }
    this.#setTimer()
  }

  /** @returns true when the process died here */
  #burn(): boolean {
    if (this.fuse === undefined) return false
    this.fuse -= 1
    if (this.fuse > 0) return false
    this.crash(0.3)
    return true
  }

  #setTimer(): void {
    this.#cancelTimer()
    if (this.core === undefined) return
    const delayMs = Math.max(1, this.core.nextMs - this.#clockOffsetMs - this.#init.schedule.nowMs)
    if (!Number.isFinite(delayMs)) return
    this.#cancelTimer = this.#init.schedule.after(delayMs, () => {
      if (!this.paused) this.dispatch({ type: 'ticked' })
    })
  }

  #createGates(): SimGates {
    return new SimGates(this.#init.schedule, (name) => this.dispatch({ type: 'queryHeld', name }))
  }

  #createPorts(): PortPool {
    const { random, ports, fabric } = this.#init
    return new PortPool({
      host: this.host,
      size: ports,
      random,
      isBound: (httpPort) =>
        this.machine.isBound(httpPort) || fabric.at(`${this.host}:${httpPort + RAFT_OFFSET}`) !== undefined,
    })
  }
}
