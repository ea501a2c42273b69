import { writeError } from './errors.js'
import { hasFailed } from './executor.js'
import type { StepOutcome } from './progress.js'
import { hasManyValues, writeColumns, writeRowid, writeRows } from './results.js'
import type { WireBatch } from './wire.js'

/** One entry of a cursor: the beginning or the end of a step, one of its rows, or why it failed. */
export type CursorEntry = Readonly<Record<string, unknown>>

/** What a batch gave, as a cursor tells it: piece by piece, and nothing of the steps that were skipped. */
export const cursorEntries = ({ steps }: WireBatch, outcomes: readonly StepOutcome[]): readonly CursorEntry[] => {
  const isLate = hasManyValues(outcomes)
  return outcomes.flatMap((outcome, step): readonly CursorEntry[] => {
    if (outcome === undefined) return []
    if (hasFailed(outcome)) return [{ type: 'step_error', step, error: writeError(outcome.error) }]
    const rows = steps[step]?.stmt.want_rows === false ? [] : writeRows(outcome, isLate)
    return [
      { type: 'step_begin', step, cols: writeColumns(outcome) },
      ...rows.map((row) => ({ type: 'row', row })),
      {
        type: 'step_end',
        affected_row_count: outcome.rowsAffected,
        last_insert_rowid: writeRowid(outcome),
      },
    ]
  })
}
