import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { LruMap } from '@dbcluster/base'
import { dropKept, keptFiles } from '../../history/kept-entries.js'
import { readCommitted, type VerifiedRun } from '../../history/read-committed.js'
import type {
  ImageRequest,
  LogRange,
  ReplayRequest,
  ReplicaImage,
  ReplicaLogRead,
  ReplicaLogs,
} from '../../history/replica-logs.js'
import { readStored, type StoredReader } from '../../history/stored-commands.js'
import { findDamagedState } from '../../integrity/sleeping-files.js'
import { readStopFile } from '../../integrity/stop-file.js'
import { BoltBusyError } from '../../internals/live-bolt-file.js'
import { readMember } from '../../process/raft-state.js'
import type { Hosted } from '../hosted.js'
import type { HostedSleepers } from '../hosted-sleepers.js'
import type { ReplicaHostInit } from '../replica-host.js'
import type { RoomWatch } from '../room-watch.js'
import type { Snapshots } from '../snapshots/snapshots.js'
import { recoveryOnDisk } from '../start/lineage.js'
import { readStopRecord } from '../stop-record.js'
import type { TaskQueues } from '../task-queues.js'
import { type AppliedState, appliedStateOf } from './applied-state.js'
import { IdleReads, idleStampOf } from './idle-reads.js'
import { LogHolds } from './log-holds.js'
import { Replays, type ReplaysInit } from './replays.js'
import { takeImage } from './take-image.js'
import { UnheldCuts } from './unheld-cuts.js'

/** The size of a cache with one entry per replica. An entry names a range of the Raft log that is already verified as committed and gapless. */
const VERIFIED_RUNS_MAX = 1_000

/** The components of the replica host that {@link HostedLogs} uses. */
export interface HostedLogsComponents extends Pick<ReplaysInit, 'security' | 'processes' | 'logger'> {
  readonly hosted: ReadonlyMap<string, Hosted>
  readonly tasks: TaskQueues
  readonly releaseFile: (path: string) => Promise<unknown>
  readonly snapshots: Snapshots
  readonly room: Pick<RoomWatch, 'short'>
  readonly sleepers: Pick<HostedSleepers, 'recordOf'>
}

