import type { StatementOutcome } from '../results.js'

/** How SQLite's errors begin when a statement names what the schema does not have. */
const OTHER_SCHEMA = /^(?:no such (?:table|column): |table .+ has no column named |\d+ values for \d+ columns$)/
/** The same for a text that SQLite cannot parse, or that is too large for it. */
const BAD_TEXT = /^(?:near ".*": syntax error$|incomplete input$|parser stack overflow$|Expression tree is too large )/s

/** Whether SQLite refused a statement because it was written for another schema. It changed nothing then. */
export const isForOtherSchema = (outcome: StatementOutcome): boolean =>
  'error' in outcome && OTHER_SCHEMA.test(outcome.error.message)

/**
 * Whether SQLite refused a statement before it ran. Outside of a transaction, only such a write may be sent again: one that fails
 * while it runs can keep its changes, as `RAISE(FAIL)` in a trigger does.
 */
export const didNotCompile = (outcome: StatementOutcome): boolean =>
  isForOtherSchema(outcome) || ('error' in outcome && BAD_TEXT.test(outcome.error.message))
