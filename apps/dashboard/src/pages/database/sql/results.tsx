import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatMs } from '../../../format.js'
import { Badge } from '../../../ui/figures.js'
import { Icon } from '../../../ui/icons.js'
import { Failure } from '../../../ui/page.js'
import { Pager, Table } from '../../../ui/table.js'
import { Cell, kindOf } from '../cell.js'
import { download } from '../download.js'
import { Plan } from '../plan.js'
import { toCsv, toJson } from './result-files.js'
import type { Outcome } from './script.js'

const PAGE_SIZE = 100
const PLAN_COLUMNS = 'id,parent,notused,detail'

type Rows = readonly (readonly SqlValue[])[]

/** What one statement did. @param name of the database, for downloads */
export const Result = ({ outcome, name }: { readonly outcome: Outcome; readonly name: string }): JSX.Element => {
  const { sql, columns, values, error, isUndone } = outcome
  const isPlan = columns?.join() === PLAN_COLUMNS
  const hasRows = columns !== undefined && values !== undefined && columns.length > 0 && !isPlan
  const save = (extension: 'csv' | 'json'): JSX.Element => (
    <button
      type="button"
      class="quiet"
      aria-label={`Download as ${extension.toUpperCase()}`}
      onClick={() =>
        download(new Blob([(extension === 'csv' ? toCsv : toJson)(columns ?? [], values ?? [])]), name, extension)
      }
    >
      <Icon name="download" />
      {extension.toUpperCase()}
    </button>
  )
  return (
    <article class="card flush data result">
      <header>
        <code>{sql.slice(0, 300)}</code>
        <div class="actions">
          {isUndone && <Badge tone="warning">rolled back</Badge>}
          {error === undefined && !isPlan && <span class="dim">{describe(outcome)}</span>}
          {hasRows && save('csv')}
          {hasRows && save('json')}
        </div>
      </header>
      <Failure error={error} />
      {hasRows && <Grid columns={columns} rows={values} />}
      {isPlan && <Plan rows={values ?? []} />}
    </article>
  )
}

const describe = ({ sql, columns, values, rowsAffected = 0, durationMs }: Outcome): string => {
  const changes = rowsAffected > 0 || /^(?:insert|update|delete|replace)\b/i.test(sql)
  const what = changes
    ? `${formatCount(rowsAffected, 'row')} changed`
    : columns?.length
      ? formatCount(values?.length ?? 0, 'row')
      : 'Done'
  return durationMs === undefined ? what : `${what} in ${formatMs(durationMs)}`
}

const Grid = ({ columns, rows }: { readonly columns: readonly string[]; readonly rows: Rows }): JSX.Element => {
  const [page, setPage] = useState(1)
  const shown = rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)
  return (
    <>
      <Table<readonly SqlValue[]>
        label="Result"
        rows={shown}
        columns={columns.map((label, at) => ({
          label,
          kind: kindOf(shown, at),
          cell: (row) => <Cell value={row[at]} />,
        }))}
      />
      {rows.length > PAGE_SIZE && (
        <Pager page={page} size={PAGE_SIZE} count={shown.length} total={rows.length} onPage={setPage} />
      )}
    </>
  )
}
