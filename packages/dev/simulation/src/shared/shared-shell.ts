import {
  type Host,
  type Message,
  type Outcome,
  type Proposal,
  SharedLogCore,
  type SharedLogEffect,
  type SharedLogEvent,
  type SharedLogInit,
} from '@dbcluster/shared-log'
import type { SimNode } from '../sim-node.js'
import type { Life } from '../sim-performer.js'
import type { World } from '../world.js'
import type { DeltaLedger } from './delta-ledger.js'
import type { ModelLog } from './model-log.js'
import type { SharedSabotage } from './shared-sabotage.js'
import type { SleeperDisk } from './sleeper-disk.js'
import { SleeperHost } from './sleeper-host.js'

/** What a shell uses of the simulation. */
export interface SharedSurroundings {
  readonly world: World
  readonly ledger: DeltaLedger
  readonly config: Partial<SharedLogInit>
  /** The share of operations that are slow or fail. */
  readonly unrest: number
  /** The backup store takes no history meanwhile. */
  readonly isStoreDown: boolean
  /** How long it usually takes at most to get files from other nodes. */
  readonly fetchMs: number
  diskOf(node: SimNode): SleeperDisk
  /** The logs of these Raft ids, the oldest first. */
  logsOf(voters: readonly string[]): readonly ModelLog[]
  /** The shell of a node's running process. */
  shellOf(node: SimNode): SharedShell | undefined
  send(from: SimNode, to: string, message: Message): void
}

type LogEffect = Extract<SharedLogEffect, { readonly log: string }>

/** The real core of shared logs in one process, with a shell that performs its effects in virtual time. */
export class SharedShell {
  readonly node: SimNode
  readonly core: SharedLogCore
  readonly sleepers: SleeperHost
  readonly sabotage: SharedSabotage
  readonly host: Host
  readonly #around: SharedSurroundings
  readonly #life: Life
  readonly #disk: SleeperDisk
  /** The open logs, and what the core has heard of each. */
  readonly #logs = new Map<string, { log: ModelLog; leader?: string | undefined; visible?: number; isLost?: boolean }>()
  readonly #callers = new Map<string, (answer: never) => void>()
  #asks = 0
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined

