import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'

const REPEAT = { erasure: 'erase it again', purge: 'purge it again when all nodes are up' } as const

/** The error of an erasure or a purge that failed midway. Some of the data may already be deleted, and a purge may have replaced its database. */
export const unfinished = (what: keyof typeof REPEAT, database: string, cause: unknown): DbClusterError => {
  const { code, message, hint, details } = toDbClusterError(cause)
  const why = code === 'INTERNAL' ? 'it failed inside the node' : message
  return new DbClusterError('OUTCOME_UNKNOWN', `the ${what} of ${database} has begun, and may be incomplete: ${why}`, {
    hint: `${REPEAT[what]}${code === 'BACKUP_STORE_FAILED' && hint ? `. Before that: ${hint}` : ''}`,
    details: { ...details, cause: code },
    cause,
  })
}
