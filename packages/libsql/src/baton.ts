import { DbClusterError, type ErrorBody, errorTraits } from '@dbcluster/protocol'

/** What a stream keeps between two HTTP requests. */
export interface StreamState {
  /** Name of the transaction that is open. */
  readonly transaction?: string | undefined
  /** The server has ended the transaction, and the next statement fails with this error. */
  readonly ended?: Pick<ErrorBody, 'code' | 'message' | 'hint'> | undefined
  /** With `ended`: SQLite itself has rolled the transaction back. */
  readonly bySqlite?: boolean | undefined
  /** Whether the transaction must not write. @default false */
  readonly readOnly?: boolean | undefined
  /** The savepoints of the transaction, if the first of them began it. */
  readonly savepoints?: readonly string[] | undefined
  /** Texts that were stored, by their numbers. */
  readonly stored?: readonly (readonly [number, string])[]
  /** Whether they count. @default true */
  readonly foreignKeys?: boolean
  /** Whether the leader knows that they are off, and no write has used that yet. @default false */
  readonly isReported?: boolean
  /** `last_insert_rowid()` in decimal digits, and `changes()`. Absent before the first write. */
  readonly past?: readonly [string, number] | undefined
}

/**
 * Writes the state of a stream as a text that its client sends back. So the next request may go to any node or gateway. A client could
 * write one itself: the texts are its own, and the name of a transaction is a secret that the nodes check.
 */
export const writeBaton = (state: StreamState): string =>
  Buffer.from(JSON.stringify({ stored: [], ...state })).toString('base64url')

/** @throws DbClusterError `INVALID_REQUEST` for a text that is no baton */
export const readBaton = (baton: string | null | undefined): StreamState => {
  if (baton === undefined || baton === null) return {}
  try {
    const given = JSON.parse(Buffer.from(baton, 'base64url').toString()) as StreamState
    const { transaction, ended, readOnly, savepoints, stored, foreignKeys, past } = given
    const isState =
      (transaction === undefined || typeof transaction === 'string') &&
      (ended === undefined || (typeof ended.message === 'string' && errorTraits(ended.code).status === 400)) &&
      typeof (ended?.hint ?? '') === 'string' &&
      (savepoints === undefined || savepoints.every((name) => typeof name === 'string')) &&
      (past === undefined || (/^-?\d{1,19}$/.test(past[0]) && Number.isSafeInteger(past[1]))) &&
      stored?.every(([id, sql]) => Number.isInteger(id) && typeof sql === 'string') === true
    const switches = { readOnly: readOnly === true, foreignKeys: foreignKeys !== false }
    if (isState)
      return {
        transaction,
        ended,
        savepoints,
        stored,
        past,
        ...switches,
        ...(given.isReported === true && { isReported: true }),
        ...(given.bySqlite === true && { bySqlite: true }),
      }
  } catch {}
  throw new DbClusterError('INVALID_REQUEST', 'the baton is not one that was given here', {
    hint: 'send the baton of the last response, or null for a new stream',
  })
}
