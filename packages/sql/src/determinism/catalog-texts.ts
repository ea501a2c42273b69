import { hasPiece } from '../find-code.js'
import { quoteIdentifier, quoteString } from '../identifier.js'
import { planStatement, REWRITTEN_LIMITS, type StatementPlan } from '../plan.js'
import { applyEdits, type Edit, insertion } from '../syntax/edits.js'
import { child, childrenOf, contains, type Node } from '../syntax/node.js'
import { parse, tryParse } from '../syntax/parse.js'
import { isStar, namedByText, positionsOf, tablesOf } from '../syntax/queries.js'
import type { Tree } from '../syntax/tree.js'
import { DEFAULT_HEAD, decodeDefault, restoreDefaults } from './marker.js'
import { originalDefinition } from './original-definition.js'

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
  /sqlite_(?:schema|master|stat1)|table_(?:x?info|list)/i.test(sql) &&
  verb !== 'CREATE VIEW' &&
  verb !== 'CREATE TRIGGER'

/** Whether {@link withOriginalTexts} changes a statement. */
export const usesCatalogTexts = (plan: StatementPlan): boolean => editsOf(plan, []).length > 0

/**
 * A statement whose expressions see definitions and defaults as their owner wrote them. It takes the same arguments.
 * @param stored the texts in `sqlite_schema`, as the statement will find them
 * @throws DbClusterError `SQL_TOO_LARGE`
 */
export const withOriginalTexts = (plan: StatementPlan, stored: readonly string[]): StatementPlan => {
  const edits = editsOf(plan, stored)
  return edits.length === 0 ? plan : planStatement(applyEdits(plan.sql, edits), REWRITTEN_LIMITS)
}

const editsOf = (plan: StatementPlan, stored: readonly string[]): readonly Edit[] => {
  if (plan.explain || plan.verb === 'PRAGMA' || !readsCatalog(plan) || hasPiece(plan.sql, RESTORED)) return []
  const tree = parse(plan.sql)
  if (!tree.all('table').some((table) => CATALOG.has(tree.nameOf(table)))) return []
  const rewritten = stored.filter(isRewritten)
  const cases = casesOf(rewritten, originalDefinition)
  const defaultCases = casesOf(rewritten.flatMap(defaultsOf), decodeDefault)
  const restored = (column: string, name: string): string =>
    `(${RESTORED}${name === 'sql' ? listed(column, cases, originalSql(column)) : listed(column, defaultCases, originalDefaultSql(column))})`
  const positionOf = positionsOf(tree)
  // The values of these go to the caller as they are.
  const isFinal = (result: Node): boolean => plan.kind === 'read' && positionOf(result).query.role === 'statement'
  const uses = tree
    .all('column')
    .filter((column) => /^(?:sql|dflt_value)$/.test(tree.nameOf(column)) && matters(tree, column))
    .filter((column) => !(isWholeResult(column) && isFinal(column)))
  const replaced = uses.map((use) => ({ ...tree.span(use), text: restored(tree.slice(use), tree.nameOf(use)) }))
  const names = namedByText(tree, positionOf).flatMap((result) => {
    const use = uses.find((one) => contains(result, one))
    if (use === undefined) return []
    const name = use.parent === result ? tree.nameOf(use) : tree.slice(result)
    return [insertion(tree.span(result).end, ` AS ${quoteIdentifier(name)} `)]
  })
  const stars = tree.all('result').filter((result) => isStar(result) && !isFinal(result))
  return [...replaced, ...names, ...stars.flatMap((star) => starEdits(tree, star, restored))]
}

/** Marks a statement that needs no second rewrite. */
const RESTORED = '/*dbcluster restored*/'

const isWholeResult = ({ parent }: Node): boolean => parent?.kind === 'result' && parent.children.length === 1

/** Whether the text in a column matters. It does not for a test of NULL. A compound can be ordered only by the names of its columns. */
const matters = (tree: Tree, column: Node): boolean => {
  const { parent = column } = column
  if (parent.kind === 'sortTerm') return parent.parent?.parent?.kind !== 'query'
  const operator = parent.children[0] === column ? tree.operatorOf(parent) : ''
  return !operator.endsWith('NULL') && !(operator === 'IS' && tree.keyword(parent.children[1]?.from ?? -1) === 'NULL')
}

/** `*` over a table of the catalog becomes its columns. */
const starEdits = (tree: Tree, star: Node, restored: (column: string, name: string) => string): readonly Edit[] => {
  const qualifier = child(star, 'name')
  const [table, other] = tablesOf(tree, star.parent ?? star).filter(
    ({ alias }) => qualifier === undefined || alias === tree.nameOf(qualifier),
  )
  const names = other === undefined ? CATALOG.get(table?.name ?? '') : undefined
  if (table === undefined || names === undefined) return []
  const columns = names.map((name) => {
    const qualified = `${quoteIdentifier(table.alias)}.${name}`
    return name === 'sql' || name === 'dflt_value' ? `${restored(qualified, name)}AS ${name}` : qualified
  })
  return [{ ...tree.span(star), text: ` ${columns.join(',')} ` }]
}

/** SQL decodes only stored defaults. Guards and other rewrites are too involved, so texts that have them are listed. */
const casesOf = (stored: readonly string[], original: (text: string) => string): string =>
  stored.map((text) => `WHEN ${quoteString(text)}THEN ${quoteString(original(text))}`).join('')

const isRewritten = (text: string): boolean => originalDefinition(text) !== restoreDefaults(text)

const listed = (column: string, cases: string, otherwise: string): string =>
  cases === '' ? otherwise : `CASE ${column} ${cases}ELSE ${otherwise} END`

/** The defaults in parentheses of a table, as `dflt_value` has them. */
const defaultsOf = (sql: string): readonly string[] => {
  const tree = sql.startsWith('CREATE TABLE') ? tryParse(sql) : undefined
  const values = tree?.all('default').flatMap((clause) => childrenOf(clause, 'parentheses')) ?? []
  return values.map((value) => tree?.slice(value).slice(1, -1).trim() ?? '')
}

const HEAD = quoteString(`(${DEFAULT_HEAD}`)

/** Splits the text where stored defaults begin. In each further part, the first quote that is not doubled ends the original. */
const originalSql = (column: string): string => {
  const end = `instr(replace(value,'''''','..'),'''')`
  const part = `iif(key=0,value,replace(substr(value,1,${end}-1),'''''','''')||substr(value,${end}+3))`
  const parts = `temp.json_each('['||replace(json_quote(${column}),${HEAD},'","')||']')`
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
