import { DbClusterError, hasLoneSurrogate, LIMITS } from '@dbcluster/protocol'
import { pragmaStandIn } from './connection-pragmas.js'
import { Cursor } from './cursor.js'
import { checkDefinition, checkVacuum, type DefinitionVerb, isFromQuery } from './definition.js'
import { refuseForbiddenNames } from './forbidden-names.js'
import { significantTokens } from './lexer.js'
import { numberParameters, type StatementParameters } from './parameters.js'
import { readPragma } from './pragmas.js'
import { refusal, syntaxError } from './refusals.js'
import { splitTokens } from './split.js'
import { insertShapeOf } from './syntax/insert-shape.js'
import { child, childrenOf } from './syntax/node.js'
import { parsing } from './syntax/parse.js'
import { isRecursive } from './syntax/queries.js'
import { atOnce, type Steps } from './syntax/steps.js'
import type { Tree } from './syntax/tree.js'
import { computedColumnsOf } from './syntax/written-values.js'
import type { Token } from './token.js'
import { readControl } from './transaction-control.js'
import { exceedsUtf8Bytes } from './utf8.js'

/** Verbs of statements that read or change rows. */
export type DataVerb = 'SELECT' | 'VALUES' | 'INSERT' | 'REPLACE' | 'UPDATE' | 'DELETE'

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
  /** Longest statement, in bytes of UTF-8. Each MiB allows `LIMITS.sqlTokens` tokens. @default 1 MiB (`LIMITS.sqlBytes`) */
  readonly sqlMaxBytes?: number
  /** Largest number of a parameter. @default 32766 (`LIMITS.parameters`) */
  readonly parametersMax?: number
  /** The text is a definition in its stored form, so it may use the pool of random values. @default false */
  readonly isStored?: boolean
}

/**
 * Checks one statement and says what it is. What is not understood is refused.
 * @throws DbClusterError `SQL_FORBIDDEN` for what reaches beyond the database or sets its connection,
 * and for BEGIN and its kin, `SQL_MULTIPLE_STATEMENTS`, `SQL_TOO_LARGE`, and `SQL_ERROR` for
 * what is not understood; `details.offset` is the position, in UTF-16 code units
 */
export const planStatement = (sql: string, limits: PlanLimits = {}): StatementPlan => atOnce(planning(sql, limits))

/** The steps of {@link planStatement}. */
export function* planning(sql: string, limits: PlanLimits): Steps<StatementPlan> {
  const { sqlMaxBytes = LIMITS.sqlBytes, parametersMax = LIMITS.parameters } = limits
  checkText(sql, sqlMaxBytes)
  const tokens = onlyStatement(sql, Math.floor(LIMITS.sqlTokens * Math.max(1, sqlMaxBytes / LIMITS.sqlBytes)))
  const standIn = pragmaStandIn(new Cursor(sql, tokens))
  if (standIn !== undefined) return planStatement(standIn)
  const cursor = new Cursor(sql, tokens)
  const explain = cursor.accept('EXPLAIN')
  if (explain) cursor.accept('QUERY', 'PLAN')
  if (!FIRST_KEYWORDS.has(cursor.keyword())) throw refusedVerb(cursor)
  const setsPragma = cursor.accept('PRAGMA') && readPragma(cursor)
  yield
  const tree = yield* parsing(sql, tokens)
  yield
  const verb = checkedVerb(tree)
  refuseForbiddenNames(tree, limits.isStored === true && tree.root.kind === 'createTrigger')
  yield
  const kind = explain ? 'read' : setsPragma ? 'ddl' : (KINDS[verb] ?? 'ddl')
  const parameters = numberParameters(sql, tokens, parametersMax)
  if (kind === 'ddl' && parameters.count > 0 && !isFromQuery(tree)) {
    throw refusal('SQL_ERROR', `parameters are not allowed in ${verb}`, 'write the value into the statement')
  }
  const insert = explain ? undefined : insertShapeOf(tree)
  const hasTarget = tree.root.kind !== 'query' && tree.root.kind !== 'command'
  return {
    sql: tree.slice({ from: 0, end: tokens.length }),
    kind,
    verb,
    explain,
    isInsert: insert !== undefined,
    insertsEachRow:
      insert !== undefined && !insert.isUpsert && insert.resolution !== 'ignore' && insert.kind !== 'select',
    returning: !explain && child(tree.root, 'returning') !== undefined,
    target: hasTarget ? tree.writtenName(tree.root) : undefined,
    computed: kind === 'write' ? computedColumnsOf(tree) : [],
    recursive: kind !== 'read' && isRecursive(tree),
    parameters,
  }
}

/** SQLite has no way to reach ATTACH or transaction control from within one of these statements. */
const FIRST_KEYWORDS: ReadonlySet<string> = new Set(
  'ALTER ANALYZE CREATE DELETE DROP INSERT PRAGMA REINDEX REPLACE SELECT UPDATE VACUUM VALUES WITH'.split(' '),
)

/** All other verbs are `ddl`. */
const KINDS: Readonly<Partial<Record<Verb, StatementKind>>> = {
  SELECT: 'read',
  VALUES: 'read',
  INSERT: 'write',
  REPLACE: 'write',
  UPDATE: 'write',
  DELETE: 'write',
  PRAGMA: 'pragma-read',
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

/** The tokens of the one statement of a text. */
const onlyStatement = (sql: string, tokensMax: number): readonly Token[] => {
  const tokens = significantTokens(sql, tokensMax + 1)
  if (tokens.length > tokensMax) {
    const message = `the statement has more than ${tokensMax} words, values and signs, the limit`
    throw refusal('SQL_TOO_LARGE', message, 'split its rows or its list into several statements of one transaction')
  }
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
  return tokens.slice(range.from, range.end)
}

const checkedVerb = (tree: Tree): Verb => {
  const { root } = tree
  switch (root.kind) {
    case 'query':
      return childrenOf(root, 'select', 'values')[0]?.kind === 'values' ? 'VALUES' : 'SELECT'
    case 'insert':
    case 'update':
    case 'delete':
    case 'command': {
      const verb = tree.keyword(child(root, 'with')?.end ?? root.from) as Verb
      if (verb === 'VACUUM') checkVacuum(tree)
      return verb
    }
    default:
      return checkDefinition(tree)
  }
}

const TRANSACTION_HINT =
  'for a transaction that stays open use begin() of the SDK, POST /v1/database/interact or a libSQL client; else send its statements in one call of transaction'
const ATTACH_HINT = 'one statement reads one database; query each by its name and combine the rows in the application'

const refusedVerb = (cursor: Cursor): DbClusterError => {
  const keyword = cursor.keyword()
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

/** The size limit of a rewritten statement. It exceeds the limit for a caller's SQL, because the rewrite may add values to each row of an `INSERT`. */
export const REWRITTEN_LIMITS = { sqlMaxBytes: 4 * LIMITS.sqlBytes }
