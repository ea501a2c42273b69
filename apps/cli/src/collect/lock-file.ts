import { rmSync, statSync } from 'node:fs'
import { DbClusterError } from '@dbcluster/protocol'
import { DatabaseSync } from '@photostructure/sqlite'

/** A try fails if the earlier holder removes the lock file meanwhile, and if this call has created the lock file. */
const TRIES_MAX = 5
/** Two processes that start together block each other for a moment. Without a wait, both could fail. */
const BUSY_TIMEOUT_MS = 200

/**
 * Makes this process the only collector of a file. The lock is SQLite's lock on the empty file `PATH-lock`.
 * The operating system releases it when the process ends, so a killed process blocks nobody.
 * @returns the function that releases the lock
 * @throws DbClusterError `CONFLICT` if another process has the lock
 */
export const lockFile = (path: string): (() => void) => {
  const lockPath = `${path}-lock`
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const before = inodeOf(lockPath)
    const lock = new DatabaseSync(lockPath, { timeout: BUSY_TIMEOUT_MS })
    try {
      lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
    } catch (error) {
      lock.close()
      if (isBusy(error)) break
      throw error
    }
    if (before !== undefined && before === inodeOf(lockPath)) {
      return () => {
        // If the user has deleted the lock file, another process may have made a new one.
        if (inodeOf(lockPath) === before) rmSync(lockPath, { force: true })
        lock.close()
      }
    }
    lock.close()
  }
  throw new DbClusterError('CONFLICT', `another \`dbcluster db collect\` is writing to ${path}`, {
    hint: 'wait until it has ended, or stop it. Other programs can read the file meanwhile',
  })
}

/** Identifies the file that has this path now. Undefined if there is none. */
export const inodeOf = (path: string): bigint | undefined =>
  statSync(path, { bigint: true, throwIfNoEntry: false })?.ino

/** Whether SQLite failed because another connection has a lock. */
export const isBusy = (error: unknown): boolean =>
  (error as { readonly sqliteCodeName?: string }).sqliteCodeName?.startsWith('SQLITE_BUSY') === true
