import type { StatementOutcome } from '../results.js'

/** How SQLite's errors begin when a statement names what the schema does not have. */
const OTHER_SCHEMA = /^(?:no such (?:table|column): |table .+ has no column named |\d+ values for \d+ columns$)/

/** Whether SQLite refused a statement because it was written for another schema. It changed nothing then. */
export const isForOtherSchema = (outcome: StatementOutcome): boolean =>
  'error' in outcome && OTHER_SCHEMA.test(outcome.error.message)
