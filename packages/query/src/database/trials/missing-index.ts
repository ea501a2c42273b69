import type { ViewStep } from '@dbcluster/reader'
import { quoteIdentifier } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { innerLoops, type Loop, loopsOf, type Program, programsOf } from './bytecode.js'
import { inspect } from './open-view.js'

/** The loops of a program that are examined, and the indexes that a hint names. */
const LOOPS_MAX = 100
const INDEXES_MAX = 5

/** Definitions that take no time, and that a later statement may need. */
const DEFINITION =
  /^(?:CREATE\s+(?:TRIGGER|VIEW|TABLE[^(]*\((?!.*\bselect\b))|ALTER\s+TABLE\b.*\b(?:ADD|RENAME)\b|DROP\s+INDEX)/is

/** The columns of each table and index in their stored order. A table without rowids is stored as an index. */
const STORED_COLUMNS = `SELECT rootpage, tbl_name, coalesce(
    nullif((SELECT json_group_array(name) FROM pragma_index_xinfo(s.name)), '[]'),
    (SELECT json_group_array(name) FROM pragma_table_xinfo(s.name) WHERE hidden <> 2))
  FROM sqlite_schema AS s WHERE rootpage > 1 AND tbl_name NOT GLOB 'sqlite_*'`

/**
 * Finds a scan that a statement repeats to find rows by equal values, also in its triggers and foreign keys.
 * @param steps of a request, up to the slow one
 * @returns the `CREATE INDEX` that would replace that scan
 */
export const missingIndex = async (execution: Execution, steps: readonly ViewStep[]): Promise<string | undefined> => {
  const definitions = steps.slice(0, -1).flatMap(({ sql }) => (DEFINITION.test(sql) ? [{ sql }] : []))
  const questions = [{ sql: `EXPLAIN ${steps.at(-1)?.sql}` }, { sql: STORED_COLUMNS }]
  const outcomes = await inspect(execution, [...definitions, ...questions], execution.deadline.leftMs() / 2)
  const [explained, stored] = outcomes.slice(definitions.length)
  if (stored === undefined || 'failure' in stored) return undefined
  const trees = new Map(
    stored.rows.map(([page, table, columns]) => [page, { table: String(table), columns: String(columns) }]),
  )
  const isRepeated = steps.at(-2)?.sql === steps.at(-1)?.sql
  const indexes = programsOf(explained).flatMap((program, at) => {
    const loops = loopsOf(program)
    return (at > 0 || isRepeated ? loops : innerLoops(loops)).slice(0, LOOPS_MAX).flatMap((loop) => {
      const tree = trees.get(loop.source?.p2 ?? 0)
      if (tree === undefined || program[loop.first - 1]?.opcode !== 'Rewind') return []
      const names = JSON.parse(tree.columns) as readonly (string | null)[]
      const columns = [...new Set(comparedColumns(program, loop))].flatMap((column) => names[column] ?? [])
      return columns.length === 0 ? [] : [createIndex(tree.table, columns)]
    })
  })
  return [...new Set(indexes)].slice(0, INDEXES_MAX).join('; ') || undefined
}

/** The columns for which a loop skips a row unless they equal some value. */
const comparedColumns = (program: Program, { first, last }: Loop): readonly number[] => {
  const inRegister = new Map<number, number | undefined>()
  return program.slice(first, last.address).flatMap(({ opcode, p1, p2, p3 }) => {
    if (opcode === 'Column') inRegister.set(p3, p1 === last.p1 ? p2 : undefined)
    if (opcode !== 'Ne' || p2 !== last.address) return []
    const column = inRegister.get(p1) ?? inRegister.get(p3)
    inRegister.clear()
    return column ?? []
  })
}

const createIndex = (table: string, columns: readonly string[]): string =>
  `CREATE INDEX ${quoteIdentifier([table, ...columns].join('_'))} ON ${quoteIdentifier(table)} (${columns.map(quoteIdentifier).join(', ')})`
