import type { StatementPlan } from '../plan.js'
import { rewriteWholeDefaults } from './numbers.js'
import { alterActionAt } from './places.js'
import type { Statement } from './statement.js'

/** Rewrites or refuses the forms of definitions that only a newer SQLite has. @throws DbClusterError `SQL_FORBIDDEN` */
export const rewriteSyntax = (statement: Statement, { verb }: StatementPlan): void => {
  const { source } = statement
  if (
    verb === 'REINDEX' &&
    statement.isBefore('3.53.0') &&
    source.name(1) === 'expressions' &&
    source.tokens.length === 2
  ) {
    statement.replace({ from: 0, end: 2 }, ['REINDEX'])
  }
  if (verb === 'ALTER TABLE' && statement.isBefore('3.53.0')) refuseConstraintChange(statement)
  if (/^(?:ALTER|CREATE) TABLE$/.test(verb) && statement.isBefore('3.46.0')) rewriteWholeDefaults(statement)
  if (verb === 'CREATE TRIGGER' && statement.isBefore('3.47.0')) refuseComputedMessage(statement)
  if (verb === 'CREATE VIRTUAL TABLE' && statement.isBefore('3.47.0')) refuseNewOptions(statement)
}

const refuseConstraintChange = (statement: Statement): void => {
  const at = alterActionAt(statement.source)
  if (!['CONSTRAINT', 'CHECK'].includes(statement.source.keyword(at + 1))) return
  const instead = 'make a new table with the constraints, copy the rows, drop the old table, and rename the new one'
  throw statement.refusal(at, 'ALTER TABLE that adds or drops a constraint', instead, '3.53')
}

const refuseComputedMessage = (statement: Statement): void => {
  const { source } = statement
  for (let at = 0; at < source.tokens.length; at++) {
    if (source.type(at + 3) !== 'comma' || source.keyword(at) !== 'RAISE' || source.type(at + 1) !== 'lparen') continue
    const isText = source.type(at + 4) === 'string' || source.text(at + 4).startsWith('"')
    if (isText && source.close(at + 1) === at + 5) continue
    const instead = "write the message as one string, as in RAISE(ABORT, 'too expensive')"
    throw statement.refusal(at, 'RAISE() with an expression as its message', instead, '3.47')
  }
}

const refuseNewOptions = (statement: Statement): void => {
  const { source } = statement
  const isNew = (at: number): boolean =>
    /^(?:locale|contentless_unindexed)$/.test(source.name(at)) && source.text(at + 1) === '='
  const at = source.tokens.findIndex((_, one) => isNew(one))
  if (at >= 0) throw statement.refusal(at, `the FTS5 option ${source.name(at)}`, 'leave the option out', '3.47')
}
