import { type DbClusterError, errorTraits } from '@dbcluster/protocol'

/** An error as libSQL clients read it, in results and as the body of an HTTP error. */
export interface WireError {
  readonly message: string
  readonly code: string
  readonly extended_code?: string
  /** What to do, if the message does not say it. This field is not part of the protocol. */
  readonly hint?: string
}

/** Names that libSQL clients know, for ours. */
const CODES: Readonly<Record<string, string>> = {
  SQL_ERROR: 'SQLITE_ERROR',
  SQL_MULTIPLE_STATEMENTS: 'SQL_MANY_STATEMENTS',
  INVALID_VALUE: 'SQL_INPUT_ERROR',
  SQL_FORBIDDEN: 'BLOCKED',
  NONDETERMINISTIC_SQL: 'BLOCKED',
  FORBIDDEN: 'BLOCKED',
  DATABASE_FULL: 'SQLITE_FULL',
  DATABASE_READ_ONLY: 'SQLITE_READONLY',
  TRANSACTION_NOT_FOUND: 'STREAM_EXPIRED',
}

const SYNTAX = /syntax error|unrecognized token|incomplete input|^there is no statement/

/** SQLite's own messages that have a hint here. Applications compare them, or take names from their end. */
const SQLITE_MESSAGE =
  /^(?:no such (?:table|column)|table .* already exists|default value of column|FOREIGN KEY constraint failed$)|(?:syntax error|incomplete input)$/

/** An error of ours for a libSQL client. Clients show only the message, so the hint is added to it unless it is SQLite's own. */
export const writeError = ({ code, message, hint }: DbClusterError): WireError => {
  // What went wrong inside is for the log.
  if (code === 'INTERNAL') return { message: 'the request failed inside dbcluster: its logs have the cause', code }
  const codes = codesOf(code, message)
  if (hint === undefined) return { message, ...codes }
  return SQLITE_MESSAGE.test(message) ? { message, ...codes, hint } : { message: `${message}: ${hint}`, ...codes }
}

const codesOf = (code: string, message: string): Pick<WireError, 'code' | 'extended_code'> => {
  const [base] = /^SQLITE_[A-Z]+/.exec(code) ?? []
  if (base !== undefined) return base === code ? { code } : { code: base, extended_code: code }
  return { code: code === 'SQL_ERROR' && SYNTAX.test(message) ? 'SQL_PARSE_ERROR' : (CODES[code] ?? code) }
}

/**
 * Whether an error is about the request and not about a statement in it. Those are told by the HTTP status: clients end the
 * stream, and many try again later.
 */
export const isAboutRequest = ({ code }: DbClusterError): boolean => {
  const { status } = errorTraits(code)
  return status === 401 || status === 404 || status === 429 || status === 499 || status === 500
}
