import { LIMITS } from '@dbcluster/protocol'
import { hasPiece } from '../find-code.js'
import { quoteIdentifier, quoteString } from '../identifier.js'
import { type PlanLimits, planStatement, type StatementPlan } from '../plan.js'
import type { TokenRange } from '../split.js'
import { applyEdits, type Edit } from './edits.js'
import { DEFAULT_HEAD, decodeDefault, restoreDefaults } from './marker.js'
import { originalDefinition } from './original-definition.js'
import { beginsQuery, type Core } from './queries.js'
import { precedesOperand, resultColumnsOf, resultsOf } from './result-columns.js'
import { Scopes } from './scopes.js'
import { type Source, sourceOf } from './source.js'

/*
 * SQLite's catalog has the stored form of definitions. A result column that only passes such a text on is restored afterwards, by
 * `originalDefinition`. Wherever SQLite itself works with the text, an expression restores it, since rqlited has no functions of ours.
 */

const SCHEMA = ['type', 'name', 'tbl_name', 'rootpage', 'sql']
const TABLE_INFO = ['cid', 'name', 'type', '"notnull"', 'dflt_value', 'pk']
const CATALOG: ReadonlyMap<string, readonly string[]> = new Map([
  ['sqlite_schema', SCHEMA],
  ['sqlite_master', SCHEMA],
  ['pragma_table_info', TABLE_INFO],
  ['pragma_table_xinfo', [...TABLE_INFO, 'hidden']],
])

/** Selects the texts that {@link withOriginalTexts} must know. */
export const REWRITTEN_TEXTS_QUERY =
  "SELECT sql FROM sqlite_schema WHERE instr(sql,'dbcluster') OR instr(sql,'journal_size_limit')"

/** Whether a statement may read the texts of definitions. */
export const readsCatalog = ({ sql, verb }: StatementPlan): boolean =>
  /sqlite_(?:schema|master)|table_(?:x?info|list)/i.test(sql) && verb !== 'CREATE VIEW' && verb !== 'CREATE TRIGGER'

/** Whether {@link withOriginalTexts} changes a statement. */
export const usesCatalogTexts = (plan: StatementPlan): boolean => editsOf(plan, []).length > 0

/**
 * A statement whose expressions see definitions and defaults as their owner wrote them. It takes the same arguments.
 * @param stored the texts in `sqlite_schema`, as the statement will find them
 * @throws DbClusterError `SQL_TOO_LARGE`
 */
export const withOriginalTexts = (
  plan: StatementPlan,
  stored: readonly string[],
  limits: PlanLimits = { sqlMaxBytes: 4 * LIMITS.sqlBytes },
): StatementPlan => {
  const edits = editsOf(plan, stored)
  return edits.length === 0 ? plan : planStatement(applyEdits(plan.sql, edits), limits)
}

const editsOf = (plan: StatementPlan, stored: readonly string[]): readonly Edit[] => {
  if (plan.explain || plan.verb === 'PRAGMA' || !readsCatalog(plan) || hasPiece(plan.sql, RESTORED)) return []
  const scopes = new Scopes(sourceOf(plan.sql), new Map())
  const { source, outline } = scopes
  if (!outline.cores.some((core) => scopes.tablesOf(core).some(({ name }) => CATALOG.has(name)))) return []
  const rewritten = stored.filter(isRewritten)
  const cases = casesOf(rewritten, originalDefinition)
  const defaultCases = casesOf(rewritten.flatMap(defaultsOf), decodeDefault)
  const restored = (column: string, name: string): string =>
    `(${RESTORED}${name === 'sql' ? listed(column, cases, originalSql(column)) : listed(column, defaultCases, originalDefaultSql(column))})`
  // The rows of these go to the caller as they are.
  const isFinal = ({ query }: Core): boolean => plan.kind === 'read' && query.role === 'statement'
  const final = new Set(outline.cores.filter(isFinal).flatMap((core) => resultsOf(source, core).map(keyOf)))
  const uses = source.tokens.flatMap((_, at) => columnAt(scopes, at) ?? []).filter((use) => !final.has(keyOf(use)))
  const own = new Set(uses.map(keyOf))
  const names = resultColumnsOf(source, plan.isInsert, outline)
    .filter((column) => uses.some(({ from }) => column.from <= from && from < column.end))
    .map((column): Edit => {
      const { end } = spanOf(source, column)
      const name = own.has(keyOf(column)) ? source.name(column.end - 1) : source.slice(column)
      return { start: end, end, text: ` AS ${quoteIdentifier(name)} ` }
    })
  const stars = outline.cores.filter((core) => !isFinal(core)).flatMap((core) => starEdits(scopes, core, restored))
  const replaced = uses.map((use) => ({
    ...spanOf(source, use),
    text: restored(source.slice(use), source.name(use.end - 1)),
  }))
  return [...replaced, ...names, ...stars].sort((one, other) => one.start - other.start)
}

/** Marks a statement that needs no second rewrite. */
const RESTORED = '/*dbcluster restored*/'

