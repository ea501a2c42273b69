import { moduleOption } from '../definition.js'
import type { StatementPlan } from '../plan.js'
import { child } from '../syntax/node.js'
import { alterationOf } from '../syntax/table-definition.js'
import { rewriteWholeDefaults } from './numbers.js'
import type { Statement } from './statement.js'

/** Rewrites or refuses the forms of definitions that only a newer SQLite has. @throws DbClusterError `SQL_FORBIDDEN` */
export const rewriteSyntax = (statement: Statement, { verb }: StatementPlan): void => {
  const { tree } = statement
  const named = verb === 'REINDEX' ? child(tree.root, 'objectName') : undefined
  if (named?.children.length === 1 && tree.nameOf(named) === 'expressions' && statement.isBefore('3.53.0'))
    statement.replace(tree.root, ['REINDEX'])
  if (verb === 'ALTER TABLE' && statement.isBefore('3.53.0')) refuseConstraintChange(statement)
  if (/^(?:ALTER|CREATE) TABLE$/.test(verb) && statement.isBefore('3.46.0')) rewriteWholeDefaults(statement)
  if (verb === 'CREATE TRIGGER' && statement.isBefore('3.47.0')) refuseComputedMessage(statement)
  if (verb === 'CREATE VIRTUAL TABLE' && statement.isBefore('3.47.0')) refuseNewOptions(statement)
}

const refuseConstraintChange = (statement: Statement): void => {
  const { action, at } = alterationOf(statement.tree)
  if (action !== 'constraint') return
  const instead = 'make a new table with the constraints, copy the rows, drop the old table, and rename the new one'
  throw statement.refusal(at, 'ALTER TABLE that adds or drops a constraint', instead, '3.53')
}

const refuseComputedMessage = (statement: Statement): void => {
  const { tree } = statement
  for (const {
    from,
    children: [message],
  } of tree.all('raise')) {
    if (message === undefined || (message.end - message.from === 1 && /^['"]/.test(tree.text(message.from)))) continue
    const instead = "write the message as one string, as in RAISE(ABORT, 'too expensive')"
    throw statement.refusal(from, 'RAISE() with an expression as its message', instead, '3.47')
  }
}

const refuseNewOptions = (statement: Statement): void => {
  const { tree } = statement
  const at = moduleOption(tree, ['locale', 'contentless_unindexed'])
  if (at !== undefined) throw statement.refusal(at, `the FTS5 option ${tree.name(at)}`, 'leave the option out', '3.47')
}
