/** The texts in which rqlited reports that a request or a start has failed. Those of single statements are in `statement-error.ts`. */
import type { ErrorCode } from '@dbcluster/protocol'

/** What a text means for the caller. */
export interface KnownFailure {
  readonly text: RegExp
  readonly code: ErrorCode
  readonly outcome: 'notApplied' | 'unknown'
  readonly hint: string
}

const RETRY = 'send it again'

/**
 * Texts of rqlite's store and http packages and of hashicorp/raft, in the body of an error status or as `error` within
 * status 200. First match counts; what isn't here is unknown. Failures on another node come first, since they quote the
 * other node's text.
 */
const FAILURES: readonly KnownFailure[] = [
  { text: /remote node/, code: 'OUTCOME_UNKNOWN', outcome: 'unknown', hint: '' },
  { text: /leadership lost while committing/, code: 'OUTCOME_UNKNOWN', outcome: 'unknown', hint: '' },
  { text: /raft is already shutdown/, code: 'OUTCOME_UNKNOWN', outcome: 'unknown', hint: '' },
  { text: /^leader not found/, code: 'NO_LEADER', outcome: 'notApplied', hint: `${RETRY} when a leader is elected` },
  { text: /^(?:node is )?not (?:the )?leader/, code: 'NOT_LEADER', outcome: 'notApplied', hint: 'ask the leader' },
  { text: /leadership transfer in progress/, code: 'NO_LEADER', outcome: 'notApplied', hint: RETRY },
  { text: /timed out enqueuing operation/, code: 'OVERLOADED', outcome: 'notApplied', hint: `${RETRY} later` },
  { text: /^store not (?:open|ready)/, code: 'DATABASE_UNAVAILABLE', outcome: 'notApplied', hint: RETRY },
  { text: /^load in progress/, code: 'DATABASE_UNAVAILABLE', outcome: 'notApplied', hint: RETRY },
  {
    // A deferred constraint is checked when the transaction ends.
    text: /^FOREIGN KEY constraint failed/,
    code: 'SQLITE_CONSTRAINT_FOREIGNKEY',
    outcome: 'notApplied',
    hint: 'each row must refer to a row that exists when the transaction ends',
  },
  { text: /^SQL rewrite:/, code: 'SQL_ERROR', outcome: 'notApplied', hint: 'correct the statement' },
]

/** The meaning of the text of a failed request; undefined if the text is not known. */
export const knownFailure = (text: string): KnownFailure | undefined => FAILURES.find((one) => one.text.test(text))

/** Whether a request failed because a result was infinite, which Go does not write as JSON. */
export const isInfiniteResult = (text: string): boolean => /unsupported value: [+-]Inf/.test(text)

/** Whether a snapshot failed only because nothing is new. Versions that do not answer 204 say so with status 500. */
export const isNothingToSnapshot = (text: string): boolean =>
  /nothing new to snapshot|no WAL data available for snapshot/.test(text)

/**
 * Whether rqlite has refused an incremental snapshot because its WAL ends without a commit. A large write that fails leaves such pages,
 * and a replay of the log leaves them again. Only a full snapshot empties the WAL.
 */
export const needsWholeSnapshot = (error: unknown): boolean => /open transaction at end of WAL file/.test(String(error))

/** Whether rqlited's log says that another program has one of its ports. */
export const logSaysPortsTaken = (log: string): boolean => log.includes('address already in use')

/** The log has a backslash before each quote. */
const FILE_REFUSAL = /open SQLite file failed: (?:disable autocheckpointing: )?((?:[^"\\]|\\.)+)/

/** Why SQLite refused the file, from rqlited's log; undefined if the log does not say that it did. */
export const fileRefusalIn = (log: string): string | undefined => FILE_REFUSAL.exec(log)?.[1]?.replaceAll('\\"', '"')
