import { type StopRecord, successorName } from '@dbcluster/protocol'
import { copyDirectory, copyDisk, createDirectory, type Directory, type DiskCopy } from './directory.js'
import { GOOD_TEMPER, type MachineInit, type RaftSight, type Temper } from './machine-init.js'
import { APPLY_MS, LOOK_MS, type PlannedStop } from './planned-stop.js'
import { work } from './processors.js'
import type { Write } from './raft/entry.js'
import type { RaftServer } from './raft/raft-server.js'
import { Rqlited } from './rqlited.js'
import { firstStart, isFirstUnderName, mismatchOf, takeCopiedVoters } from './start-of.js'
import type { ReplicaListener, StartReplica } from './start-replica.js'
import { stopRecordOf } from './stop-record-of.js'

/**
 * A machine's rqlited processes and data directories. Both outlive the node's process; nobody hears of what they do
 * while it is down.
 */
export class Machine {
  readonly peerId: string
  readonly temper: Temper = { ...GOOD_TEMPER }
  /** Directories that were set aside. */
  readonly quarantine: { readonly name: string; readonly directory: Directory; readonly reason: string }[] = []
  readonly #init: MachineInit
  readonly #processes = new Map<string, Rqlited>()
  #directories = new Map<string, Directory>()
  /** Launches of each member, counted outside of its directory. */
  #marks = new Map<string, number>()
  readonly #stolen = new Set<number>()
  /** Names of databases whose process no planned stop ends: for planted faults. */
  readonly immortal = new Set<string>()
  /** What is in the SQLite files that databases may begin from, by their ids. */
  readonly seeds = new Map<string, readonly Write[]>()
  /** Where others reach it, where that may change. */
  host: string | undefined
  /** Processes ever started. */
  launches = 0
  #full = false

  constructor(init: MachineInit) {
    this.#init = init
    this.peerId = init.peerId
  }

