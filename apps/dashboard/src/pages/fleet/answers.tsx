import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../format.js'
import { Notice } from '../../ui/page.js'
import { Pager, Table } from '../../ui/table.js'
import { Result } from '../database/sql/results.js'
import { DatabaseLink } from '../names.js'
import { type Found, ROWS_MAX } from './read-many.js'

const FAILURES_PER_PAGE = 5
const NAMES_SHOWN = 3

/** `8 of 10 databases read, 2 failed.` */
export const summarize = ({ chosen: { names }, read, failures }: Found): string => {
  if (names.length === 0) return 'No database is selected.'
  const failed = failures.length === 0 ? '' : `, ${formatNumber(failures.length)} failed`
  return `${formatNumber(read)} of ${formatCount(names.length, 'database')} read${failed}.`
}

interface AnswersProps {
  readonly app: string
  readonly found: Found
  readonly isRunning: boolean
}

/** The rows of a query over many databases, and each reason why it lacks some. */
export const Answers = ({ app, found, isRunning }: AnswersProps): JSX.Element => {
  const { sql, chosen, columns, values, failures, read } = found
  const total = chosen.names.length
  const left = total - read - failures.length
  return (
    <>
      {isRunning && (
        <div class="progress">
          <progress aria-label="Progress" max={total} value={total - left} />
        </div>
      )}
      {chosen.templates.length + chosen.copies.length > 0 && (
        <p class="dim">
          {leftOut('Templates', chosen.templates)} {leftOut('Branches and restored copies', chosen.copies)}
        </p>
      )}
      {!isRunning && read < total && (
        <Notice tone="warning">
          <strong>The result lacks {formatCount(total - read, 'database')}.</strong>
          {left > 0 && (
            <p>
              The query{' '}
              {values.length >= ROWS_MAX ? `reached the limit of ${formatNumber(ROWS_MAX)} rows` : 'was stopped'} with{' '}
              {formatCount(left, 'database')} to go.
            </p>
          )}
        </Notice>
      )}
      {failures.length > 0 && <Failures app={app} found={found} />}
      {!isRunning && columns && (
        <Result outcome={{ sql, columns: ['database', ...columns], values }} name="databases" />
      )}
    </>
  )
}

const leftOut = (what: string, names: readonly string[]): string => {
  if (names.length === 0) return ''
  const more = names.length > NAMES_SHOWN ? ` and ${formatNumber(names.length - NAMES_SHOWN)} more` : ''
  return `${what} left out: ${names.slice(0, NAMES_SHOWN).join(', ')}${more}.`
}

const Failures = ({ app, found: { failures } }: Omit<AnswersProps, 'isRunning'>): JSX.Element => {
  const [page, setPage] = useState(1)
  const rows = failures.slice((page - 1) * FAILURES_PER_PAGE, page * FAILURES_PER_PAGE)
  return (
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
        <Pager
          page={page}
          size={FAILURES_PER_PAGE}
          count={rows.length}
          total={failures.length}
          hasNext={page * FAILURES_PER_PAGE < failures.length}
          onPage={setPage}
        />
      )}
    </div>
  )
}
