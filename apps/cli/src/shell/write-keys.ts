import type { StatementOutcome } from '@dbcluster/client'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { significantTokens } from '@dbcluster/sql'
import type { Screen } from '../terminal/screen.js'

/** The response to a write, with one result for each statement. */
interface Written {
  readonly results: readonly Pick<StatementOutcome, 'columns' | 'values' | 'rowsAffected'>[]
  readonly replayed?: boolean | undefined
}

type Write = (idempotencyKey: string | boolean) => Promise<Written>

/** The details of `ALREADY_APPLIED`. */
interface AppliedDetails {
  readonly idempotency_key: string
  readonly results: readonly { readonly rows_affected: number }[]
}

/** Gives the writes of a shell their idempotency keys. */
export class WriteKeys {
  readonly #key: string | boolean
  readonly #notes: Screen
  #count = 0
  #hasLostRows = false

  /** @param key the user's key for the whole script; `true` makes a key for each write that can take one */
  constructor(key: string | boolean, notes: Screen) {
    this.#key = key
    this.#notes = notes
  }

  /** Whether a repeat found its write applied, and could not show the rows that it had returned. */
  get hasLostRows(): boolean {
    return this.#hasLostRows
  }

  /**
   * Sends `statements` with their key. The user's key gets the number of the write, so a second run of the script has the same keys.
   * @returns what each statement did; only the counts if the write was applied before
   */
  async send(statements: readonly string[], write: Write): Promise<Written['results']> {
    try {
      return (await this.#sendWithKey(statements, write)).results
    } catch (error) {
      // The script goes on. Otherwise no later run could reach the statements behind this one.
      if (!isDbClusterError(error) || error.code !== 'ALREADY_APPLIED') throw error
      this.#hasLostRows = true
      const { idempotency_key: key, results } = error.details as unknown as AppliedDetails
      this.#notes.write(`${appliedBefore(key)} Its rows are missing from the output.\n`)
      return results.map(({ rows_affected }) => ({ rowsAffected: rows_affected }))
    }
  }

  async #sendWithKey(statements: readonly string[], write: Write): Promise<Written> {
    if (this.#key === false || statements.some((sql) => /^VACUUM\b/.test(wordsOf(sql)))) return await write(false)
    if (this.#key === true) {
      // A keyed write is a transaction, in which OR FAIL would keep no rows.
      if (statements.some((sql) => /\bOR FAIL\b/.test(wordsOf(sql)))) return await write(false)
      // The database may have no room for the key. Nothing was applied then.
      return await write(true).catch((error: unknown) =>
        isDbClusterError(error) && error.code === 'DATABASE_FULL' ? write(false) : Promise.reject(error),
      )
    }
    const key = `${this.#key}#${++this.#count}`
    const result = await write(key)
    if (result.replayed === true) this.#notes.write(`${appliedBefore(key)}\n`)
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

const appliedBefore = (key: string): string =>
  `The write with the key ${key} was applied before, and did not run again.`

const wordsOf = (sql: string): string =>
  significantTokens(sql)
    .map(({ start, end }) => (/^\w/.test(sql.charAt(start)) ? sql.slice(start, end).toUpperCase() : '?'))
    .join(' ')