  /** Starts a replica's rqlited, after ending what runs of it; a matching process that already runs is adopted. */
  start(request: StartReplica, listener: ReplicaListener): void {
    const { name, decree, assignment } = request
    if (this.isUnderFormerName(request)) this.takeName(name)
    const running = this.#processes.get(name)
    if (running?.fits(request)) return running.adopt(listener)
    if (running !== undefined) this.#end(name, { stepDown: true })
    const about = { clusterId: decree.clusterId, raftId: assignment.raftId }
    const kept = this.#directories.get(name)
    const lost = mismatchOf(request, kept, this.#marks.get(name))
    if (lost !== undefined)
      return void this.#init.schedule.after(1, () => listener({ type: 'replicaLost', reason: lost }))
    const isFresh = kept?.raftId !== about.raftId || kept.clusterId !== about.clusterId
    if (isFresh && kept !== undefined) this.#setAside(name, kept, 'another replica takes its place')
    const directory = kept !== undefined && !isFresh ? kept : createDirectory(about)
    this.#directories.set(name, directory)
    directory.httpPort = assignment.httpPort
    takeCopiedVoters(request, directory)
    this.#launch(directory, name)
    this.#init.onSpawn(request, directory)
    const { fabric, schedule, random, peerId } = this.#init
    const { temper } = this
    const first = { ...request, start: firstStart(request, directory) }
    const rqlited = new Rqlited({
      request: first,
      listener,
      directory,
      peerId,
      host: () => this.host ?? assignment.host,
      fabric,
      schedule,
      random,
      temper,
    })
    rqlited.full = this.#full
    rqlited.isBlocked = this.#stolen.has(assignment.httpPort)
    rqlited.onFailed = () => this.#processes.get(name) === rqlited && this.#processes.delete(name)
    this.#processes.set(name, rqlited)
    rqlited.spawn()
  }

  /** The directory that this start is of still has the name of its database's successor. */
  isUnderFormerName(request: StartReplica): boolean {
    return isFirstUnderName(request, this.#directories)
  }

  /** A node writes the directory of a replica, without a process. */
  put(name: string, directory: Directory): void {
    this.remove(name, 'another replica takes its place', '')
    this.#directories.set(name, directory)
  }

  /** The directory of a successor gets the name of its database. */
  takeName(name: string): void {
    const former = successorName(name)
    const directory = this.#directories.get(former)
    this.#end(former, { stepDown: true })
    this.#directories.delete(former)
    this.#marks.delete(former)
    if (directory !== undefined) this.#directories.set(name, directory)
  }

  /** The planned stop. @returns through `done` what may be shown later */
  sleep(about: PlannedStop, done: (record: StopRecord | undefined) => void): void {
    const { name, run, lastIndex, waitedMs = 0 } = about
    const { schedule, random } = this.#init
    const { low, high } = this.temper.stopMs
    const sight = this.sight(name)
    const running = this.#processes.get(name)
    if (running === undefined) return void schedule.after(1, () => done(this.#directories.get(name)?.stopRecord))
    if (sight !== undefined && sight.commitIndex < lastIndex && waitedMs < APPLY_MS)
      return void schedule.after(LOOK_MS, () => this.sleep({ ...about, waitedMs: waitedMs + LOOK_MS }, done))
    work(schedule, this.temper.processors, random.between(low, high), () => {
      if (this.#processes.get(name) !== running) return done(undefined)
      if (this.immortal.has(name)) return done(undefined)
      this.#end(name, { stepDown: true })
      const directory = this.#directories.get(name)
      const hasGrown = sight !== undefined && (directory?.log.lastIndex ?? 0) > sight.lastIndex
      const fails = this.#full || (this.temper.snapshotFailure > 0 && random.chance(this.temper.snapshotFailure))
      const record = sight === undefined || hasGrown || fails ? undefined : stopRecordOf(running.clusterId, run, sight)
      if (directory && record) Object.assign(directory, { stopRecord: record, snapshotIndex: record.lastIndex })
      done(directory?.stopRecord)
    })
  }

  /** SIGTERM, or with `stepDown: false` SIGKILL; directory and ports stay. */
  halt(name: string, options: { readonly stepDown: boolean }, done: () => void): void {
    const { schedule, random } = this.#init
    const running = this.#processes.get(name)
    schedule.after(random.between(this.temper.stopMs.low, this.temper.stopMs.high), () => {
      if (running !== undefined && this.#processes.get(name) === running) this.#end(name, options)
      done()
    })
  }

  /**
   * Stops the process and sets its directory aside.
   * @returns whether that still had the name that it had as a successor
   */
  remove(name: string, reason: string, clusterId?: string): boolean {
    const directories = this.#directories
    const isUnderFormerName = !directories.has(name) && directories.get(successorName(name))?.clusterId === clusterId
    if (isUnderFormerName) this.takeName(name)
    this.#end(name, { stepDown: true })
    const directory = directories.get(name)
    if (directory !== undefined) this.#setAside(name, directory, reason)
    this.#marks.delete(name)
    return isUnderFormerName
  }

  sight(name: string): RaftSight | undefined {
    return this.#processes.get(name)?.sight()
  }

  /** A running rqlited that takes part in Raft. */
  server(name: string): RaftServer | undefined {
    return this.#processes.get(name)?.server
  }

  directory(name: string): Directory | undefined {
    return this.#directories.get(name)
  }

  /** Names of databases with a directory here. */
  directories(): string[] {
    return [...this.#directories.keys()].sort()
  }

  /** What lies on the disk, and whose it is. */
  found(): { readonly name: string; readonly member: { readonly clusterId: string; readonly raftId: string } }[] {
    return [...this.#directories].map(([name, { clusterId, raftId }]) => ({ name, member: { clusterId, raftId } }))
  }

  /** Names of databases with a process here. */
  running(): string[] {
    return [...this.#processes.keys()].sort()
  }

  isBound(httpPort: number): boolean {
    return this.#stolen.has(httpPort) || [...this.#processes.values()].some((process) => process.httpPort === httpPort)
  }

  /** HTTP ports at which replicas with a directory here ran last. */
  homes(): number[] {
    return [...this.#directories.values()].map(({ httpPort }) => httpPort)
  }

  /** Something that is none of ours takes these ports, unless a process of ours has them, or gives all back. */
  steal(httpPorts: readonly number[]): void {
    for (const httpPort of httpPorts) if (!this.isBound(httpPort)) this.#stolen.add(httpPort)
  }

  giveBack(): void {
    this.#stolen.clear()
  }

  /** The node's process died: its children go on, or some die too, and nobody listens. */
  orphan(deathShare: number): void {
    for (const [name, process] of [...this.#processes]) {
      process.adopt(undefined)
      if (this.#init.random.chance(deathShare)) this.#end(name, { stepDown: false })
    }
  }

  /** rqlited dies by itself; who listens hears of it and starts it again. */
  kill(name: string): void {
    this.#processes.get(name)?.die()
  }

  /** SIGSTOP and SIGCONT of one rqlited. */
  freeze(name: string, isFrozen: boolean): void {
    const server = this.server(name)
    if (server === undefined) return
    server.paused = isFrozen
    this.#init.fabric.changed()
  }

  /** No room on the disk, or room again. */
  set full(isFull: boolean) {
    this.#full = isFull
    for (const process of this.#processes.values()) process.full = isFull
    this.#init.fabric.changed()
  }

  get full(): boolean {
    return this.#full
  }

  /** The disk is gone. */
  wipe(): void {
    for (const name of [...this.#processes.keys()]) this.#end(name, { stepDown: false })
    this.#directories.clear()
    this.#marks.clear()
    this.seeds.clear()
  }

  /** A copy of all that the disk holds of replicas. */
  snapshot(): DiskCopy {
    return copyDisk({ directories: this.#directories, marks: this.#marks })
  }

  /** The whole disk is set back to a copy. No process may run. */
  setBack(copy: DiskCopy): void {
    const { directories, marks } = copyDisk(copy)
    this.#directories = directories
    this.#marks = marks
  }

  /** A directory is emptied behind everybody's back; its process must not run. */
  empty(name: string): void {
    const directory = this.#directories.get(name)
    if (directory === undefined || this.#processes.has(name)) return
    this.#directories.delete(name)
  }

  /** Somebody puts the copy of a directory back, where the member was launched since: others are not told apart. */
  restore(name: string, copy: DiskCopy): boolean {
    const backup = copy.directories.get(name)
    const directory = this.#directories.get(name)
    if (backup === undefined || directory === undefined || this.#processes.has(name)) return false
    if (backup.raftId !== directory.raftId || backup.launches >= directory.launches) return false
    this.#directories.set(name, copyDirectory(backup))
    return true
  }

  /** The launches that were counted outside of a directory are forgotten: for planted faults. */
  forgetMark(name: string): void {
    this.#marks.delete(name)
  }

  /** It is not the directory of this member's last launch. */
  isOutdated(name: string, directory: Directory): boolean {
    return directory.launches < (this.#marks.get(name) ?? 0)
  }

  /** The stop record is void, on disk, before the process can exist. */
  #launch(directory: Directory, name: string): void {
    this.launches += 1
    directory.stopRecord = undefined
    directory.launches += 1
    this.#marks.set(name, directory.launches)
  }

  #setAside(name: string, directory: Directory, reason: string): void {
    this.#init.onSetAside(name, directory)
    this.#directories.delete(name)
    this.quarantine.push({ name, directory, reason })
  }

  #end(name: string, options: { readonly stepDown: boolean }): void {
    const process = this.#processes.get(name)
    this.#processes.delete(name)
    process?.end(options)
  }
}