  constructor(node: SimNode, life: Life, around: SharedSurroundings) {
    const { world, ledger } = around
    this.node = node
    this.#life = life
    this.#around = around
    this.#disk = around.diskOf(node)
    this.sabotage = world.sabotage.shared?.() ?? {}
    const logOf = (voters: readonly string[]): string | undefined => this.logOf(voters)?.id
    this.sleepers = new SleeperHost({ node, world, ledger, disk: this.#disk, skips: this.sabotage.skips, logOf })
    this.host = {
      sleeperOf: (name) => this.sleepers.sleeperOf(name),
      isPast: (delta) => this.sleepers.isPast(delta),
      bytesOf: (id) => this.#logs.get(id)?.log.bytesAt(this.#logs.get(id)?.visible ?? 0) ?? 0,
      archivedOf: () => (around.isStoreDown ? 0 : Number.POSITIVE_INFINITY),
    }
    const init = { ...around.config, peerId: node.peerId, run: world.random.hex(4) }
    this.core = new SharedLogCore(init, { ...this.host, ...this.sabotage.host?.(this.host) })
  }

  /** A node uses a new log only after it has ended the lost one. */
  logOf(voters: readonly string[]): ModelLog | undefined {
    return this.#around.logsOf(voters).find(({ id }) => !this.#disk.ended.has(id))
  }

  writerOf(log: ModelLog): string | undefined {
    return this.#logs.get(log.id)?.leader
  }

  /** Opens a log, and gives the core what has changed in the local replica of it. */
  show(log: ModelLog): void {
    const { id, isLost } = log
    const member = log.memberOf(this.node)
    if (member === undefined || this.#disk.ended.has(id)) return
    const seen = this.#logs.get(id)
    const { leader, visible } = member
    this.#logs.set(id, { log, leader, visible, isLost })
    if (seen === undefined) {
      const [voters, disk] = [log.members.map(({ node }) => node.peerId), this.#disk]
      this.#step({ type: 'logOpened', log: id, voters, mark: disk.marks.get(id), progress: disk.progress.get(id) })
    }
    if (isLost && !seen?.isLost) this.#step({ type: 'logLost', log: id })
    if (leader !== seen?.leader) this.dispatch({ type: 'writerChanged', log: id, writer: leader })
    if (visible !== seen?.visible) this.dispatch({ type: 'logGrew', log: id, number: visible })
  }

  hasStopped(log: ModelLog): boolean {
    return this.#disk.ended.has(log.id) || (this.#logs.get(log.id)?.isLost === true && this.core.hasStopped(log.id))
  }

  /** Gives the core an event, after the present step. */
  dispatch(event: SharedLogEvent): void {
    this.after(0, () => this.#step(event))
  }

  ask(type: 'releaseAsked' | 'currentAsked', name: string, then: (ok: boolean) => void): void {
    this.dispatch({ type, id: this.#expect(then), name })
  }

  propose(proposal: Omit<Proposal, 'id'>, then: (outcome: Outcome) => void): void {
    this.dispatch({ type: 'writeProposed', proposal: { ...proposal, id: this.#expect(then) } })
  }

  /** Runs later in this process, once it is not paused. */
  after(delayMs: number, run: () => void): void {
    this.#around.world.schedule.after(delayMs, () => {
      if (!this.#life.isOver()) this.#life.goOn(() => this.#life.isOver() || run())
    })
  }

  #expect(then: (answer: never) => void): string {
    this.#asks += 1
    this.#callers.set(`${this.#asks}`, then)
    return `${this.#asks}`
  }

  #step(event: SharedLogEvent): void {
    const { world } = this.#around
    const { events, effects } = this.sabotage
    for (const told of events?.(event, this) ?? [event]) {
      if (this.#life.isOver()) return
      if (told.type !== 'ticked') world.monitor.trace(() => `${this.node.peerId} shared < ${describe(told)}`)
      for (const effect of this.core.step(told, world.nowMs).flatMap((one) => effects?.(one, this) ?? one)) {
        if (this.#life.isOver() || this.#life.burn()) return
        world.monitor.trace(() => `${this.node.peerId} shared > ${describe(effect)}`)
        this.#perform(effect)
      }
    }
    this.#setTimer()
  }

  #setTimer(): void {
    const { schedule, nowMs } = this.#around.world
    const atMs = this.core.nextMs
    if (atMs >= (this.#timer?.atMs ?? Number.POSITIVE_INFINITY)) return
    this.#timer?.cancel()
    const cancel = schedule.after(atMs - nowMs + 0.01, () => {
      this.#timer = undefined
      this.dispatch({ type: 'ticked' })
    })
    this.#timer = { atMs, cancel }
  }

  #perform(effect: SharedLogEffect): void {
    if (effect.type === 'send') return this.#around.send(this.node, effect.to, effect.message)
    if ('log' in effect) return this.#performOn(this.#logs.get(effect.log)?.log as ModelLog, effect)
    const caller = this.#callers.get(effect.id)
    this.#callers.delete(effect.id)
    caller?.((effect.type === 'answer' ? effect.ok : effect.outcome) as never)
  }

  #performOn(model: ModelLog, effect: LogEffect): void {
    const { node } = this
    const { log } = effect
    switch (effect.type) {
      case 'sendEntry':
        return model.send(node, effect.entry, (result) =>
          this.dispatch({ type: 'entrySent', log, number: effect.entry.number, result }),
        )
      case 'readEntries':
        return this.#onDisk(() => ({
          type: 'entriesRead',
          log,
          entries: model.read(node, effect.after, effect.maxBytes),
        }))
      case 'readEnd':
        return model.readEnd(node, (number) => this.dispatch({ type: 'endRead', log, number }))
      case 'appendDeltas':
        return this.#onDisk(() => {
          for (const delta of effect.deltas) this.sleepers.append(delta)
          return { type: 'deltasAppended', log }
        })
      case 'storeMark':
        return this.#store('markStored', log, () => {
          if (effect.shift === undefined) this.#disk.marks.delete(log)
          else this.#disk.marks.set(log, effect.shift)
        })
      case 'sync': {
        const syncWals = this.#disk.sync()
        return this.#store('synced', log, () => {
          if (this.sabotage.skips !== 'sync the WALs') syncWals()
          this.#disk.progress.set(log, effect.progress)
        })
      }
      case 'mendReplicas':
        return this.#onPeers(model, (peers) => {
          for (const { name, sleep } of effect.replicas) this.#mend(name, sleep, peers)
          return { type: 'replicasMended', log }
        })
      case 'catchUp':
        return this.#onPeers(model, (peers) => ({
          type: 'caughtUp',
          log,
          ok: this.#catchUp(model, effect.isFinal, peers),
        }))
      case 'wakeLog':
        return model.wake()
      case 'logEnded':
        return void this.#disk.ended.add(log)
    }
  }

  #onDisk(work: () => SharedLogEvent): void {
    const { low, high } = this.node.disk
    this.after(this.#around.world.random.between(low, high), () => this.dispatch(work()))
  }

  /** A write that fails may have reached the disk all the same. */
  #store(type: 'markStored' | 'synced', log: string, write: () => void): void {
    const { world, ledger } = this.#around
    this.#onDisk(() => {
      const ok = !this.node.machine.full && !world.random.chance(this.#around.unrest / 5)
      if (ok || world.random.chance(0.5)) write()
      ledger.checkExposure()
      return { type, log, ok }
    })
  }

  #onPeers(log: ModelLog, work: (peers: readonly SharedShell[]) => SharedLogEvent): void {
    const { world, unrest, fetchMs } = this.#around
    this.after(world.random.between(2, world.random.chance(5 * unrest) ? 3_000 : fetchMs), () => {
      const others = log.members.map(({ node }) => node).filter((node) => node !== this.node && log.memberOf(node))
      const reached = others.filter((node) => node.working && world.network.isReachable(this.node.peerId, node.peerId))
      this.dispatch(work(reached.flatMap((node) => this.#around.shellOf(node) ?? [])))
    })
  }

  /** No file helps a replica whose database has run without it. A wake does. */
  #mend(name: string, sleep: string | undefined, peers: readonly SharedShell[]): boolean {
    const ok = this.sleepers.fetch(
      name,
      peers.map(({ sleepers }) => sleepers),
    )
    const own = this.node.core?.parts.replicas.get(name)
    const isLeftOut = peers.some(({ sleepers, node }) => {
      const other = sleepers.sleeperOf(name)
      const isWritten = sleep !== undefined || node.core?.parts.replicas.inspect(name)?.writtenIndex !== undefined
      return isWritten && other?.mayPledge === true && other.sleep !== this.sleepers.sleeperOf(name)?.sleep
    })
    if (own?.phase === 'asleep' && own.saved.copy === undefined && isLeftOut && this.sabotage.skips !== 'fetch files')
      this.node.dispatch({ type: 'queryHeld', name })
    return ok
  }

  #catchUp(log: ModelLog, isFinal: boolean, peers: readonly SharedShell[]): boolean {
    const members = log.members.filter(({ node }) => log.memberOf(node)).length
    const answered = 1 + peers.filter((peer) => !isFinal || peer.hasStopped(log)).length
    if (answered < (isFinal ? members : Math.floor(log.members.length / 2) + 1)) return false
    const names = this.node.machine.directories().filter((name) => this.sleepers.sleeperOf(name)?.log === log.id)
    return names.map((name) => this.#life.isOver() || this.#mend(name, undefined, peers)).every(Boolean)
  }
}

const describe = (value: object): string =>
  JSON.stringify(value, (key, field) => (key === 'content' ? undefined : field))
