import type { SqlArgs, SqlArgument, SqlValue } from '@dbcluster/protocol'
import { asciiLower, unusedName } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { applyEdits, type Edit } from '../syntax/edits.js'
import type { Node } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'
import { ANY_COLUMN, isPlain, type WrittenValue, writtenValuesOf } from '../syntax/written-values.js'
import { withoutAffinity } from '../without-affinity.js'
import { guardedRowid, guardedSelect } from './guards.js'
import type { KnownSchema, KnownTable } from './known-schema.js'
import { refuse } from './volatile.js'

/*
 * Once the largest rowid is taken, SQLite takes random ones for rows that are given none, others on each replica
 * (https://sqlite.org/autoinc.html). So nobody may store it where SQLite chooses rowids by itself: a literal or an
 * argument is refused, a computed one fails when it runs, alike on every replica.
 */

const LAST = 9_223_372_036_854_775_807n
/** How it can stand in a text. */
const LAST_TEXT = /9_?2_?2_?3_?3_?7_?2_?0_?3_?6_?8_?5_?4_?7_?7_?5_?8_?0_?7|0x0*7(?:_?f){15}/i

const isLast = (value: SqlArgument): boolean => value === LAST || (typeof value === 'string' && LAST_TEXT.test(value))

/** Whether the largest rowid there is occurs in a statement or its arguments at all. */
export const mentionsLastRowid = ({ sql }: StatementPlan, args: SqlArgs | undefined): boolean =>
  LAST_TEXT.test(sql) || (args !== undefined && Object.values(args).some(isLast))

/** Whether a statement may compute a rowid of a table where SQLite chooses them by itself. */
export const mayComputeRowid = ({ computed, target }: StatementPlan, schema: KnownSchema): boolean => {
  if (computed.length === 0) return false
  const table = schema.get(asciiLower(target ?? ''))
  if (table === undefined || table.rowidNames.length === 0) return false
  const byPosition = computed.includes(ANY_COLUMN) && table.columns.some((name) => table.rowidNames.includes(name))
  return byPosition || computed.some((name) => table.rowidNames.includes(name))
}

/**
 * Refuses the largest rowid where it stands by itself in VALUES or behind SET.
 * @throws DbClusterError `NONDETERMINISTIC_SQL`
 */
export const refuseLastRowid = (tree: Tree, schema: KnownSchema, valueAt: (token: number) => SqlValue): void => {
  const written = writtenValuesOf(tree)
  const table = schema.get(written?.table ?? '')
  if (written === undefined || table === undefined) return
  for (const { node } of written.values.filter((value) => givesRowid(value, table))) {
    const literal = node.kind === 'literal' ? tree.unquoted(node.from) || tree.text(node.from) : ''
    if (isLast(node.kind === 'parameter' ? valueAt(node.from) : literal)) {
      refuse(`${LAST} as a rowid makes SQLite choose the following rowids at random`, HINT, tree.span(node).start)
    }
  }
}

/** The text whose rowids are guarded, and what is known of its tables. */
export interface RowidGuard {
  readonly tree: Tree
  readonly schema: KnownSchema
  /** Expressions that are known to be no such rowid. */
  readonly isSafe?: (value: Node) => boolean
}

/**
 * Puts a look at the value around each rowid that a statement computes, or the statements of a trigger. It is evaluated once, applies
 * no affinity, and keeps NULL: the row then gets its rowid as ever.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for a rowid among several columns that are set at once by a SELECT
 */
export const guardRowids = ({ tree, schema, isSafe }: RowidGuard): string => {
  const edits = tree.all('insert', 'update').flatMap((statement) => {
    const written = writtenValuesOf(tree, statement)
    const table = schema.get(written?.table ?? '')
    if (written === undefined || table === undefined || table.rowidNames.length === 0) return []
    const { values, select } = written
    const guarded = values
      .filter((value) => givesRowid(value, table) && !isPlain(tree, value.node) && isSafe?.(value.node) !== true)
      .map((value) => guardedValue(tree, value))
    return select === undefined ? guarded : [...guardedRows(tree, select, table), ...guarded]
  })
  return applyEdits(tree.sql, edits)
}

const givesRowid = ({ columns, position }: WrittenValue, table: KnownTable): boolean => {
  const given = columns.length === 0 ? [table.columns[position] ?? ''] : columns
  return given.some((name) => table.rowidNames.includes(name))
}

const guardedValue = (tree: Tree, { node, columns }: WrittenValue): Edit => {
  const span = tree.span(node)
  if (columns.length > 1) {
    refuse('a rowid that is set together with other columns', 'set the rowid by itself: SET id = …', span.start)
  }
  return { ...span, text: guardedRowid(tree.slice(node)) }
}

const guardedRows = (
  tree: Tree,
  { query, columns }: { readonly query: Node; readonly columns: readonly string[] | undefined },
  table: KnownTable,
): readonly Edit[] => {
  const given = columns ?? table.columns
  const isRowid = given.map((column) => table.rowidNames.includes(column))
  if (!isRowid.includes(true)) return []
  const span = tree.span(query)
  const select = applyEdits(tree.sql, withoutAffinity(tree, query, given.length), span)
  return [{ ...span, text: guardedSelect(select, isRowid, unusedName(tree.sql)) }]
}

const HINT = 'take another number, or declare the key INTEGER PRIMARY KEY AUTOINCREMENT'
