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
export const DeletedDatabases = ({ search }: { readonly search: string }): JSX.Element => {
  const resource = useResource((session, signal) => session.client().backups.list({ signal }), [])
  const [page, setPage] = useState(1)
  return (
    <Loaded resource={resource}>
      {(all) => {
        const deleted = all.filter(({ exists, database }) => !exists && database.includes(search.trim().toLowerCase()))
        const rows = deleted.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)
        return (
          <div class="card flush">
            {deleted.length === 0 ? (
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
                    { label: 'Stored', kind: 'number', cell: ({ stored_bytes }) => formatBytes(stored_bytes) },
                    { label: 'Last backup', kind: 'number', cell: ({ last }) => <Age time={last?.taken_at ?? null} /> },
                  ]}
                />
                <Pager
                  page={page}
                  size={PAGE_SIZE}
                  count={rows.length}
                  total={deleted.length}
                  hasNext={page * PAGE_SIZE < deleted.length}
                  onPage={setPage}
                />
              </>
            )}
          </div>
        )
      }}
    </Loaded>
  )
}
