import type { DatabasePage, DatabaseSummary } from '@dbcluster/client'
import { DATABASE_FILTERS, DATABASE_SORTS, type DatabaseSort } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatMs, formatNumber } from '../../format.js'
import { LIVE_MS, useResource } from '../../hooks.js'
import { hrefOf, pageIn, type Query } from '../../routes.js'
import { useSession } from '../../session.js'
import { SearchField, Segments } from '../../ui/fields.js'
import { Age, DatabaseBadges } from '../../ui/figures.js'
import { Icon } from '../../ui/icons.js'
import { Empty, Loaded, Page, SilentNodes } from '../../ui/page.js'
import { type Column, Pager, Table } from '../../ui/table.js'
import { DatabaseLink } from '../names.js'
import { DeletedDatabases } from './deleted.js'
import { ImportDialog, useDroppedFile } from './import-database.js'
import { CreateDialog } from './new-database.js'
import { filtersIn } from './search.js'

const PAGE_SIZE = 50

const FILTERS = [
  ['', 'All'],
  ['awake', 'Awake'],
  ['asleep', 'Asleep'],
  ['unhealthy', 'Unhealthy'],
  ['deleted', 'Deleted'],
] as const

/** Who is big, busy, awake, unhealthy? */
export const DatabasesPage = ({ query }: { readonly query: URLSearchParams }): JSX.Element => {
  const session = useSession()
  const mayCreate = session.mayWrite && session.who.mayCreate
  const [dialog, setDialog] = useState<'create' | 'import' | undefined>(undefined)
  const dropped = useDroppedFile(mayCreate, () => setDialog((open) => open ?? 'import'))
  const hrefWith = (changes: Query): string =>
    hrefOf('databases', { ...Object.fromEntries(query), page: undefined, ...changes })
  const filters = FILTERS.filter(([name]) => name !== 'deleted' || session.isAdmin)
  const [filter] = filters.find(([name]) => name === query.get('filter')) ?? FILTERS[0]
  const search = query.get('search') ?? ''
  const close = (): void => {
    setDialog(undefined)
    dropped.forget()
  }
  const actions = mayCreate && (
    <>
      <button type="button" onClick={() => setDialog('import')}>
        <Icon name="upload" />
        Import
      </button>
      <button type="button" class="primary" onClick={() => setDialog('create')}>
        <Icon name="add" />
        Create database
      </button>
    </>
  )
  return (
    <Page
      title="Databases"
      actions={
        <>
          <a class="button" href={hrefOf('query', { search })}>
            <Icon name="run" />
            Query many
          </a>
          {actions}
        </>
      }
    >
      <div class="toolbar">
        <SearchField
          label="Search by name"
          placeholder="Name, tenant-* or plan=pro"
          value={search}
          onChange={(text) => location.replace(hrefWith({ search: text }))}
        />
        <Segments
          label="Show"
          options={filters}
          value={filter}
          onChange={(chosen) => location.assign(hrefWith({ filter: chosen }))}
        />
      </div>
      {filter === 'deleted' ? (
        <DeletedDatabases key={search} filters={filtersIn(search)} />
      ) : (
        <List query={query} hrefWith={hrefWith} mayCreate={mayCreate} />
      )}
      {dropped.isOver && <div class="drop">Drop a SQLite file, a SQL dump or CSV to import it</div>}
      {dialog === 'create' && <CreateDialog onClose={close} />}
      {dialog === 'import' && <ImportDialog dropped={dropped.file} onClose={close} />}
    </Page>
  )
}

interface ListProps {
  readonly query: URLSearchParams
  readonly hrefWith: (changes: Query) => string
  readonly mayCreate: boolean
}

