import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../format.js'
import { Notice } from '../../ui/page.js'
import { Pager, Table } from '../../ui/table.js'
import { Result } from '../database/sql/results.js'
import { DatabaseLink } from '../names.js'
import { BYTES_MAX, type Found, ROWS_MAX, totalOf } from './read-many.js'

const FAILURES_PER_PAGE = 5
const NAMES_SHOWN = 3

/** `8 of 10 databases read, 2 failed.` */
export const summarize = (found: Found): string => {
  const total = totalOf(found)
  if (total === 0) return 'No database is selected.'
  const failed = found.failed === 0 ? '' : `, ${formatNumber(found.failed)} failed`
  return `${formatNumber(found.read)} of ${formatCount(total, 'database')} read${failed}.`
}

interface AnswersProps {
  readonly app: string
  readonly found: Found
  readonly isRunning: boolean
}

/** The rows of a query over many databases, and each reason why it lacks some. */
export const Answers = ({ app, found, isRunning }: AnswersProps): JSX.Element => {
  const { sql, chosen, columns, values, read, dropped, failed } = found
  const total = totalOf(found)
  const lacking = total - read + dropped
  return (
    <>
      {isRunning && (
        <div class="progress">
          <progress aria-label="Progress" max={total} value={read + failed} />
        </div>
      )}
      {chosen.templates.length + chosen.copies.length > 0 && (
        <p class="dim">
          {leftOut('Templates', chosen.templates)} {leftOut('Branches and restored copies', chosen.copies)}
        </p>
      )}
      {!isRunning && lacking > 0 && (
        <Notice tone="warning">
          <strong>The result lacks {formatCount(lacking, 'database')}.</strong>
          {dropped > 0 && <p>Earlier results had the rows of {formatCount(dropped, 'database')}.</p>}
          {found.state !== 'done' && <p>{describePause(found)}</p>}
        </Notice>
      )}
      {failed > 0 && <Failures app={app} found={found} />}
      {!isRunning && columns && (
        <Result outcome={{ sql, columns: ['database', ...columns], values }} name="databases" />
      )}
    </>
  )
}

const describePause = (found: Found): string => {
  const left = `${formatCount(totalOf(found) - found.read - found.failed, 'database')} to go`
  if (found.state !== 'full') return `The query was stopped with ${left}.`
  const limit = found.values.length >= ROWS_MAX ? `${formatNumber(ROWS_MAX)} rows` : `${BYTES_MAX / 2 ** 20} MiB`
  return `The query reached the limit of ${limit} with ${left}. Continue replaces these rows with the next ones, so download them first.`
}

const leftOut = (what: string, names: readonly string[]): string => {
  if (names.length === 0) return ''
  const more = names.length > NAMES_SHOWN ? ` and ${formatNumber(names.length - NAMES_SHOWN)} more` : ''
  return `${what} left out: ${names.slice(0, NAMES_SHOWN).join(', ')}${more}.`
}

const Failures = ({ app, found: { failures, failed } }: Omit<AnswersProps, 'isRunning'>): JSX.Element => {
  const [page, setPage] = useState(1)
  const rows = failures.slice((page - 1) * FAILURES_PER_PAGE, page * FAILURES_PER_PAGE)
  return (
    <>
      <div class="card flush">
        <Table
          label="Failures"
          rows={rows}
          columns={[
            { label: 'Failed in', cell: ({ database }) => <DatabaseLink to={{ app, database }} tab="sql" /> },
            { label: 'Error', kind: 'grow statement', cell: ({ reason }) => reason },
          ]}
        />
        {failures.length > FAILURES_PER_PAGE && (
          <Pager page={page} size={FAILURES_PER_PAGE} count={rows.length} total={failures.length} onPage={setPage} />
        )}
      </div>
      {failed > failures.length && (
        <p class="dim">
          The list has the first {formatNumber(failures.length)} of {formatNumber(failed)} failures.
        </p>
      )}
    </>
  )
}
