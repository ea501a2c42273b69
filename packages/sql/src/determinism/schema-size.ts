import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { hasPhrase } from '../find-code.js'
import type { StatementPlan } from '../plan.js'
import type { KnownSchema } from './known-schema.js'

/*
 * Each write needs the whole schema, in the node and in each connection of SQLite. So a schema has a limit. Only a definition that makes
 * it larger is refused: an imported or older database that is beyond the limit works, and can shrink.
 */

/** The node's own tables do not count. */
const OWN_PREFIX = '_dbcluster'
const MARKER = 'dbcluster schema is too large'
const GUARD = `SELECT json_extract('{}',CASE WHEN count(sql)<=${LIMITS.schemaObjects} AND total(length(sql))<=${LIMITS.schemaChars} THEN '$' ELSE '${MARKER}' END)FROM sqlite_schema WHERE name NOT GLOB '${OWN_PREFIX}*'`

/** A virtual table repeats its name and columns in a few tables of its own. For a short definition, that does not matter. */
const SHORT_CHARS = 1_000

/**
 * Checks what a definition does to the size of a schema.
 * @returns a query that must follow the definition, if only SQLite knows the texts that it stores
 * @throws DbClusterError `SQL_TOO_LARGE`
 */
export const checkSchemaSize = (plan: StatementPlan, before: KnownSchema, after: KnownSchema): string | undefined => {
  const { verb, sql, explain } = plan
  if (explain || verb.startsWith('DROP')) return undefined
  if (verb === 'ALTER TABLE') {
    const [{ chars }, { chars: charsBefore }] = [sizeOf(after), sizeOf(before)]
    // The known text of a long table does not follow ADD COLUMN.
    const expected = chars === charsBefore && hasPhrase(sql, 'ADD') ? chars + sql.length : chars
    if (expected > charsBefore) checkSchemaChars(expected)
    return undefined
  }
  if ((after.definitions?.length ?? 0) <= (before.definitions?.length ?? 0)) return undefined
  const { count, chars } = sizeOf(after)
  if (count > LIMITS.schemaObjects) throw tooLarge(`${count} objects`)
  checkSchemaChars(chars)
  const isInexact = verb === 'CREATE TABLE' ? copiesColumns(sql) : verb.includes('VIRTUAL') && sql.length > SHORT_CHARS
  return isInexact ? GUARD : undefined
}

/** @throws DbClusterError `SQL_TOO_LARGE` if a schema may not have so many characters */
export const checkSchemaChars = (chars: number): void => {
  if (chars > LIMITS.schemaChars) throw tooLarge(`${chars} characters`)
}

/** Explains a failure of the query from {@link checkSchemaSize}. @returns undefined for other errors */
export const explainSchemaSize = ({ message, statementIndex }: DbClusterError): DbClusterError | undefined =>
  message.includes(MARKER) ? tooLarge('too many objects or characters', statementIndex) : undefined

const copiesColumns = (sql: string): boolean => hasPhrase(sql, 'SELECT') || hasPhrase(sql, 'VALUES')

const sizeOf = ({ definitions = [] }: KnownSchema): { readonly count: number; readonly chars: number } => {
  let [count, chars] = [0, 0]
  for (const { name, sql } of definitions) {
    if (name.startsWith(OWN_PREFIX)) continue
    count += 1
    chars += sql.length
  }
  return { count, chars }
}

const tooLarge = (size: string, statementIndex?: number): DbClusterError =>
  new DbClusterError(
    'SQL_TOO_LARGE',
    `the schema would have ${size}, and the limit is ${LIMITS.schemaObjects} objects with ${LIMITS.schemaChars} characters`,
    { hint: 'drop tables, indexes, views or triggers, or divide them among several databases', statementIndex },
  )
