import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import type { DatabaseSyncInstance } from '@photostructure/sqlite'
import { realPathOf } from '../selection/real-path.js'
import { CollectedFile } from './collected-file.js'
import { beginFile, isCollected, openFile, readHeader, type Subject } from './file-format.js'
import { inodeOf, lockFile } from './lock-file.js'

/** The path that a run collects into. It holds the lock, and creates the file only when there is something to store. */
export interface Destination {
  /** The file of an earlier run, if a database has given a result then. */
  readonly earlier: CollectedFile | undefined
  /** Runs `task` on the file, and creates the file first if necessary. @throws DbClusterError `STORE_WRITE_FAILED`; `CONFLICT` if the file is gone */
  use<T>(task: (file: CollectedFile) => T): T
  /** Rolls back what is not committed, and releases the lock. */
  close(): void
}

/**
 * Locks a path, and checks that it is free or has a file of `subject`. A refused file stays as it is.
 * @throws DbClusterError `CONFLICT` if the file has another subject, or is in use; `FILE_INVALID`; `STORE_WRITE_FAILED`
 */
export const openDestination = (given: string, subject: Subject): Destination => {
  let unlock: (() => void) | undefined
  let connection: DatabaseSyncInstance | undefined
  let file: CollectedFile | undefined
  const close = (): void => {
    connection?.close()
    unlock?.()
  }
  try {
    // A symbolic link and its target need the same lock.
    const path = realPathOf(given)
    // The first check keeps the lock file away from a foreign file. The second one counts, because it is under the lock.
    isCollected(path)
    unlock = lockFile(path)
    connection = isCollected(path) ? openFile(path) : undefined
    const header = connection && readHeader(connection, given, subject)
    file = connection && header && new CollectedFile(connection, header)
    if (file?.isIntact() === false) {
      throw new DbClusterError('FILE_INVALID', `the table ${subject.table} of ${given} is gone, or lacks a column`, {
        hint: 'delete the file to begin again. Add only indexes, views and tables of your own to it',
      })
    }
    let inode = connection && inodeOf(path)
    const create = (): CollectedFile => {
      connection ??= openFile(path)
      inode ??= inodeOf(path)
      beginFile(connection, subject)
      return new CollectedFile(connection, { table: subject.table, columns: null })
    }
    const use = <T>(task: (opened: CollectedFile) => T): T => {
      try {
        file ??= create()
        // SQLite would go on writing to a file that nobody can open any more.
        if (inodeOf(path) !== inode) {
          throw new DbClusterError('CONFLICT', `${given} was deleted, moved or replaced during this run`, {
            hint: 'run the command again',
          })
        }
        return task(file)
      } catch (error) {
        throw explained(error, given)
      }
    }
    return { earlier: file, use, close }
  } catch (error) {
    close()
    throw explained(error, given)
  }
}

/** Errors of SQLite and of the file system have a `code`. Any other error is a bug, and keeps its stack. */
const explained = (cause: unknown, path: string): unknown => {
  if (isDbClusterError(cause) || !(typeof cause === 'object' && cause !== null && 'code' in cause)) return cause
  const { message, sqliteCodeName = '' } = cause as { readonly message?: string; readonly sqliteCodeName?: string }
  const hint = HINTS.find(([code]) => sqliteCodeName.startsWith(code))?.[1]
  return new DbClusterError('STORE_WRITE_FAILED', `cannot write ${path}: ${message}`, {
    hint: hint ?? 'check that its directory exists, that you may write there, and that the disk has room',
    cause,
  })
}

const HINTS = [
  ['SQLITE_BUSY', 'end the transaction of the other program that writes to the file, and run the command again'],
  ['SQLITE_CONSTRAINT', 'drop the unique index or the trigger that you have added, and run the command again'],
  ['SQLITE_CORRUPT', 'delete the file, and run the command again'],
  ['SQLITE_ERROR', 'undo your change of its tables, or delete the file to begin again'],
] as const
