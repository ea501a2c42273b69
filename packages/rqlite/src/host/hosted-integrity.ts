import { join } from 'node:path'
import type { Logger } from '@dbcluster/protocol'
import PQueue from 'p-queue'
import type { ReplicaLogs } from '../history/replica-logs.js'
import { collectState, type LogPosition } from '../history/state-at.js'
import type { CopyAtRequest, ReplicaIntegrity, VerifyRequest } from '../integrity/replica-integrity.js'
import { hasChecksums, verifySleeper } from '../integrity/sleeping-files.js'
import { readStopFile } from '../integrity/stop-file.js'
import { checksumsOfTwins, twinsOf } from '../integrity/twins.js'
import { DAMAGED_FRAME, type Damage, MENDED, TWINS_DIFFER, type Verified } from '../integrity/verified.js'
import { hasUnreadableEntry } from '../internals/live-raft-log.js'
import { bytesOf, replicaFiles, statOf } from '../internals/replica-files.js'
import { snapshotMeta, storedSnapshot } from '../internals/snapshot-store.js'
import type { WrittenFiles } from '../sleeper/written-files.js'
import { type Hosted, subjectOf } from './hosted.js'
import type { Snapshots } from './snapshots/snapshots.js'
import { hasOpenSnapshot } from './snapshots/take-snapshot.js'
import type { TaskQueues } from './task-queues.js'
import { viewOf } from './view-of.js'

/** A node that returns after an upgrade may have to give all its replicas their checksums. */
const FIRST_CHECKSUMS_AT_ONCE = 4

const UNREADABLE_LOG: Damage = { kind: 'state', finding: 'a part of its Raft log cannot be read' }

interface Components {
  readonly dataDir: string
  readonly logger: Logger
  readonly hosted: ReadonlyMap<string, Hosted>
  readonly tasks: TaskQueues
  readonly snapshots: Snapshots
  readonly written: WrittenFiles
  readonly logs: Pick<ReplicaLogs, 'replay'>
  readonly releaseFile: (path: string) => Promise<unknown>
}

/** Verifies the replicas of one host, each in its turn. */
export class HostedIntegrity implements ReplicaIntegrity {
  readonly #components: Components
  readonly #firstChecksums = new PQueue({ concurrency: FIRST_CHECKSUMS_AT_ONCE })
  /** The first verifications in progress, by stop. A read of a replica that has just fallen asleep waits for the one that has begun. */
  readonly #firsts = new Map<string, Promise<Verified | undefined>>()

  constructor(components: Components) {
    this.#components = components
  }

