import { randomUUID } from 'node:crypto'
import { dirname, join } from 'node:path'
import type { ContentHash } from '@dbcluster/protocol'
import type { Jobs, LoadedCopy, LoadProgress } from './jobs.js'
import { runJob } from './process/run-job.js'
import { SpareProcess } from './process/spare-process.js'

/** Settings of {@link Copies}. */
export interface CopiesInit {
  /** Path of a program that calls `serveCopies`. */
  readonly program: string
  /** The version of dbcluster. Each hash names the version that made it. */
  readonly version: string
}

interface Cancellable {
  /** Cancels the job and removes its files. */
  readonly signal: AbortSignal
}

/**
 * Private copies of databases: files that nobody else has open. Each call works in a process of its own, which takes little
 * memory whatever the size of the database, and whose work never holds up this one. The result appears under its name when it
 * is complete; it is not synced to disk. Until then it is in the folder `<to>.part`, which disappears with the process.
 */
export interface Copies {
  /**
   * Copies a database as it is at one moment, while its rqlited goes on writing, or has stopped.
   * @param from path of `db.sqlite`
   * @param options `betweenRequests`: while a batch is applied, the copy waits up to 3 s for its end, and then leaves it out.
   * `asImage`: the copy keeps the data version and the WAL mode, so that later entries of the log can be replayed on it.
   * `frames`: the file is that of a sleeper, and so many frames of its write-ahead log count. SQLite then opens only the copy
   * @throws DbClusterError `DISK_FULL`; the signal's reason
   */
  copyDatabase(
    from: string,
    to: string,
    options: Cancellable & {
      readonly betweenRequests?: boolean
      readonly asImage?: boolean
      readonly frames?: number | undefined
    },
  ): Promise<void>
  /**
   * Writes an image without the deleted values in its free space and its full-text indexes. `copy` is of no use afterwards.
   * @throws DbClusterError `DISK_FULL`; the signal's reason
   */
  cleanCopy(copy: string, to: string, options: Cancellable): Promise<void>
  /**
   * Runs the node's own statements on a copy, as one transaction.
   * @throws DbClusterError `DISK_FULL`; the signal's reason
   */
  amendCopy(copy: string, statements: readonly string[], options: Cancellable): Promise<void>
  /**
   * Writes what a copy holds, with the schema as its owner wrote it.
   * @throws DbClusterError `DISK_FULL`, `TABLE_NOT_FOUND`; the signal's reason
   */
  writeOut(about: Jobs['writeOut'] & { readonly to: string }, options: Cancellable): Promise<{ readonly bytes: number }>
  /**
   * Makes a database that replicas can start from, out of a file that somebody sent.
   * @throws DbClusterError `FILE_INVALID`, `IMPORT_REFUSED`, `DISK_FULL`; the signal's reason
   */
  loadCopy(
    about: Jobs['loadCopy'] & { readonly to: string },
    options: Cancellable & { readonly onProgress?: (progress: LoadProgress) => void },
  ): Promise<LoadedCopy>
  /**
   * Opens a copy that nobody writes, and compares its tables and indexes with each other.
   * @throws DbClusterError `FILE_INVALID` when it is damaged; the signal's reason
   */
  checkCopy(file: string, options: Cancellable): Promise<void>
  /**
   * Counts the tables and rows of a copy that nobody writes.
   * @throws DbClusterError `FILE_INVALID` when it is damaged; the signal's reason
   */
  countCopy(file: string, options: Cancellable & { readonly withHidden?: boolean }): Promise<LoadedCopy>
  /**
   * What a database holds, while nobody writes it.
   * @param workplace a folder for temporary files; it is made, and disappears. Successive calls with the same one share a process
   */
  hashContent(
    file: string,
    workplace: string,
    options: Cancellable & {
      /** Also check its indexes and read its proof, and report a malformed file instead of failing. */
      readonly isReplica?: boolean
      /** Ignore any write-ahead log beside the file, and leave it as it is. */
      readonly isImmutable?: boolean
    },
  ): Promise<ContentHash>
}

export const createCopies = ({ program, version }: CopiesInit): Copies => ({
  copyDatabase: (from, to, { signal, betweenRequests = false, asImage = false, frames }) =>
    runJob({ type: 'copyDatabase', from, betweenRequests, asImage, frames }, { program, to, signal }),
  cleanCopy: (copy, to, { signal }) => runJob({ type: 'cleanCopy', copy }, { program, to, signal }),
  amendCopy: (copy, statements, { signal }) =>
    runJob({ type: 'amendCopy', copy, statements }, { program, to: copy, signal }),
  writeOut: ({ copy, to, format, table, spreadsheet = false }, { signal }) =>
    runJob({ type: 'writeOut', copy, format, table, spreadsheet }, { program, to, signal }),
  loadCopy: ({ to, defaultTable = 'data', ...about }, { signal, onProgress }) =>
    runJob({ type: 'loadCopy', ...about, defaultTable }, { program, to, signal, onProgress }),
  hashContent: createHasher({ program, version }),
  countCopy: createCounter(program),
  checkCopy: (file, { signal }) => runJob({ type: 'checkCopy', file }, { program, to: file, signal }),
})

const createHasher = ({ program, version }: CopiesInit): Copies['hashContent'] => {
  const spare = new SpareProcess()
  return async (file, workplace, { signal, isReplica = false, isImmutable = false }) => {
    const found = await runJob(
      { type: 'hashContent', file, isReplica, isImmutable },
      { program, to: workplace, signal, spare },
    )
    return { ...found, madeBy: `dbcluster ${version}, ${found.madeBy}` }
  }
}

/** The restore of a network counts thousands of small files, so a count takes the process of an earlier one if that is idle. */
const createCounter = (program: string): Copies['countCopy'] => {
  const idle: { readonly spare: SpareProcess; readonly workplace: string }[] = []
  return async (file, { signal, withHidden }) => {
    const { spare, workplace } = idle.pop() ?? { spare: new SpareProcess(), workplace: randomUUID() }
    const init = { program, to: join(dirname(file), workplace), signal, spare }
    return runJob({ type: 'countCopy', file, withHidden }, init).finally(() => idle.push({ spare, workplace }))
  }
}
