import type { ViewStep } from '@dbcluster/reader'
import { quoteIdentifier } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { innerLoops, type Loop, loopsOf, type Routine, routinesOf } from './bytecode.js'
import { inspect } from './open-view.js'

/** The maximum number of loops to examine in the bytecode of a statement or trigger, and the maximum number of indexes to suggest. */
const LOOPS_MAX = 100
const INDEXES_MAX = 5

/** Matches DDL that is cheap to run again. `missingIndex` repeats such DDL to rebuild the schema that the timed-out statement saw. */
const DEFINITION =
  /^(?:CREATE\s+(?:TRIGGER|VIEW|TABLE[^(]*\((?!.*\bselect\b))|ALTER\s+TABLE\b.*\b(?:ADD|RENAME)\b|DROP\s+INDEX)/is

/** A query for the column names and types of each table and index, in stored order. It treats a WITHOUT ROWID table as an index, as SQLite does. */
const STORED_COLUMNS = `SELECT rootpage, tbl_name, coalesce(
    nullif((SELECT json_group_array(json_array(name, (SELECT type FROM pragma_table_xinfo(s.tbl_name) WHERE name = i.name)))
      FROM pragma_index_xinfo(s.name) AS i), '[]'),
    (SELECT json_group_array(json_array(name, type)) FROM pragma_table_xinfo(s.name) WHERE hidden <> 2))
  FROM sqlite_schema AS s WHERE rootpage > 1 AND tbl_name NOT GLOB 'sqlite_*'`

/** Decodes `p5`, the flags of a comparison in `EXPLAIN` output. If `(p5 & mask) >= numeric`, SQLite converts text to numbers before comparing. */
const AFFINITY = { mask: 0x47, numeric: 0x43 } as const
/** Declared types that give a column no numeric affinity (https://sqlite.org/datatype3.html#determination_of_column_affinity). */
const NOT_NUMERIC = /^(?!.*INT)(?:$|.*(?:CHAR|CLOB|TEXT|BLOB))/i

/** Advice for a statement that scans a table repeatedly: the indexes to create, and the columns whose type prevents the use of an index. */
export interface MissingIndex {
  /** The `CREATE INDEX` statements that would replace scans. Empty if there are none. */
  readonly statements: string
  /** Columns that are compared as numbers, but have no numeric type. SQLite cannot use an index for such a comparison. */
  readonly mistyped: string
}

/** A column that a table scan tests for equality, as in `WHERE column = ?`. */
interface Compared {
  readonly name: string
  /** The column as `CREATE INDEX` must list it, with its collation. */
  readonly term: string
  readonly isMistyped: boolean
}

type StoredColumn = readonly [name: string | null, type: string | null]

/**
 * Looks for a missing index after a timeout. Searches the statement for repeated table scans, including those of triggers and foreign key checks.
 * @param steps the statements of the request, up to and including the statement that timed out
 */
export const missingIndex = async (
  execution: Execution,
  steps: readonly ViewStep[],
): Promise<MissingIndex | undefined> => {
  const definitions = steps.slice(0, -1).flatMap(({ sql }) => (DEFINITION.test(sql) ? [{ sql }] : []))
  const questions = [{ sql: `EXPLAIN ${steps.at(-1)?.sql}` }, { sql: STORED_COLUMNS }]
  const outcomes = await inspect(execution, [...definitions, ...questions], execution.deadline.leftMs() / 2)
  const [explained, stored] = outcomes.slice(definitions.length)
  if (stored === undefined || 'failure' in stored) return undefined
  const trees = new Map(
    stored.rows.map(([page, table, columns]) => [page, { table: String(table), columns: String(columns) }]),
  )
  const isRepeated = steps.at(-2)?.sql === steps.at(-1)?.sql
  const scans = routinesOf(explained).flatMap((routine, at) => {
    const loops = loopsOf(routine)
    return (at > 0 || isRepeated ? loops : innerLoops(loops)).slice(0, LOOPS_MAX).flatMap((loop) => {
      const tree = trees.get(loop.source?.p2 ?? 0)
      if (tree === undefined || routine[loop.first - 1]?.opcode !== 'Rewind') return []
      return [{ table: tree.table, columns: comparedColumns(routine, loop, JSON.parse(tree.columns)) }]
    })
  })
  const statements = scans.flatMap(({ table, columns }) => {
    const usable = columns.filter(({ isMistyped }) => !isMistyped)
    return usable.length === 0 ? [] : [createIndex(table, usable)]
  })
  const mistyped = scans.flatMap(({ table, columns }) =>
    columns.filter(({ isMistyped }) => isMistyped).map(({ name }) => [table, name].map(quoteIdentifier).join('.')),
  )
  return { statements: firstOf(statements).join('; '), mistyped: firstOf(mistyped).join(', ') }
}

const firstOf = (texts: readonly string[]): readonly string[] => [...new Set(texts)].slice(0, INDEXES_MAX)

const comparedColumns = (
  routine: Routine,
  { first, last }: Loop,
  stored: readonly StoredColumn[],
): readonly Compared[] => {
  const inRegister = new Map<number, StoredColumn | undefined>()
  const compared = new Map<string, Compared>()
  for (const { opcode, p1, p2, p3, p4, p5 } of routine.slice(first, last.address)) {
    if (opcode === 'Column') inRegister.set(p3, p1 === last.p1 ? stored[p2] : undefined)
    if (opcode !== 'Ne' || p2 !== last.address) continue
    const [name, type] = inRegister.get(p1) ?? inRegister.get(p3) ?? []
    inRegister.clear()
    if (typeof name !== 'string') continue
    const collation = /^(?:NOCASE|RTRIM)/.exec(String(p4))?.[0]
    const term = quoteIdentifier(name) + (collation === undefined ? '' : ` COLLATE ${collation}`)
    const isMistyped = (p5 & AFFINITY.mask) >= AFFINITY.numeric && NOT_NUMERIC.test(type ?? '')
    compared.set(name, { name, term, isMistyped })
  }
  return [...compared.values()]
}

const createIndex = (table: string, columns: readonly Compared[]): string => {
  const name = quoteIdentifier([table, ...columns.map(({ name }) => name)].join('_'))
  return `CREATE INDEX ${name} ON ${quoteIdentifier(table)} (${columns.map(({ term }) => term).join(', ')})`
}
