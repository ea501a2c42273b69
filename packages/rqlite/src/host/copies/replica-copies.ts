import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { syncLocalPath, totalBytes } from '@dbcluster/base'
import {
  type CopyPiece,
  CopyPieceSchema,
  createChecker,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  type PieceRequest,
} from '@dbcluster/protocol'
import type { VerifyRequest } from '../../integrity/replica-integrity.js'
import { withChecksums } from '../../integrity/sleeping-files.js'
import { createStopFile } from '../../integrity/stop-file.js'
import type { Verified } from '../../integrity/verified.js'
import { FIRST_SNAPSHOT_ID } from '../../internals/first-snapshot.js'
import { currentTerm, raftLogSize } from '../../internals/raft-log.js'
import { bytesOf, replicaFiles } from '../../internals/replica-files.js'
import { WHOLE_LOG_MAX } from '../../internals/rewrite-raft-log.js'
import { snapshotIndexByName } from '../../internals/snapshot-files.js'
import { snapshotFile, snapshotMeta, storedSnapshot } from '../../internals/snapshot-store.js'
import { votersOnDisk } from '../../internals/voters-on-disk.js'
import { isMarked } from '../../power/snapshot-records.js'
import { createMarkedFile } from '../../process/marked-files.js'
import { readMember } from '../../process/raft-state.js'
import type { WrittenFiles } from '../../sleeper/written-files.js'
import { originOf } from '../removal/origin.js'
import { type QuarantinePlace, setAside } from '../removal/quarantine.js'
import type { FetchFile } from '../seeds/seeds.js'
import type { Newcomer, Sleeper, SleeperCopies } from '../sleeper-copies.js'
import type { Sleepers } from '../sleepers.js'
import { LaunchMarks } from '../start/launch-mark.js'
import { readStopRecord } from '../stop-record.js'
import type { TaskQueues } from '../task-queues.js'
import { filesIn, readCopyPiece, receiveFiles } from './copy-files.js'

/** A replica with more in its SQLite file, snapshot and log moves through Raft. A wake then costs less than the transfer over libp2p. */
const COPY_MAX_BYTES = 32 * 1024 * 1024

interface Components extends Pick<QuarantinePlace, 'dateMs'> {
  readonly tasks: TaskQueues
  readonly fetchFile: FetchFile
  readonly written: WrittenFiles
  readonly integrity: { verifyInTurn(request: VerifyRequest): Promise<Verified | undefined> }
  readonly sleepers: Pick<Sleepers, 'position'>
  readonly beforeLeavingSleep?: (name: string) => Promise<void> | undefined
  /** Ends what runs under a name. */
  stop(name: string): Promise<void>
}

/** Copies sleeping replicas between hosts. A copy has the old voters in its files until its first start (`start/copied-voters.ts`). */
export class ReplicaCopies implements SleeperCopies {
  readonly #dataDir: string
  readonly #components: Components
  readonly #pieces = createChecker(CopyPieceSchema)

  constructor(dataDir: string, components: Components) {
    this.#dataDir = dataDir
    this.#components = components
  }

  async check(sleeper: Sleeper): Promise<number> {
    const released = this.#components.beforeLeavingSleep?.(sleeper.name)
    await released
    const term = await this.#whileAsleep(sleeper, async (directory) => {
      const { data } = replicaFiles(directory)
      const mismatch = await new LaunchMarks(this.#dataDir).mismatch(sleeper.name, sleeper)
      if (mismatch !== undefined) throw obstacle(mismatch)
      if ((await readMember(directory))?.raftId !== sleeper.raftId || (await isTruncated(directory)))
        throw obstacle('its directory is incomplete')
      // A way back, or a configuration in the log, would bring the old voters back.
      if (isMarked(directory) || (await votersOnDisk(directory)) === undefined)
        throw obstacle('no finished snapshot has its voters')
      if (totalBytes(filesIn(data)) > COPY_MAX_BYTES) throw obstacle(`its files have more than ${COPY_MAX_BYTES} bytes`)
      const { damage } = (await this.#components.integrity.verifyInTurn({ name: sleeper.name, stopped: sleeper })) ?? {}
      if (damage !== undefined) throw obstacle(damage.finding)
      if ((await raftLogSize(directory)).entries > WHOLE_LOG_MAX.entries) throw obstacle('its log is too long')
      return currentTerm(directory)
    })
    // The fold has taken its position out of memory, where the rule for a hold looks for it.
    if (released !== undefined) await this.#components.sleepers.position(sleeper.name)
    return term
  }