/** The column `sql` or `dflt_value` with its qualifiers, if it ends at this token and its value matters. */
const columnAt = ({ source, outline }: Scopes, at: number): TokenRange | undefined => {
  const place = outline.places[at]
  if (place === undefined || !['sql', 'dflt_value'].includes(source.name(at))) return undefined
  let from = at
  while (source.type(from - 1) === 'dot') from -= 2
  const [before, next] = [source.keyword(from - 1), source.keyword(at + 1)]
  const isName =
    ['other', 'with', 'target'].includes(place.clause) ||
    ['dot', 'lparen'].includes(source.type(at + 1) ?? '') ||
    (place.clause === 'set' &&
      source.text(at + 1) === '=' &&
      (before === 'SET' || source.type(from - 1) === 'comma')) ||
    (place.clause === 'from' && (before === 'FROM' || isInUsing(source, from))) ||
    // A compound can be ordered only by the names of its columns.
    (place.clause === 'order' && (before === 'BY' || source.type(from - 1) === 'comma'))
  const afterIs = source.keyword(at + 2) === 'NOT' ? at + 3 : at + 2
  const testsNull = /NULL$/.test(next) || (['IS', 'NOT'].includes(next) && source.keyword(afterIs) === 'NULL')
  return isName || testsNull || !precedesOperand(source, from - 1) ? undefined : { from, end: at + 1 }
}

const isInUsing = (source: Source, at: number): boolean => {
  let first = at
  while (source.type(first - 1) === 'comma') first -= 2
  return source.keyword(first - 2) === 'USING' && !beginsQuery(source, first)
}

/** `*` over a table of the catalog becomes its columns. */
const starEdits = (scopes: Scopes, core: Core, restored: (column: string, name: string) => string): readonly Edit[] => {
  const { source } = scopes
  const tables = scopes.tablesOf(core)
  return resultsOf(source, core).flatMap((column) => {
    if (source.text(column.end - 1) !== '*') return []
    const meant = tables.filter(({ alias }) => column.end - column.from === 1 || alias === source.name(column.from))
    const [table] = meant
    const names = meant.length === 1 ? CATALOG.get(table?.name ?? '') : undefined
    if (table === undefined || names === undefined) return []
    const columns = names.map((name) => {
      const qualified = `${quoteIdentifier(table.alias)}.${name}`
      return name === 'sql' || name === 'dflt_value' ? `${restored(qualified, name)}AS ${name}` : qualified
    })
    return [{ ...spanOf(source, column), text: ` ${columns.join(',')} ` }]
  })
}

/** SQL decodes only stored defaults. Guards and other rewrites are too involved, so texts that have them are listed. */
const casesOf = (stored: readonly string[], original: (text: string) => string): string =>
  stored.map((text) => `WHEN ${quoteString(text)}THEN ${quoteString(original(text))}`).join('')

const isRewritten = (text: string): boolean => originalDefinition(text) !== restoreDefaults(text)

const listed = (column: string, cases: string, otherwise: string): string =>
  cases === '' ? otherwise : `CASE ${column} ${cases}ELSE ${otherwise} END`

/** The defaults in parentheses of a table, as `dflt_value` has them. */
const defaultsOf = (sql: string): readonly string[] => {
  if (!sql.startsWith('CREATE TABLE')) return []
  const source = sourceOf(sql)
  return source.tokens.flatMap((_, at) =>
    source.keyword(at - 1) === 'DEFAULT' && source.type(at) === 'lparen'
      ? [
          source
            .slice({ from: at, end: source.close(at) + 1 })
            .slice(1, -1)
            .trim(),
        ]
      : [],
  )
}

const HEAD = quoteString(`(${DEFAULT_HEAD}`)

/** Splits the text where stored defaults begin. In each further part, the first quote that is not doubled ends the original. */
const originalSql = (column: string): string => {
  const end = `instr(replace(value,'''''','..'),'''')`
  const part = `iif(key=0,value,replace(substr(value,1,${end}-1),'''''','''')||substr(value,${end}+3))`
  const parts = `json_each('['||replace(json_quote(${column}),${HEAD},'","')||']')`
  return `iif(instr(${column},${HEAD}),(SELECT group_concat(${part},'')FROM ${parts}),${column})`
}

/** As `decodeDefault`. */
const originalDefaultSql = (column: string): string => {
  const { length } = DEFAULT_HEAD
  const inner = (cut: number): string =>
    `replace(substr(${column},${length + 1 + cut},length(${column})-${length + 2 + 2 * cut}),'''''','''')`
  const [bare, enclosed] = [DEFAULT_HEAD, `${DEFAULT_HEAD}(`].map((head) => `instr(${column},${quoteString(head)})=1`)
  return `CASE WHEN ${enclosed} THEN trim(${inner(1)},char(9,10,12,13,32))WHEN ${bare} THEN ${inner(0)}ELSE ${column} END`
}

const keyOf = ({ from, end }: TokenRange): string => `${from} ${end}`

const spanOf = ({ tokens }: Source, { from, end }: TokenRange): { readonly start: number; readonly end: number } => ({
  start: tokens[from]?.start ?? 0,
  end: tokens[end - 1]?.end ?? 0,
})
