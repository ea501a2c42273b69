import { DbClusterError, type ErrorBody, errorTraits } from '@dbcluster/protocol'

/** What a stream keeps between two HTTP requests. */
export interface StreamState {
  /** Name of the transaction that is open. */
  readonly transaction?: string | undefined
  /** The server has ended the transaction, and the next statement fails with this error. */
  readonly ended?: Pick<ErrorBody, 'code' | 'message'> | undefined
  /** Texts that were stored, by their numbers. */
  readonly stored?: readonly (readonly [number, string])[]
  /** Whether they count. @default true */
  readonly foreignKeys?: boolean
}

/** Servers of earlier releases ignore `ended`. With this name they fail the stream's statements too, instead of committing them. */
const NO_SUCH_TRANSACTION = 'ended'

/**
 * Writes the state of a stream as a text that its client sends back. So the next request may go to any node or gateway. A client could
 * write one itself: the texts are its own, and the name of a transaction is a secret that the nodes check.
 * @param always also when there is nothing to keep
 */
export const writeBaton = (state: StreamState, always = false): string | null => {
  const { ended, stored = [], foreignKeys = true } = state
  const transaction = ended === undefined ? state.transaction : NO_SUCH_TRANSACTION
  if (!always && transaction === undefined && stored.length === 0 && foreignKeys) return null
  return Buffer.from(JSON.stringify({ transaction, ended, stored, foreignKeys })).toString('base64url')
}

/** @throws DbClusterError `INVALID_REQUEST` for a text that is no baton */
export const readBaton = (baton: string | null | undefined): StreamState => {
  if (baton === undefined || baton === null) return {}
  try {
    const text = Buffer.from(baton, 'base64url').toString()
    const { transaction, ended, stored, foreignKeys } = JSON.parse(text) as StreamState
    const isState =
      (transaction === undefined || typeof transaction === 'string') &&
      (ended === undefined || (typeof ended.message === 'string' && errorTraits(ended.code).status === 400)) &&
      stored?.every(([id, sql]) => Number.isInteger(id) && typeof sql === 'string') === true
    if (isState) return { transaction, ended, stored, foreignKeys: foreignKeys !== false }
  } catch {}
  throw new DbClusterError('INVALID_REQUEST', 'the baton is not one that was given here', {
    hint: 'send the baton of the last response, or null for a new stream',
  })
}
