import type { StatementUsage } from '@dbcluster/client'
import type { JSX } from 'preact'
import { formatMs, formatNumber, formatTime } from '../../format.js'
import { LIVE_MS, useResource } from '../../hooks.js'
import type { DatabaseRef } from '../../routes.js'
import { Badge, Bar } from '../../ui/figures.js'
import { Empty, Loaded, SilentNodes } from '../../ui/page.js'
import { type Column, Table } from '../../ui/table.js'
import { open } from './open.js'

/** The statements that take the most time. */
export const Queries = ({ of }: { readonly of: DatabaseRef }): JSX.Element => {
  const usage = useResource(async (session, signal) => (await open(session, of)).usage({ signal }), [of], LIVE_MS)
  return (
    <Loaded resource={usage}>
      {({ statements, since, silent_nodes }) => (
        <>
          <SilentNodes nodes={silent_nodes} />
          <div class="card flush">
            {statements.length === 0 ? (
              <Empty title="No statements yet">They appear here without their values, with count and time.</Empty>
            ) : (
              <Table
                label="Top queries"
                rows={statements}
                keyOf={({ fingerprint }) => fingerprint}
                columns={columnsFor(statements)}
              />
            )}
          </div>
          <p class="dim">
            Since {formatTime(since)}. A full scan reads the whole table; an index on the columns of its condition may
            avoid that.
          </p>
        </>
      )}
    </Loaded>
  )
}

const columnsFor = (statements: readonly StatementUsage[]): readonly Column<StatementUsage>[] => {
  const allMs = statements.reduce((sum, { total_ms }) => sum + total_ms, 0)
  return [
    {
      label: 'Statement',
      kind: 'grow statement',
      cell: ({ fingerprint, full_scan }) => (
        <>
          <code>{fingerprint}</code> {full_scan && <Badge tone="warning">full scan</Badge>}
        </>
      ),
    },
    {
      label: 'Total time',
      kind: 'number',
      sorted: 'descending',
      cell: ({ total_ms }) => (
        <div class="use">
          {formatMs(total_ms)}
          <Bar share={total_ms / allMs} />
        </div>
      ),
    },
    { label: 'Count', kind: 'number', cell: ({ count }) => formatNumber(count) },
    { label: 'Mean', kind: 'number', cell: ({ total_ms, count }) => formatMs(total_ms / count) },
    { label: 'p99', kind: 'number', cell: ({ p99_ms }) => formatMs(p99_ms) },
    { label: 'Rows', kind: 'number', cell: ({ rows }) => formatNumber(rows) },
    {
      label: 'Errors',
      kind: 'number',
      cell: ({ errors }) => <span class={errors === 0 ? 'dim' : undefined}>{formatNumber(errors)}</span>,
    },
  ]
}
