import { DbClusterError, hasLoneSurrogate, LIMITS } from '@dbcluster/protocol'
import { pragmaStandIn } from './connection-pragmas.js'
import { Cursor } from './cursor.js'
import { beginsDataStatement, type DataVerb, readDataStatement } from './data-statement.js'
import {
  type Definition,
  type DefinitionVerb,
  readAlter,
  readCreate,
  readDrop,
  readMaintenance,
  readVacuum,
} from './definition.js'
import { insertShapeOf } from './determinism/insert-shape.js'
import { type Source, sourceOf } from './determinism/source.js'
import { computedColumnsOf } from './determinism/written-values.js'
import { refuseForbiddenNames } from './forbidden-names.js'
import { significantTokens } from './lexer.js'
import { numberParameters, type StatementParameters } from './parameters.js'
import { readPragma } from './pragmas.js'
import { isRecursive } from './recursion.js'
import { refusal, syntaxError } from './refusals.js'
import { spanOf, splitTokens, type TokenRange } from './split.js'
import type { Token } from './token.js'
import { readControl } from './transaction-control.js'
import { exceedsUtf8Bytes } from './utf8.js'

/** `read` and `pragma-read` change nothing; `write` changes rows; `ddl` the schema, or the file as a whole. */
export type StatementKind = 'read' | 'pragma-read' | 'write' | 'ddl'

export type Verb = DataVerb | DefinitionVerb | 'PRAGMA' | 'VACUUM'

/** What is known of one statement that may run. */
export interface StatementPlan {
  /** The statement without what surrounds it: white space, comments, semicolons. Send this, not the original. */
  readonly sql: string
  readonly kind: StatementKind
  /** What the statement does; of an EXPLAIN, what the explained one would do. */
  readonly verb: Verb
  /** EXPLAIN or EXPLAIN QUERY PLAN: a read, whatever is explained. */
  readonly explain: boolean
  /** INSERT or REPLACE, also after WITH: only then `lastInsertId` means something. */
  readonly isInsert: boolean
  /** An INSERT of given rows that has no way to pass over one, unless its table has. */
  readonly insertsEachRow: boolean
  /** Whether a RETURNING clause gives rows back. */
  readonly returning: boolean
  /** The table that is written, or the object that is created, altered or dropped; unquoted, without schema. */
  readonly target: string | undefined
  /** `IF [NOT] EXISTS`. */
  readonly conditional: boolean
  /**
   * Columns that INSERT, REPLACE or UPDATE gives values that are no literals and no parameters: expressions, or what a
   * SELECT gives. In lower case; `*` for columns that are not named.
   */
  readonly computed: readonly string[]
  /** It writes, and a common table in it reads itself: it may never end. */
  readonly recursive: boolean
  readonly parameters: StatementParameters
}

/** Bounds that a statement is checked against. */
export interface PlanLimits {
  /** Longest statement, in bytes of UTF-8. @default 1 MiB (`LIMITS.sqlBytes`) */
  readonly sqlMaxBytes?: number
  /** Largest number of a parameter. @default 32766 (`LIMITS.parameters`) */
  readonly parametersMax?: number
}

/**
 * Checks one statement and says what it is. What is not understood is refused.
 * @throws DbClusterError `SQL_FORBIDDEN` for what reaches beyond the database or sets its connection,
 * and for BEGIN and its kin, `SQL_MULTIPLE_STATEMENTS`, `SQL_TOO_LARGE`, and `SQL_ERROR` for
 * what is not understood; `details.offset` is the place, in UTF-16 code units
 */
export const planStatement = (sql: string, limits: PlanLimits = {}): StatementPlan => {
  const { sqlMaxBytes = LIMITS.sqlBytes, parametersMax = LIMITS.parameters } = limits
  checkText(sql, sqlMaxBytes)
  const tokens = significantTokens(sql)
  const range = onlyStatement(sql, tokens)
  const standIn = pragmaStandIn(new Cursor(sql, tokens, range.from, range.end))
  if (standIn !== undefined) return planStatement(standIn)
  const plan = classify(sql, tokens, range, parametersMax)
  if (plan.kind === 'ddl' && plan.parameters.count > 0 && !plan.fromSelect) {
    const hint = 'write the value into the statement'
    throw refusal('SQL_ERROR', `parameters are not allowed in ${plan.verb}`, hint)
  }
  const { fromSelect: _, ...statement } = plan
  return statement
}

const checkText = (sql: string, sqlMaxBytes: number): void => {
  if (exceedsUtf8Bytes(sql, sqlMaxBytes)) {
    const hint = 'pass values as parameters, and split long lists into several statements'
    const message = `the statement has more than ${sqlMaxBytes} bytes, the limit (sql.max_statement_size of the node)`
    throw new DbClusterError('SQL_TOO_LARGE', message, { hint })
  }
  const nul = sql.indexOf('\0')
  if (nul >= 0) throw refusal('SQL_ERROR', 'the statement contains a NUL', 'pass the text as a parameter', nul)
  if (hasLoneSurrogate(sql)) {
    throw refusal(
      'SQL_ERROR',
      'the statement contains invalid Unicode (half of a surrogate pair)',
      'send well-formed Unicode text',
    )
  }
}

