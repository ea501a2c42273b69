import { statSync } from 'node:fs'
import { LruMap } from '@dbcluster/base'
import { readOnce } from './connection.js'
import { isDamage } from './read-failure.js'
import type { DatabaseFile } from './types.js'

/** The check of a larger file would block this process for too long. */
const CHECKED_MAX_BYTES = 16 * 1024 * 1024
const FILES_REMEMBERED = 100
const LIMITS = { rowsMax: 1, bytesMax: 256 * 1024 } as const

/** Unlike `quick_check`, this evaluates no expression of the schema. With the argument, no table or view of that name can take its place. */
const DAMAGED_PAGES = "SELECT count(*) FROM dbstat('main') WHERE pagetype = 'corrupted'"

/** Checks the pages of small files that are copied as bytes, once after each change. A template is copied very often. */
export class PageChecks {
  /** The version of each file that has passed. */
  readonly #sound = new LruMap<string>(FILES_REMEMBERED)

  /** Whether a table or an index has a malformed page. False if the file is large, or cannot be read at the moment. */
  isDamaged(file: DatabaseFile): boolean {
    try {
      const { ino, mtimeMs, size } = statSync(file.path)
      const version = `${ino} ${mtimeMs} ${file.frames ?? 0}`
      if (size > CHECKED_MAX_BYTES || this.#sound.get(file.path) === version) return false
      if (readOnce(file, { sql: DAMAGED_PAGES, params: [] }, LIMITS).rows !== '[[0]]') return true
      this.#sound.set(file.path, version)
      return false
    } catch (error) {
      return isDamage(error)
    }
  }
}
