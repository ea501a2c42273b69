import type { WriteResult } from '@dbcluster/protocol'
import { writeError } from './errors.js'
import { hasFailed, type Success } from './executor.js'
import type { StepOutcome } from './progress.js'
import { isRealColumn, writeValue } from './values.js'

type Fields = Readonly<Record<string, unknown>>

/** The columns of a result. */
export const writeColumns = ({ columns = [], types }: Pick<WriteResult, 'columns' | 'types'>): readonly Fields[] =>
  columns.map((name, at) => ({ name, decltype: types?.[at] ?? null }))

/** The rows of a result. */
export const writeRows = ({
  rows = [],
  types,
  reals,
}: Pick<WriteResult, 'rows' | 'types' | 'reals'>): readonly (readonly Fields[])[] => {
  const byType = reals === undefined ? types?.map(isRealColumn) : undefined
  const marked = reals && new Set(reals)
  return rows.map((row, rowAt) =>
    row.map((value, at) => writeValue(value, marked?.has(rowAt * row.length + at) ?? byType?.[at] === true)),
  )
}

/** The result of one statement. It has no `rows_read` and `rows_written`, because SQLite does not count the rows that it visits. */
export const writeResult = (result: Success, wantsRows: boolean): Fields => ({
  cols: writeColumns(result),
  rows: wantsRows ? writeRows(result) : [],
  affected_row_count: result.rowsAffected,
  last_insert_rowid: writeRowid(result),
  query_duration_ms: result.durationMs ?? 0,
})

/** A statement that inserted nothing has none. */
export const writeRowid = ({ lastInsertId }: WriteResult): string | null =>
  lastInsertId === 0 ? null : String(lastInsertId)

/** The result of a batch: each step has a result, an error, or neither if it was skipped. */
export const writeBatch = (outcomes: readonly StepOutcome[], wantsRows: (step: number) => boolean): Fields => ({
  step_results: outcomes.map((outcome, step) =>
    outcome === undefined || hasFailed(outcome) ? null : writeResult(outcome, wantsRows(step)),
  ),
  step_errors: outcomes.map((outcome) =>
    outcome !== undefined && hasFailed(outcome) ? writeError(outcome.error) : null,
  ),
})