const List = ({ query, hrefWith, mayCreate }: ListProps): JSX.Element => {
  const page = pageIn(query)
  const search = query.get('search')?.trim() ?? ''
  const filter = DATABASE_FILTERS.find((name) => name === query.get('filter'))
  const sort = DATABASE_SORTS.find((name) => name === query.get('sort')) ?? 'name'
  const request = {
    sort,
    limit: PAGE_SIZE,
    offset: (page - 1) * PAGE_SIZE,
    ...filtersIn(search),
    ...(filter && { filter }),
  }
  const resource = useResource(
    (session, signal) => session.client().databases.page(request, { signal }),
    [request],
    LIVE_MS,
  )
  const by = (name: DatabaseSort): Pick<Column<unknown>, 'sortHref' | 'sorted'> => ({
    sortHref: hrefWith({ sort: name === 'name' ? undefined : name }),
    sorted: name !== sort ? undefined : name === 'name' ? 'ascending' : 'descending',
  })
  const content = ({ databases, total }: DatabasePage): JSX.Element => {
    if (total === 0 && (search || filter))
      return <Empty title="No database matches">Change the search or the filter.</Empty>
    if (total === 0) {
      return (
        <Empty title="No databases yet">
          {mayCreate
            ? 'Create one, or drop a SQLite file here. Applications also create them with their first statement.'
            : 'Your credential sees none, and may not create one.'}
        </Empty>
      )
    }
    return (
      <>
        <Table
          label="Databases"
          rows={databases}
          keyOf={({ app, database }) => `${app}_${database}`}
          columns={columnsWith(by)}
        />
        <Pager
          page={page}
          size={PAGE_SIZE}
          count={databases.length}
          total={total}
          onPage={(next) => location.assign(hrefWith({ page: next }))}
        />
      </>
    )
  }
  return (
    <Loaded resource={resource}>
      {(value) => (
        <>
          <SilentNodes nodes={value.silentNodes} />
          <div class="card flush" aria-busy={resource.isLoading}>
            {content(value)}
          </div>
        </>
      )}
    </Loaded>
  )
}

const figure = (value: number, format: (value: number) => string = formatNumber): JSX.Element => (
  <span class={value === 0 ? 'dim' : undefined}>{format(value)}</span>
)

/** Longer labels would widen the table. */
const LABELS_MAX_CHARS = 32

const Name = ({ of }: { readonly of: DatabaseSummary }): JSX.Element => {
  const labels = Object.entries(of.labels ?? {})
    .map((label) => label.join('='))
    .join(' ')
  const shown = labels.length > LABELS_MAX_CHARS ? `${labels.slice(0, LABELS_MAX_CHARS)}…` : labels
  return (
    <>
      <DatabaseLink to={of} />
      {labels !== '' && <small title={labels}>{shown}</small>}
    </>
  )
}

const columnsWith = (
  by: (name: DatabaseSort) => Pick<Column<unknown>, 'sortHref' | 'sorted'>,
): readonly Column<DatabaseSummary>[] => [
  { label: 'Name', ...by('name'), cell: (one) => <Name of={one} /> },
  { label: 'Status', cell: (one) => <DatabaseBadges of={one} /> },
  {
    label: 'Awake because',
    kind: 'grow cut wide dim',
    cell: ({ awakeBecause }) => <span title={awakeBecause ?? undefined}>{awakeBecause}</span>,
  },
  { label: 'Data', kind: 'number', ...by('size'), cell: ({ dataBytes }) => formatBytes(dataBytes) },
  { label: 'Log', kind: 'number wide dim', cell: ({ logBytes }) => formatBytes(logBytes) },
  { label: 'Statements', kind: 'number', ...by('requests'), cell: ({ reads, writes }) => figure(reads + writes) },
  { label: 'Time', kind: 'number', ...by('time'), cell: ({ timeMs }) => figure(timeMs, formatMs) },
  { label: 'Errors', kind: 'number', ...by('errors'), cell: ({ errors }) => figure(errors) },
  { label: 'Last query', kind: 'number', cell: ({ lastQuery }) => <Age time={lastQuery} /> },
]
