import type { ListFilters } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatNumber } from '../../format.js'
import { useResource } from '../../hooks.js'
import { Age } from '../../ui/figures.js'
import { Empty, Loaded } from '../../ui/page.js'
import { Pager, Table } from '../../ui/table.js'
import { DatabaseLink, refOf } from '../names.js'

const PAGE_SIZE = 50

/** Databases that are gone and still have a backup. */
export const DeletedDatabases = ({ filters }: { readonly filters: ListFilters }): JSX.Element => {
  // The cursors that led to this page. Going back drops the last one.
  const [cursors, setCursors] = useState<readonly string[]>([])
  const cursor = cursors.at(-1)
  const request = { ...filters, exists: false, limit: PAGE_SIZE, ...(cursor && { cursor }) }
  const resource = useResource(
    (session, signal) => session.client().backups.listPage({ ...request, signal }),
    [request],
  )
  return (
    <Loaded resource={resource}>
      {({ databases: rows, nextCursor: next }) => {
        const turnTo = (page: number): void => setCursors([...cursors, ...(next ? [next] : [])].slice(0, page - 1))
        return (
          <div class="card flush">
            {rows.length === 0 && cursor === undefined ? (
              <Empty title="No deleted database has a backup">
                Those that have one appear here, and can be restored.
              </Empty>
            ) : (
              <>
                <Table
                  label="Deleted databases"
                  rows={rows}
                  columns={[
                    {
                      label: 'Name',
                      kind: 'grow',
                      cell: ({ database }) => <DatabaseLink to={refOf(database)} tab="backups" />,
                    },
                    { label: 'Backups', kind: 'number', cell: ({ backups }) => formatNumber(backups) },
                    { label: 'Stored', kind: 'number', cell: ({ storedBytes }) => formatBytes(storedBytes) },
                    { label: 'Last backup', kind: 'number', cell: ({ last }) => <Age time={last?.takenAt ?? null} /> },
                  ]}
                />
                <Pager
                  page={cursors.length + 1}
                  size={PAGE_SIZE}
                  count={rows.length}
                  total={next === null ? cursors.length * PAGE_SIZE + rows.length : undefined}
                  hasNext={next !== null && !resource.isLoading}
                  onPage={turnTo}
                />
              </>
            )}
          </div>
        )
      }}
    </Loaded>
  )
}
