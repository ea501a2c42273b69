import { LIMITS } from '@dbcluster/protocol/client'
import { bytesToHex } from '@noble/hashes/utils.js'
import { fileError } from './file-error.js'
import { migrationText } from './migration-text.js'
import { refuseTemplates } from './refuse-templates.js'
import { changeOf, type Definition, definitionOf, type TableChange } from './table-changes.js'
import type { MigrationSource } from './tool-order.js'
import { type FileStatement, upStatements } from './up-statements.js'

/** A migration as it is sent. */
export interface PreparedMigration {
  /** What databases record. */
  readonly name: string
  /** Its path, or its name if it was given without one. */
  readonly file: string
  /** Of its statements, without comments, white space and down sections. */
  readonly sha256: string
  /** What runs, each with the line in which it begins. */
  readonly statements: readonly { readonly sql: string; readonly line: number }[]
  /** False for a migration that drops a table or has `PRAGMA foreign_keys = OFF`. */
  readonly foreignKeys: boolean
  /** It drops a table and has no such PRAGMA. So it keeps foreign keys in a database where none refers to that table. */
  readonly keysDependOnSchema?: true
}

/** A migration with what is needed to compare it with a database. */
export interface CheckedMigration extends PreparedMigration, Pick<MigrationSource, 'journalMs'> {
  /** `expectsKeys` is false between the file's own `PRAGMA foreign_keys = OFF` and `ON`. */
  readonly changes: readonly (TableChange & { readonly expectsKeys: boolean })[]
  readonly definitions: readonly Definition[]
  /** Of the whole file, as Drizzle computes it: as given, with LF, and with CRLF. */
  readonly textHashes: readonly string[]
}

/*
 * The patterns match the first tokens of a statement, with one space between them.
 */
const BEGIN = /^BEGIN\b/i
const COMMIT = /^(?:COMMIT|END)(?: TRANSACTION(?: \S+)?)?$/i
/** The whole file is one transaction, so these have nothing to do. */
const CONTROL =
  /^(?:BEGIN(?: DEFERRED| IMMEDIATE| EXCLUSIVE)?(?: TRANSACTION(?: \S+)?)?|SAVEPOINT \S+|RELEASE(?: SAVEPOINT)? \S+)$/i
const KEYS_PRAGMA = /^PRAGMA (?:main \. )?foreign_key(?:s|_check)(?: [=(] \S+)?(?: \))?$/i
const KEYS_OFF = /^PRAGMA (?:main \. )?foreign_keys [=(] ['"]?(?:OFF|NO|FALSE|0)\b/i
const SETS_KEYS = /^PRAGMA (?:main \. )?foreign_keys [=(]/i
/** PRAGMAs that change the database, and those that the nodes must refuse because they would change what statements do. */
const PRAGMA_WITH_EFFECT =
  /^PRAGMA (?:main \. )?(?:(?:user_version|application_id|defer_foreign_keys) [=(]|(?:legacy_alter_table|writable_schema|ignore_check_constraints|recursive_triggers|case_sensitive_like) [=(] (?!['"]?(?:OFF|NO|FALSE|0)\b))/i
/** goose writes `SELECT 'up SQL query'` into a new file. */
const PLACEHOLDER = /^SELECT '[^']*'$/i

/** Reads and checks one migration. @throws DbClusterError `FILE_INVALID` */
export const prepareMigration = async (source: MigrationSource): Promise<CheckedMigration> => {
  const { name, file, content, journalMs } = source
  if (content.length > LIMITS.requestMaxBytes) {
    const cause = `it has ${content.length} bytes, and no request may have more than ${LIMITS.requestMaxBytes}`
    throw fileError({ file }, cause, 'split it into several files')
  }
  const { text, lineEnds } = migrationText(file, content)
  const all = upStatements(file, { text, lineEnds })
  refuseTemplates(source, text, all)
  checkTransactions(file, all)
  const changes = changesOf(all)
  const saysOff = all.some((statement) => KEYS_OFF.test(headOf(statement)))
  const foreignKeys = !saysOff && !changes.some(({ kind }) => kind === 'drop')
  const statements = all
    .filter((statement) => ![COMMIT, CONTROL, KEYS_PRAGMA].some((pattern) => pattern.test(headOf(statement))))
    .filter((statement) => foreignKeys || runsWithoutKeys(file, statement))
    .map(({ sql, line }) => ({ sql, line }))
  const keys = { foreignKeys, ...(!foreignKeys && !saysOff && { keysDependOnSchema: true as const }) }
  const textHashes = await Promise.all([content, text, text.replaceAll('\n', '\r\n')].map(sha256Of))
  const definitions = all.flatMap((statement) => definitionOf(statement) ?? [])
  return { name, file, sha256: await hashOf(all), statements, ...keys, changes, definitions, textHashes, journalMs }
}

const changesOf = (statements: readonly FileStatement[]): CheckedMigration['changes'] => {
  let expectsKeys = true
  return statements.flatMap((statement) => {
    if (SETS_KEYS.test(headOf(statement))) expectsKeys = !KEYS_OFF.test(headOf(statement))
    const change = changeOf(statement)
    return change === undefined ? [] : { expectsKeys, ...change }
  })
}

const headOf = ({ tokens }: FileStatement): string => tokens.slice(0, 8).join(' ')

const checkTransactions = (file: string, statements: readonly FileStatement[]): void => {
  let begun: FileStatement | undefined
  for (const statement of statements) {
    const head = headOf(statement)
    if (/^ROLLBACK\b/i.test(head))
      throw fileError({ file, line: statement.line }, 'a migration cannot roll back', 'remove what it would undo')
    if (BEGIN.test(head) && CONTROL.test(head)) begun = statement
    if (COMMIT.test(head)) begun = undefined
  }
  if (begun === undefined) return
  throw fileError({ file, line: begun.line }, 'BEGIN has no COMMIT', 'check that the file is whole, and add COMMIT')
}

/** The nodes take no statement with rows in a transaction without foreign keys. */
const runsWithoutKeys = (file: string, statement: FileStatement): boolean => {
  const head = headOf(statement)
  if (/^PRAGMA\b/i.test(head)) return PRAGMA_WITH_EFFECT.test(head)
  if (PLACEHOLDER.test(head)) return false
  if (!/^(?:SELECT|VALUES|EXPLAIN)\b/i.test(head) && !statement.tokens.some((token) => /^RETURNING$/i.test(token)))
    return true
  throw fileError(
    { file, line: statement.line },
    'a migration that drops a table or switches foreign keys off cannot return rows',
    'remove the query or RETURNING, or move the statement to another file',
  )
}

/** Databases store this hash. So neither it nor the tokens of a text may ever change. */
const hashOf = (statements: readonly FileStatement[]): Promise<string> =>
  sha256Of(statements.map(({ tokens }) => `${tokens.join(' ')};\n`).join(''))

const sha256Of = async (content: string | Uint8Array): Promise<string> => {
  const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : new Uint8Array(content)
  const digest = await crypto.subtle.digest('SHA-256', bytes)
  return bytesToHex(new Uint8Array(digest))
}