  verify(request: VerifyRequest): Promise<Verified | undefined> {
    const { name, stopped } = request
    const verify = (): Promise<Verified | undefined> =>
      this.#components.tasks.queue(name, (signal) =>
        this.verifyInTurn(request, signal).catch((error: unknown) =>
          signal.aborted ? undefined : Promise.reject(error),
        ),
      )
    if (stopped === undefined || stopped.checksum !== undefined) return verify()
    const key = `${name} ${stopped.clusterId} ${stopped.run}`
    const first = this.#firsts.get(key) ?? this.#firstChecksums.add(verify).finally(() => this.#firsts.delete(key))
    this.#firsts.set(key, first)
    return first
  }

  /** As {@link verify}, for a task that has the replica's turn. */
  async verifyInTurn(request: VerifyRequest, signal?: AbortSignal): Promise<Verified | undefined> {
    const { name, stopped, takesSnapshot = false } = request
    const { dataDir, hosted } = this.#components
    if (!hasChecksums(dataDir)) return {}
    const running = hosted.get(name)
    if (running !== undefined) return this.#verifyRunning(running, takesSnapshot, signal)
    return stopped && this.#verifyAsleep(name, stopped, signal)
  }

  /** Whether nothing shows that the rows of a replica are damaged, for a task that has its turn. Never rejects. */
  async hasSoundRows(name: string): Promise<boolean> {
    const verify = async (): Promise<Verified | undefined> =>
      this.verifyInTurn({ name, stopped: (await readStopFile(join(this.#components.dataDir, name)))?.record })
    const { damage, mended } = (await verify().catch(() => undefined)) ?? {}
    return (damage === undefined || damage.kind === 'state') && mended !== DAMAGED_FRAME
  }

  async copyAt(name: string, { at, to, foreignKeys, signal }: CopyAtRequest): Promise<LogPosition | undefined> {
    const { dataDir, tasks, logs, hosted, written } = this.#components
    const parts = await tasks.queue(name, async (superseded) => {
      // The snapshot of a half-done fold is not that of its index.
      if (!hosted.has(name)) await written.settleIfWritten(name)
      return collectState({ directory: join(dataDir, name), at, to, signal: AbortSignal.any([signal, superseded]) })
    })
    if ('ahead' in parts) return parts.ahead
    await logs.replay({ file: to, foreignKeys, entries: parts.entries, signal })
    return undefined
  }

  async #verifyAsleep(
    name: string,
    expected: NonNullable<VerifyRequest['stopped']>,
    signal?: AbortSignal,
  ): Promise<Verified> {
    const { dataDir, logger, releaseFile, written } = this.#components
    const directory = join(dataDir, name)
    const stop = await readStopFile(directory).catch((error: { code?: string }) => {
      // The data directory has passed this check, so the level in the file is damaged.
      if (error.code !== 'VERSION_TOO_OLD') throw error
    })
    const settled = await written.settleIfWritten(name, { stop: stop ?? undefined })
    if (settled?.damage !== undefined) return { damage: settled.damage }
    if (stop?.record.clusterId !== expected.clusterId || stop.record.run !== expected.run)
      return { damage: { kind: 'state', finding: 'stopped.json is missing, damaged or of an earlier run' } }
    if (settled !== undefined) return written.verify(name, settled, signal)
    const verified = await verifySleeper(directory, stop, { releaseFile, signal })
    if (verified.mended !== undefined) logger.warn(MENDED, { database: name, finding: verified.mended })
    return verified
  }

  async #verifyRunning(hosted: Hosted, takesSnapshot: boolean, signal?: AbortSignal): Promise<Verified | undefined> {
    const { snapshots } = this.#components
    const { directory } = hosted.spec
    const before = await versionOf(hosted)
    if (before === undefined) return undefined
    if (!(await hosted.verifyLog())) return { mended: DAMAGED_FRAME }
    // A failed snapshot may have changed only one twin.
    const snapshot = hasOpenSnapshot(directory) ? undefined : await storedSnapshot(directory)
    if (snapshot !== undefined) {
      const damage = await findDamage(directory, snapshot.id, signal)
      if (damage !== undefined) {
        // A snapshot from the leader is on disk before rqlited loads it.
        const { snapshotIndex = 0 } = (await viewOf(hosted.process.client)) ?? {}
        const isSteady = snapshotIndex >= snapshot.index && before === (await versionOf(hosted))
        return isSteady ? { damage } : undefined
      }
    }
    if (await hasDamagedLog(directory, signal)) return { damage: UNREADABLE_LOG }
    if (takesSnapshot && (snapshot === undefined || bytesOf(replicaFiles(directory).wal) > 0))
      await snapshots.takeAmidWrites(subjectOf(hosted))
    return {}
  }
}

/** Compares the twins of a running replica. Without the `meta.json` of its snapshot, it could take no other snapshot. */
const findDamage = async (directory: string, id: string, signal?: AbortSignal): Promise<Damage | undefined> => {
  const sums = await checksumsOfTwins(twinsOf(directory, id), signal)
  if (sums.database === undefined || sums.database !== sums.snapshot) return TWINS_DIFFER
  if ((await snapshotMeta(directory, id)) !== undefined) return undefined
  return { kind: 'state', finding: 'the meta.json of its snapshot cannot be read' }
}

/** A second look rules out that rqlited has reused a page during the first one. */
const hasDamagedLog = async (directory: string, signal?: AbortSignal): Promise<boolean> =>
  (await hasUnreadableEntry(directory, signal)) && hasUnreadableEntry(directory, signal)

/** Changes whenever rqlited writes a twin. Undefined unless rqlited has built its file. */
const versionOf = async ({ process, spec, file, condemned }: Hosted): Promise<string | undefined> => {
  const { phase, answered, launches } = process.state
  if (!(phase === 'ready' || (phase === 'starting' && answered)) || condemned.signal.aborted) return undefined
  const { ino, mtimeMs } = statOf(file) ?? {}
  return `${launches} ${(await storedSnapshot(spec.directory))?.id} ${ino} ${mtimeMs}`
}
