import type { SqlValue, WriteResult } from '@dbcluster/protocol'
import { writeError } from './errors.js'
import { hasFailed, insertedId, type Success } from './executor.js'
import type { StepOutcome } from './progress.js'
import { writeValue } from './values.js'

type Fields = Readonly<Record<string, unknown>>

/** The columns of a result. */
export const writeColumns = ({ columns = [], types }: Pick<WriteResult, 'columns' | 'types'>): readonly Fields[] =>
  columns.map((name, at) => ({ name, decltype: types?.[at] ?? null }))

/** Results with more values get {@link LateRow}s. An object for each value of the largest result would take 100 MB. */
const EARLY_VALUES_MAX = 10_000

type IsReal = (row: number, column: number) => boolean

const writeRow = (row: readonly SqlValue[], rowAt: number, isReal: IsReal): readonly Fields[] =>
  row.map((value, at) => writeValue(value, isReal(rowAt, at)))

/** A row that gets its form only when the message is written. */
export class LateRow {
  readonly #values: readonly SqlValue[]
  readonly #at: number
  readonly #isReal: IsReal

  constructor(values: readonly SqlValue[], at: number, isReal: IsReal) {
    this.#values = values
    this.#at = at
    this.#isReal = isReal
  }

  get length(): number {
    return this.#values.length
  }

  toJSON(): readonly Fields[] {
    return writeRow(this.#values, this.#at, this.#isReal)
  }
}

/** Whether the rows of these outcomes get their form late. */
export const hasManyValues = (outcomes: readonly StepOutcome[]): boolean => {
  let count = 0
  for (const one of outcomes) {
    if (one !== undefined && !hasFailed(one)) count += (one.rows?.length ?? 0) * (one.columns?.length ?? 0)
  }
  return count > EARLY_VALUES_MAX
}

/** The rows of a result. */
export const writeRows = (
  { rows = [], reals }: Pick<WriteResult, 'rows' | 'reals'>,
  isLate: boolean,
): readonly (LateRow | readonly Fields[])[] => {
  const marked = new Set(reals)
  const width = rows[0]?.length ?? 0
  const isReal: IsReal = (row, column) => marked.has(row * width + column)
  return rows.map((row, at) => (isLate ? new LateRow(row, at, isReal) : writeRow(row, at, isReal)))
}

/** The result of one statement. It has no `rows_read` and `rows_written`, because SQLite does not count the rows that it visits. */
export const writeResult = (result: Success, wantsRows: boolean, isLate = hasManyValues([result])): Fields => ({
  cols: writeColumns(result),
  rows: wantsRows ? writeRows(result, isLate) : [],
  affected_row_count: result.rowsAffected,
  last_insert_rowid: writeRowid(result),
  query_duration_ms: result.durationMs ?? 0,
})

/** A statement that inserted nothing has none. */
export const writeRowid = (result: WriteResult): string | null => insertedId(result)?.toString() ?? null

/** The result of a batch: each step has a result, an error, or neither if it was skipped. */
export const writeBatch = (outcomes: readonly StepOutcome[], wantsRows: (step: number) => boolean): Fields => {
  const isLate = hasManyValues(outcomes)
  return {
    step_results: outcomes.map((outcome, step) =>
      outcome === undefined || hasFailed(outcome) ? null : writeResult(outcome, wantsRows(step), isLate),
    ),
    step_errors: outcomes.map((outcome) =>
      outcome !== undefined && hasFailed(outcome) ? writeError(outcome.error) : null,
    ),
  }
}