const onlyStatement = (sql: string, tokens: readonly Token[]): TokenRange => {
  const [range, second] = splitTokens(sql, tokens)
  if (range === undefined) {
    throw refusal('SQL_ERROR', 'there is no statement', 'the text is empty, or holds only comments and semicolons')
  }
  if (second !== undefined) {
    const hint = 'send one statement at a time, or several as a batch or transaction'
    throw refusal('SQL_MULTIPLE_STATEMENTS', 'more than one statement', hint, tokens[second.from]?.start)
  }
  const illegal = tokens.find((token) => token.type === 'illegal')
  if (illegal !== undefined) {
    const text = sql.slice(illegal.start, Math.min(illegal.end, illegal.start + 40))
    throw refusal('SQL_ERROR', `unrecognized token: ${JSON.stringify(text)}`, 'is a quote left open?', illegal.start)
  }
  return range
}

type Classified = StatementPlan & { readonly fromSelect: boolean }

const classify = (sql: string, tokens: readonly Token[], range: TokenRange, parametersMax: number): Classified => {
  const cursor = new Cursor(sql, tokens, range.from, range.end)
  const explain = cursor.accept('EXPLAIN')
  if (explain) cursor.accept('QUERY', 'PLAN')
  const statement = readStatement(cursor)
  refuseForbiddenNames(sql, tokens, range, statement.indexedTable)
  let known: Source | undefined
  const source = (): Source => {
    known ??= sourceOf(sql, tokens)
    return known
  }
  const isInsert = !explain && (statement.verb === 'INSERT' || statement.verb === 'REPLACE')
  return {
    sql: spanOf(sql, tokens, range).sql,
    kind: explain ? 'read' : statement.kind,
    verb: statement.verb,
    explain,
    isInsert,
    insertsEachRow: isInsert && insertsEachRow(source(), range),
    returning: !explain && statement.returning,
    target: statement.target,
    conditional: statement.conditional,
    fromSelect: statement.fromSelect,
    computed: explain || statement.kind !== 'write' ? [] : computedColumnsOf(source(), range),
    recursive: !explain && statement.kind !== 'read' && isRecursive(source(), range),
    parameters: numberParameters(sql, tokens, range, parametersMax),
  }
}

const insertsEachRow = (source: Source, range: TokenRange): boolean => {
  const shape = insertShapeOf(source, range)
  return shape !== undefined && !shape.upsert && shape.orClause !== 'IGNORE' && shape.rows.kind !== 'select'
}

type Read = Pick<Classified, 'kind' | 'verb' | 'returning' | 'target' | 'conditional' | 'fromSelect'> & {
  readonly indexedTable: number | undefined
}

const readStatement = (cursor: Cursor): Read => {
  const keyword = cursor.keyword()
  if (beginsDataStatement(keyword)) {
    const { verb, table, returning } = readDataStatement(cursor)
    const kind = verb === 'SELECT' || verb === 'VALUES' ? 'read' : 'write'
    return { ...REST, kind, verb, returning, target: table }
  }
  switch (keyword) {
    case 'CREATE':
      cursor.advance()
      return defined(readCreate(cursor))
    case 'DROP':
      cursor.advance()
      return defined(readDrop(cursor))
    case 'ALTER':
      cursor.advance()
      return defined(readAlter(cursor))
    case 'REINDEX':
    case 'ANALYZE':
      cursor.advance()
      return defined(readMaintenance(cursor, keyword))
    case 'PRAGMA':
      cursor.advance()
      return { ...REST, kind: readPragma(cursor) ? 'ddl' : 'pragma-read', verb: 'PRAGMA' }
    case 'VACUUM':
      cursor.advance()
      readVacuum(cursor)
      return { ...REST, kind: 'ddl', verb: 'VACUUM' }
    default:
      throw refusedVerb(keyword, cursor)
  }
}

const REST = { returning: false, target: undefined, conditional: false, fromSelect: false, indexedTable: undefined }

const defined = ({ verb, object, conditional, fromSelect, indexedTable }: Definition): Read => ({
  kind: 'ddl',
  verb,
  returning: false,
  target: object,
  conditional,
  fromSelect,
  indexedTable,
})

const TRANSACTION_HINT =
  'for a transaction that stays open use begin() of the SDK, POST /v1/database/interact or a libSQL client; else send its statements in one call of transaction'
const ATTACH_HINT = 'one statement reads one database; query each by its name and combine the rows in the application'

const refusedVerb = (keyword: string, cursor: Cursor): DbClusterError => {
  const offset = cursor.peek()?.start
  switch (keyword) {
    case 'BEGIN':
    case 'COMMIT':
    case 'END':
    case 'ROLLBACK':
    case 'SAVEPOINT':
    case 'RELEASE': {
      readControl(cursor)
      return refusal('SQL_FORBIDDEN', `${keyword} is not a statement of its own here`, TRANSACTION_HINT, offset)
    }
    case 'ATTACH':
    case 'DETACH':
      return refusal('SQL_FORBIDDEN', `${keyword} is not allowed`, ATTACH_HINT, offset)
    default:
      return offset === undefined
        ? syntaxError('end of input', cursor.sql.length, 'the text ends where a statement should follow')
        : cursor.unexpected(
            'expected SELECT, WITH, VALUES, INSERT, REPLACE, UPDATE, DELETE, CREATE, ALTER, DROP or PRAGMA',
          )
  }
}