/** Gives access to the Raft logs of the replicas on one host. */
export class HostedLogs implements ReplicaLogs {
  readonly holds: LogHolds
  readonly cuts = new UnheldCuts((name) => this.#directory(name))
  readonly replays: Replays
  readonly #init: ReplicaHostInit
  readonly #components: HostedLogsComponents
  readonly #applied = new WeakMap<Hosted, AppliedState>()
  readonly #idleReads = new IdleReads()
  readonly #verified = new LruMap<VerifiedRun>(VERIFIED_RUNS_MAX)

  constructor(init: ReplicaHostInit, components: HostedLogsComponents) {
    this.#init = init
    this.#components = components
    this.holds = new LogHolds(init.holdsLogs === true)
    this.replays = new Replays({ ...init, ...components })
  }

  async read(name: string, range: LogRange): Promise<ReplicaLogRead | undefined> {
    const hosted = this.#components.hosted.get(name)
    try {
      const read = await (hosted === undefined
        ? this.#readAsleep(name, range)
        : this.#idleReads.get(hosted, range, () => this.#readAwake(hosted, range)))
      return read && this.cuts.onRead(name, read.firstIndex) ? { ...read, hasUnheldCut: true } : read
    } catch (error) {
      if (error instanceof BoltBusyError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
      throw error
    }
  }

  readStored(name: string, { onSnapshot, onCommand }: StoredReader): Promise<void> {
    const { tasks, releaseFile } = this.#components
    const readAndRelease = (path: string): Promise<void> => onSnapshot(path).finally(() => releaseFile(path))
    return tasks.queue(name, () => readStored(this.#directory(name), { onSnapshot: readAndRelease, onCommand }))
  }

  idleStamp(name: string): string | undefined {
    const hosted = this.#components.hosted.get(name)
    return hosted && idleStampOf(hosted)
  }

  hold(name: string, afterIndex: number | undefined): void {
    const { hosted, tasks, snapshots } = this.#components
    this.cuts.onHold(name, afterIndex ?? Number.POSITIVE_INFINITY)
    if (!this.holds.set(name, afterIndex) || afterIndex === 0) return
    if (keptFiles(this.#directory(name)).length > 0)
      void tasks.queue(name, () => dropKept(this.#directory(name), this.holds.ofSleeper(name))).catch(() => undefined)
    if (hosted.has(name)) return
    // The archive now needs a different range of log entries, perhaps fewer. So try again to shrink the sleeping replica's Raft log.
    const free = async (): Promise<void> => {
      const directory = this.#directory(name)
      if (!hosted.has(name) && (await readStopRecord(directory)) !== undefined) await snapshots.freeLog(name, directory)
    }
    void tasks.queue(name, free).catch(() => undefined)
  }

  takeImage(name: string, { to, signal }: ImageRequest): Promise<ReplicaImage | undefined> {
    const { tasks, snapshots, room } = this.#components
    return tasks.queue(name, async (superseded) => {
      signal?.throwIfAborted()
      const hosted = this.#components.hosted.get(name)
      // Take no image while the disk is full, because the SQLite file may have missed a write.
      if (hosted === undefined || superseded.aborted || room.short) return undefined
      const stopping = AbortSignal.any([superseded, hosted.condemned.signal])
      const hasOwnSnapshots = !this.#init.binary.capabilities.failedSnapshotLeavesHole
      const tools = { snapshots, hasOwnSnapshots, signal: signal ? AbortSignal.any([signal, stopping]) : stopping }
      try {
        const index = await takeImage(hosted, to, tools)
        return index === undefined
          ? undefined
          : { index, clusterId: hosted.clusterId, recovery: hosted.spec.recovery ?? 0 }
      } catch (error) {
        signal?.throwIfAborted()
        if (stopping.aborted) return undefined
        throw error
      }
    })
  }

  replay(request: ReplayRequest): Promise<void> {
    return this.replays.run(request)
  }

  async #readAwake(hosted: Hosted, range: LogRange): Promise<ReplicaLogRead | undefined> {
    const { directory, clusterId, raftId, recovery = 0 } = hosted.spec
    const state = await appliedStateOf(hosted, this.#applied.get(hosted))
    if (state === undefined) return undefined
    this.#applied.set(hosted, state)
    const { appliedIndex, isLeader } = state
    const read = await readCommitted(
      { directory, appliedIndex, verified: this.#run(clusterId, raftId, recovery) },
      range,
    )
    // Discard the result if the replica has stopped meanwhile, because the directory may now belong to another replica.
    return hosted.end.signal.aborted ? undefined : { ...read, clusterId, recovery, isLeader, isAsleep: false }
  }

  async #readAsleep(name: string, range: LogRange): Promise<ReplicaLogRead | undefined> {
    const directory = this.#directory(name)
    const stop = await readStopFile(directory)
    const record = await this.#components.sleepers.recordOf(name, stop)
    if (stop === undefined || record === undefined) return undefined
    const { clusterId, lastIndex: appliedIndex } = record
    const recovery = await recoveryOnDisk(directory)
    const verified = this.#run(clusterId, (await readMember(directory))?.raftId, recovery)
    const read = await readCommitted({ directory, appliedIndex, verified }, range)
    // A damaged entry must not reach the history.
    const finding = read.entries.length > 0 ? await findDamagedState(directory, stop) : undefined
    const after = await readStopFile(directory)
    if (finding !== undefined && isDeepStrictEqual(after, stop))
      throw new Error(`the replica of ${name} is damaged: ${finding}`)
    const isSame =
      finding === undefined &&
      after?.record.clusterId === clusterId &&
      after.record.lastIndex === stop.record.lastIndex &&
      stop.folding === undefined
    return isSame ? { ...read, clusterId, recovery, isLeader: false, isAsleep: true } : undefined
  }

  #run(clusterId: string, raftId: string | undefined, recovery: number): VerifiedRun {
    const key = `${clusterId} ${raftId} ${recovery}`
    const run = this.#verified.get(key) ?? { first: 0, last: 0 }
    this.#verified.set(key, run)
    return run
  }

  #directory(name: string): string {
    return join(this.#init.dataDir, name)
  }
}
