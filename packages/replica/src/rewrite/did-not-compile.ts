import type { StatementOutcome } from '../results.js'

/** Matches SQLite's errors for a statement whose tables or columns do not fit the schema. */
const OTHER_SCHEMA = /^(?:no such (?:table|column): |table .+ has no column named |\d+ values for \d+ columns$)/

/** Whether SQLite refused a statement because it does not fit the current schema. Such a statement has changed nothing. */
export const isForOtherSchema = (outcome: StatementOutcome): boolean =>
  'error' in outcome && OTHER_SCHEMA.test(outcome.error.message)
