import type { DbClusterError } from '../errors.js'

/**
 * Whether an error only refuses a statement: nothing of it was applied, and the transaction that it was sent to stays open, as in
 * SQLite. After any other error a client must treat its transaction as ended.
 */
export const isStatementRefusal = ({ code, status, details }: DbClusterError): boolean =>
  (status === 400 || status === 403 || status === 413) && !code.startsWith('SQLITE_BUSY') && details?.applied !== true
