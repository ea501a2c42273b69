import { randomBytes } from 'node:crypto'
import { mkdir, rename, rm, stat } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { syncPath } from '@dbcluster/base'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { ClassicLevel } from 'classic-level'
import type { KeyValueStore } from './key-value-store.js'
import { initializeLevel, type Level, LevelStore, reasonOf } from './level-store.js'

/** Where LevelDB lives inside a store's directory; there as soon as the store is complete, and not before. */
const LEVEL = 'level'
/** Where a new one is built. */
const BUILDING = 'level.new'
/** Where one is that was given up. */
const ASIDE = 'level.old'

const levelAt = (path: string, createIfMissing: boolean): Level =>
  new ClassicLevel(path, { createIfMissing, keyEncoding: 'utf8', valueEncoding: 'view' })

/**
 * Opens the store of a directory, and makes one with a new incarnation where there has never been any. A store that
 * was there and cannot be read in full is an error, never an empty store.
 * @throws DbClusterError `STORE_CORRUPT` naming the directory; `STORE_WRITE_FAILED` when its disk is full, which opening
 * writes to; `DATA_DIR_LOCKED` when another process has it open; `VERSION_TOO_OLD` when a newer release wrote it
 */
export const openStore = async (directory: string): Promise<KeyValueStore> => {
  const path = join(resolve(directory), LEVEL)
  await mkdir(directory, { recursive: true, mode: 0o700 })
  if (!(await exists(path))) await buildStore(resolve(directory))
  const level = levelAt(path, false)
  try {
    await level.open()
    return await LevelStore.read(level)
  } catch (error) {
    await level.close()
    throw describeFailure(path, error)
  }
}

/** Builds under a temporary name, then renames: a crash half-way leaves no store, instead of one without an incarnation. */
const buildStore = async (directory: string): Promise<void> => {
  const building = join(directory, BUILDING)
  await rm(building, { recursive: true, force: true })
  const level = levelAt(building, true)
  await level.open()
  await initializeLevel(level, randomBytes(8).toString('hex'))
  await level.close()
  await rename(building, join(directory, LEVEL))
  await syncPath(directory)
  await syncPath(dirname(directory))
}

/** Moves the store of a directory out of the way: the next open creates a new store. Only the last such store is kept. */
export const setStoreAside = async (directory: string): Promise<void> => {
  const aside = join(resolve(directory), ASIDE)
  await rm(aside, { recursive: true, force: true })
  await rename(join(resolve(directory), LEVEL), aside)
  await syncPath(resolve(directory))
}

/** Whether a store was set aside in this directory. Its node has been a member of a network, so it must not found another one. */
export const hasStoreAside = (directory: string): Promise<boolean> => exists(join(resolve(directory), ASIDE))

const exists = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return false
      throw describeFailure(path, error)
    },
  )

const describeFailure = (path: string, error: unknown): DbClusterError => {
  const locked = error instanceof Error && (error.cause as { code?: unknown } | undefined)?.code === 'LEVEL_LOCKED'
  if (locked) {
    return new DbClusterError('DATA_DIR_LOCKED', `the metadata store ${path} is open in another process`, {
      hint: 'stop the other node that uses this data directory, or give this one its own',
      cause: error,
    })
  }
  if (isDbClusterError(error) && error.code === 'VERSION_TOO_OLD') {
    return new DbClusterError(error.code, `a newer release wrote the metadata store ${path}: ${error.message}`, {
      hint: 'no data is lost: start the release that ran here last, or a newer one (docs/upgrading.md)',
      details: { directory: path },
    })
  }
  if (/no space left|ENOSPC/i.test(reasonOf(error))) {
    return new DbClusterError(
      'STORE_WRITE_FAILED',
      `the disk of the metadata store ${path} is full: ${reasonOf(error)}`,
      {
        hint: 'no data is lost: make room on that disk, and start the node again',
        details: { directory: path },
        cause: error,
      },
    )
  }
  return new DbClusterError('STORE_CORRUPT', `the metadata store ${path} cannot be read: ${reasonOf(error)}`, {
    hint:
      `check the disk and the directory's permissions first; if the store is lost, move ${path} aside as ${ASIDE} and ` +
      'start again: the node is admitted to the network again and copies its metadata from the other nodes',
    details: { directory: path },
    cause: error,
  })
}
