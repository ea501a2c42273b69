import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { significantTokens } from '@dbcluster/sql'
import type { Screen } from './results.js'

/** Refusals that a key may cause: the network is not upgraded yet, or the database has no room for the key. Nothing was applied. */
const KEY_REFUSALS: ReadonlySet<string> = new Set(['UPGRADE_REQUIRED', 'INVALID_REQUEST', 'DATABASE_FULL'])

/** Gives the writes of a shell their idempotency keys. */
export class WriteKeys {
  readonly #key: string | boolean
  readonly #notes: Screen
  #count = 0

  /** @param key the user's key for the whole script; `true` makes a key for each write that can take one */
  constructor(key: string | boolean, notes: Screen) {
    this.#key = key
    this.#notes = notes
  }

  /** Sends `statements` with their key. The user's key gets the number of the write, so a second run of the script has the same keys. */
  async send<T extends { readonly replayed?: boolean | undefined }>(
    statements: readonly string[],
    write: (idempotencyKey: string | boolean) => Promise<T>,
  ): Promise<T> {
    if (this.#key === false || statements.some((sql) => /^VACUUM\b/.test(wordsOf(sql)))) return await write(false)
    if (this.#key === true) {
      // A keyed write is a transaction, in which OR FAIL would keep no rows.
      if (statements.some((sql) => /\bOR FAIL\b/.test(wordsOf(sql)))) return await write(false)
      return await write(true).catch((error: unknown) =>
        isDbClusterError(error) && KEY_REFUSALS.has(error.code) ? write(false) : Promise.reject(error),
      )
    }
    const key = `${this.#key}#${++this.#count}`
    const result = await write(key)
    if (result.replayed === true)
      this.#notes.write(`The write with the key ${key} was applied before, and did not run again.\n`)
    return result
  }

  /** A user must not rely on a key that has no effect. @throws DbClusterError `INVALID_REQUEST` if the user has given one */
  refuse(what: string): void {
    if (typeof this.#key !== 'string') return
    throw new DbClusterError('INVALID_REQUEST', `${what} takes no --idempotency-key`, {
      hint: 'use the key only for statements in arguments, a pipe or a file',
    })
  }
}

const wordsOf = (sql: string): string =>
  significantTokens(sql)
    .map(({ start, end }) => (/^\w/.test(sql.charAt(start)) ? sql.slice(start, end).toUpperCase() : '?'))
    .join(' ')
