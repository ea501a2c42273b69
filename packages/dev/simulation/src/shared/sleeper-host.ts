import { isSleepOf, isSleepOver } from '@dbcluster/coordinator'
import { type Delta, type DeltaKey, follows, reaches, type Sleeper } from '@dbcluster/shared-log'
import type { Directory } from '../model/directory.js'
import type { Entry } from '../model/raft/entry.js'
import { takeCopiedVoters } from '../model/start-of.js'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'
import type { DeltaLedger } from './delta-ledger.js'
import type { Duty } from './shared-sabotage.js'
import type { SleeperDisk } from './sleeper-disk.js'

/** A WAL is folded at this many deltas. */
const FOLD_DELTAS = 8

/** What the host of one process works with. */
export interface SleeperHostInit {
  readonly node: SimNode
  readonly world: World
  readonly disk: SleeperDisk
  readonly ledger: DeltaLedger
  readonly skips: Duty | undefined
  /** The log that this process uses for these Raft ids. */
  readonly logOf: (voters: readonly string[]) => string | undefined
}

/** A sleeper with its files. */
export type HostedSleeper = Sleeper & { readonly directory: Directory; readonly voters: readonly string[] }

/** The files of one node's sleepers: their positions, appends, folds, and newer files from other nodes. */
export class SleeperHost {
  readonly #init: SleeperHostInit
  /** The stop records whose replicas are folded for a start, and take no delta. */
  readonly #sealed = new WeakSet<object>()
  readonly #refusesUntilMs = new Map<string, number>()

  constructor(init: SleeperHostInit) {
    this.#init = init
  }

  sleeperOf(name: string): HostedSleeper | undefined {
    const { node, disk, logOf } = this.#init
    const directory = node.machine.directory(name)
    const own = directory?.stopRecord && node.core?.ownSleep(name, directory.stopRecord)
    if (directory === undefined || own === undefined || !isSleepOf(own.id, directory)) return undefined
    const { id: sleep, voters, mayPledge, copied } = own
    const position = disk.positionOf(directory)
    const term = Math.max(directory.log.term, position.term, copied?.term ?? 0)
    return { log: logOf(voters), sleep, position, term, mayPledge, directory, voters }
  }

  isPast({ name, sleep, position }: DeltaKey): boolean {
    const { node } = this.#init
    if (isSleepOver(node.core?.table.database(name), sleep, position.index)) return true
    const directory = node.machine.directory(name)
    if (directory === undefined || !isSleepOf(sleep, directory)) return false
    const index = Math.max(directory.snapshotIndex, node.machine.server(name)?.commitIndex ?? 0)
    return reaches({ index, term: directory.log.termAt(index) }, position)
  }

  append(delta: Delta): void {
    const { disk, ledger, skips } = this.#init
    const sleeper = this.sleeperOf(delta.name)
    if (sleeper === undefined || !this.#isWritable(delta.name, sleeper)) return
    const isNewer = sleeper.sleep === delta.sleep && sleeper.position.index < delta.position.index
    if (!(skips === 'check the base' ? isNewer : follows(delta, sleeper))) return
    this.#push(delta.name, sleeper, [ledger.entryOf(delta)])
    if (disk.walOf(sleeper.directory).entries.length >= FOLD_DELTAS) disk.fold(sleeper.directory)
  }

  /** For this long, the files of one replica take no delta. */
  refuse(name: string, forMs: number): void {
    this.#refusesUntilMs.set(name, this.#init.world.nowMs + forMs)
  }

  /** @returns false if the disk is full */
  fold(name: string): boolean {
    const { node, disk } = this.#init
    const directory = node.machine.directory(name)
    if (directory === undefined || disk.walOf(directory).entries.length === 0) return true
    if (!node.machine.full) disk.fold(directory)
    return !node.machine.full
  }

  /** The replica is folded, and about to start. */
  seal({ directory, sleep, position }: HostedSleeper): void {
    if (directory.stopRecord !== undefined) this.#sealed.add(directory.stopRecord)
    this.#init.disk.started.set(directory, { sleep, index: position.index })
  }

  /** What this node can give to a replica in that sleep: its current file, or the snapshot that its rqlited has started with. */
  fileOf(name: string, sleep: string): readonly Entry[] | undefined {
    const { node, disk } = this.#init
    const directory = node.machine.directory(name)
    if (directory === undefined) return undefined
    if (this.sleeperOf(name)?.sleep === sleep) return disk.entriesOf(directory)
    const started = disk.started.get(directory)
    const isKept = started?.sleep === sleep && directory.snapshotIndex <= started.index
    return isKept ? directory.log.entries().slice(0, started.index) : undefined
  }

  /** Takes the newest file of these nodes. @returns false if a newer file could not be written */
  fetch(name: string, sources: readonly SleeperHost[]): boolean {
    if (this.#init.skips === 'fetch files') return true
    for (const source of sources) {
      const sleeper = this.sleeperOf(name)
      const newer = sleeper && source.fileOf(name, sleeper.sleep)?.slice(sleeper.position.index)
      if (sleeper === undefined || !newer?.length) continue
      if (!this.#isWritable(name, sleeper)) return false
      this.#push(name, sleeper, newer)
      this.#init.disk.fold(sleeper.directory)
    }
    return true
  }

  #isWritable(name: string, { directory }: HostedSleeper): boolean {
    const { machine } = this.#init.node
    if (this.#init.world.nowMs < (this.#refusesUntilMs.get(name) ?? 0)) return false
    return !machine.full && !this.#sealed.has(directory.stopRecord ?? directory) && !machine.running().includes(name)
  }

  /** No two replicas may differ at an index. */
  #push(name: string, { directory, position }: HostedSleeper, entries: readonly Entry[]): void {
    const { node, world, disk, skips } = this.#init
    const copied = node.core?.parts.replicas.get(name)?.saved.copied
    if (skips !== 'take copied voters') takeCopiedVoters({ copied }, directory)
    const committed = world.fabric.record(directory.clusterId, directory.recovery)?.log ?? []
    const own = [disk.entriesOf(directory).at(-1), ...entries]
    if (own.some((entry, at) => entry !== committed[position.index - 1 + at]))
      world.monitor.fail(
        'I16 differs',
        `${name} on ${node.peerId} differs from what is committed after ${position.index}`,
      )
    disk.walOf(directory).entries.push(...entries)
  }
}
