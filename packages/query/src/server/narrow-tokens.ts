import {
  type ClientResponse,
  DbClusterError,
  type ErrorBody,
  errorTraits,
  OPERATIONS,
  type Operation,
  type Principal,
} from '@dbcluster/protocol'

/** The error for an operation that is closed to narrow tokens. `plannerWithin` checks the statements of the others. */
export const narrowRefusal = (operation: Operation, hops = 0): DbClusterError | undefined => {
  if (OPERATIONS[operation.op].narrow !== true) return forbidden(`use the operation ${operation.op}`)
  if ('foreignKeys' in operation && operation.foreignKeys === false) return forbidden('switch foreign keys off')
  // The run of a live query is forwarded with `since`, but its client gets no position.
  if (hops === 0 && operation.op === 'query' && operation.since !== undefined)
    return forbidden('read the position of its database')
  return undefined
}

const forbidden = (what: string): DbClusterError =>
  new DbClusterError('FORBIDDEN', `this token may not ${what}`, {
    hint: 'it only reads and writes rows',
    details: { rows_only: true },
  })

/** The results of batches and transactions have errors too. */
interface WithErrors {
  readonly failure?: ErrorBody
  readonly results?: readonly { readonly error?: ErrorBody }[]
}

/** The response for a narrow token. Its errors keep their codes, but name no node, no internal database and no command. */
export const withPlainErrors = (response: ClientResponse, principal: Principal): ClientResponse => {
  if (!response.ok) return { ...response, error: plainError(response.error, principal) }
  const result = response.result as WithErrors
  if (result.results === undefined) return response
  const results = result.results.map((one) => (one.error ? { error: plainError(one.error, principal) } : one))
  const failure = result.failure && { failure: plainError(result.failure, principal) }
  return { ...response, result: { ...result, results, ...failure } }
}

/** The errors that describe the caller's own request. Any other text may describe the network, so it is replaced. */
const ABOUT_REQUEST =
  /^(?:SQL|INVALID_|NONDETERMINISTIC_SQL|UNAUTHENTICATED|FORBIDDEN|ASSERTION_FAILED|CONFLICT|ALREADY_APPLIED)|_(?:TOO_LARGE|LIMITED)$/

const MESSAGES: Readonly<Record<string, string>> = {
  CANCELLED: 'the request was cancelled',
  DATABASE_FULL: 'the database is full',
  DATABASE_NOT_FOUND: 'the database does not exist',
  DATABASE_READ_ONLY: 'the database is read-only',
  OUTCOME_UNKNOWN: 'the write may have been applied: read the data before you repeat it',
  TIMEOUT: 'the request has reached its time limit',
  TRANSACTION_NOT_FOUND: 'this token has no open transaction of this name',
}

/** The details that clients act on. */
const DETAILS: ReadonlySet<string> = new Set(
  'applied asleep fate idempotency_key need offset outcome reason results retry_after rows_only scope'.split(' '),
)

const plainError = ({ message, hint, details, ...rest }: ErrorBody, { app, databases }: Principal): ErrorBody => {
  const { code } = rest
  const kept = Object.entries(details ?? {}).filter(
    ([name]) => DETAILS.has(name) && (name !== 'reason' || code === 'UNAUTHENTICATED'),
  )
  const plain = { ...rest, ...(kept.length > 0 && { details: Object.fromEntries(kept) }) }
  // In an error of SQLite, the same word is the name of a table.
  const isPlain = (text: string): boolean => code.startsWith('SQL') || !text.includes(`${app}_${databases?.[0]}`)
  if (ABOUT_REQUEST.test(code) && isPlain(message))
    return { ...plain, message, ...(hint && isPlain(hint) && !hint.includes('dbcluster ') && { hint }) }
  const general = errorTraits(code).retryable ? 'the database cannot answer now: try again' : 'the request has failed'
  return { ...plain, message: MESSAGES[code] ?? general }
}
