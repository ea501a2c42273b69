import { DbClusterError } from '@dbcluster/protocol'
import type { SchemaRow } from '../determinism/schema-row.js'
import { sameName } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { parse } from '../syntax/parse.js'
import { withoutRewrites } from '../syntax/stored-form.js'
import { columnsOf } from '../syntax/table-definition.js'
import { wrongVectorIn } from '../vectors/vector-index.js'
import { OLDEST_ENGINE, unsupported } from './engine.js'
import { missingFunction } from './missing-functions.js'
import { wrongTypeIn } from './strict-types.js'

const FAILURE = 'dbcluster unsupported: '
const PLANTED = new RegExp(`${FAILURE}([^']+)'`)

/** An expression that fails when it is evaluated, for what only a value at run time shows. */
export const failure = (what: string): string => `json_extract('{}','${FAILURE}${what}')`

/**
 * Some forms of ADD COLUMN check all rows. SQLite 3.45 then takes the REAL default of a row that is older than its column for NULL.
 * Only a generated column can really be NULL in that check.
 */
const isFalseNull = (message: string, { verb, sql }: StatementPlan): boolean =>
  message === 'NOT NULL constraint failed' &&
  verb === 'ALTER TABLE' &&
  !columnsOf(parse(sql)).some(({ generated, notNull }) => generated && notNull)

/** Whether a statement can meet that fault. @param definitions those of the database */
export const mayFindFalseNull = (
  { verb, sql, target = '' }: StatementPlan,
  definitions: readonly SchemaRow[],
): boolean => {
  if (verb !== 'ALTER TABLE') return false
  const texts = `${sql} ${definitions.find(({ name }) => sameName(name, target))?.sql}`
  return [/\b(?:check|as|strict)\b/i, /\bdefault\s*\(?[-+\d]*[.e]/i, /\bnull\b/i].every((needed) => needed.test(texts))
}

const FALSE_NULL = unsupported(
  'this ADD COLUMN in a table whose older rows get the REAL default of a NOT NULL column',
  'if that column was added earlier, store its default first: UPDATE t SET x = x. If it is the new column, make a new table, copy the rows, drop the old table, and rename the new one',
  '3.46',
)

/**
 * Explains an error of SQLite that a rewrite, a missing function or a known bug has caused. Other errors stay as they are.
 * @param plan the statement that failed
 */
export const explainDialect = (cause: DbClusterError, plan?: StatementPlan): DbClusterError => {
  const { code, message, hint, details, statementIndex } = cause
  const refused = (words: { message: string; hint: string }): DbClusterError =>
    new DbClusterError('SQL_FORBIDDEN', words.message, { hint: words.hint, cause, statementIndex })
  if (plan !== undefined && isFalseNull(message, plan)) return refused(FALSE_NULL)
  const wrongType = wrongTypeIn(message)
  if (wrongType !== undefined)
    return new DbClusterError('SQLITE_CONSTRAINT_DATATYPE', wrongType, { cause, statementIndex })
  const wrongVector = wrongVectorIn(message)
  if (wrongVector !== undefined)
    return new DbClusterError('SQL_ERROR', wrongVector.message, { hint: wrongVector.hint, cause, statementIndex })
  const planted = PLANTED.exec(message)?.[1]
  if (planted !== undefined)
    return refused(unsupported(planted, 'read the value with a SELECT, and pass it as an argument'))
  const name = /\b(?:no such|unknown) function: (\w+)/.exec(message)?.[1]?.toLowerCase() ?? ''
  const missing = missingFunction(OLDEST_ENGINE, name)
  if (missing !== undefined) {
    const instead = `drop the view, trigger, index or column that calls it (${message}). In a statement, ${missing.instead}`
    return refused(unsupported(`${name}() in a stored definition`, instead, missing.since))
  }
  // SQLite quotes the stored text of a CHECK constraint.
  const written = code === 'SQLITE_CONSTRAINT_CHECK' ? withoutRewrites(message) : message
  return written === message ? cause : new DbClusterError(code, written, { hint, details, cause, statementIndex })
}