  /** Answers the request of a host that fetches a replica. */
  serve(request: PieceRequest): Promise<Uint8Array> {
    return this.#whileAsleep(request, async (directory) =>
      encodeMessage(await readCopyPiece(replicaFiles(directory).data, request.offset)),
    )
  }

  fetch({ name, clusterId, run, raftId, source, decree, stopped, recovery }: Newcomer): Promise<true> {
    const { tasks, fetchFile, stop, dateMs, written } = this.#components
    const directory = join(this.#dataDir, name)
    const files = replicaFiles(directory)
    return tasks.take(name, async (signal) => {
      if (existsSync(directory)) await stop(name).then(() => setAside({ dataDir: this.#dataDir, dateMs }, name))
      written.forget(name, clusterId)
      mkdirSync(directory, { recursive: true, mode: 0o700 })
      // This file comes first, so that an erasure recognizes a half-made copy.
      createMarkedFile(files.member, { clusterId, raftId, ...originOf(decree) })
      const fetchPiece = async (offset: number): Promise<CopyPiece> =>
        this.#pieces.check(decodeMessage(await fetchFile(source, { name, clusterId, run, offset }, signal)))
      await receiveFiles(files.data, fetchPiece)
      if ((await snapshotIndexByName(directory)) > stopped.lastIndex)
        throw obstacle('its source has taken further writes')
      const lineage = recovery === 0 ? [] : [files.history]
      for (const path of lineage) createMarkedFile(path, { recovery })
      const { damage, ...own } = await withChecksums(directory, stopped, signal)
      if (damage !== undefined) throw obstacle(damage.finding)
      if (own.record.checksum !== (stopped.checksum ?? own.record.checksum))
        throw obstacle('its files do not match the checksum of their source')
      createStopFile(directory, own)
      await Promise.all([files.member, ...lineage, files.stopped, directory, this.#dataDir].map(syncLocalPath))
      return true as const
    })
  }

  /** The replica is folded first, and a start waits for the work. Only a replica whose file was proved has a stop record (I16). */
  #whileAsleep<T>(
    { name, clusterId, run }: Omit<Sleeper, 'raftId'>,
    work: (directory: string) => Promise<T>,
  ): Promise<T> {
    const directory = join(this.#dataDir, name)
    return this.#components.tasks.queue(name, async () => {
      const stopped = await readStopRecord(directory)
      if (stopped?.clusterId !== clusterId || stopped.run !== run) throw obstacle(`it has no stop record of run ${run}`)
      const damage = await this.#components.written.fold(name)
      if (damage !== undefined) throw obstacle(damage.finding)
      return work(directory)
    })
  }
}

/** Whether the SQLite file is empty, or the first snapshot is shorter than when it was written. */
const isTruncated = async (directory: string): Promise<boolean> => {
  const { id = '' } = (await storedSnapshot(directory)) ?? {}
  // Later snapshots may record the size of their changes.
  const { Size = 0 } = (id === FIRST_SNAPSHOT_ID && (await snapshotMeta(directory, id))) || {}
  return bytesOf(replicaFiles(directory).database) === 0 || bytesOf(snapshotFile(directory, id)) < Size
}

const obstacle = (reason: string): DbClusterError =>
  new DbClusterError('CONFLICT', `the replica cannot be copied: ${reason}`)
