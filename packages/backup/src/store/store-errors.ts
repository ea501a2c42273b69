import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'

/** How long one call to a store may take. The calls are small, so a store that needs longer does not work. */
export const ANSWER_MS = 60_000

/** What a store did when it failed. */
interface StoreFailure {
  /** What was tried: `write KEY`. */
  readonly tried: string
  readonly place: string
  readonly cause: unknown
}

/** A store that refused, or did not answer. What is an error of ours already stays as it is. */
export const storeFailed = ({ tried, place, cause }: StoreFailure): DbClusterError => {
  if (isDbClusterError(cause)) return cause
  return new DbClusterError('BACKUP_STORE_FAILED', `the backup store ${place} failed to ${tried}: ${reasonOf(cause)}`, {
    hint: 'check that this node reaches the store and may write to it, and that it has room',
    details: { place },
    cause,
  })
}

export const entryNotFound = (key: string, place: string): DbClusterError =>
  new DbClusterError('BACKUP_NOT_FOUND', `the backup store ${place} has no ${key}`, {
    hint: '`dbcluster backup list` shows what there is',
  })

/** Undefined if an entry of the store is damaged or missing. @throws every other error */
export const unlessDamaged = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: unknown) => {
    if (isDbClusterError(error) && (error.code === 'BACKUP_DAMAGED' || error.code === 'BACKUP_NOT_FOUND'))
      return undefined
    throw error
  })

/** The innermost reason: `fetch` hides it behind "fetch failed". */
const reasonOf = (thrown: unknown): string => {
  const { name, message, cause } = thrown as Partial<Error>
  if (name === 'TimeoutError') return `no answer within ${ANSWER_MS / 1_000} s`
  return cause === undefined ? (message ?? String(thrown)) : reasonOf(cause)
}

/** The error of a node that has no folder in the store yet. */
export const notAMember = (): DbClusterError =>
  new DbClusterError('NOT_ADMITTED', 'this node is not a member of a network yet, so it has no backups', {
    hint: '`dbcluster node list` says what it waits for',
  })
