import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { useResource } from '../../hooks.js'
import { type DatabaseRef, databaseHref, pageIn, type Query } from '../../routes.js'
import { useSession } from '../../session.js'
import { Select, Snippet } from '../../ui/fields.js'
import { Icon } from '../../ui/icons.js'
import { Empty, Loaded } from '../../ui/page.js'
import { type Column, Pager, Table } from '../../ui/table.js'
import { Cell, kindOf } from './cell.js'
import { useLiveRows } from './live-rows.js'
import { open } from './open.js'
import { RowDialog } from './row-dialog.js'
import { countRows, readTable, type Selection, selectPage, type TableInfo, TESTS } from './table-sql.js'

const PAGE_SIZE = 50

type Row = readonly SqlValue[]

interface RowsProps {
  readonly of: DatabaseRef
  readonly query: URLSearchParams
}

/** The tables of a database, and the rows of one. All its reads are peeks. The rows and their count follow changes. */
export const Rows = ({ of, query }: RowsProps): JSX.Element => {
  const schema = useResource(async (session, signal) => (await open(session, of)).schema({ peek: true, signal }), [of])
  return (
    <Loaded resource={schema}>
      {({ tables }) => {
        const name = query.get('table') ?? tables[0]?.name
        if (name === undefined) {
          return (
            <div class="card">
              <Empty
                title="No tables yet"
                actions={
                  <a class="button primary" href={databaseHref(of, 'sql')}>
                    Open the SQL editor
                  </a>
                }
              >
                Create the first one with `CREATE TABLE`.
              </Empty>
            </div>
          )
        }
        const definition = tables.find((table) => table.name === name)?.sql
        return (
          <div class="browser">
            <nav aria-label="Tables">
              {tables.map((table) => (
                <a
                  key={table.name}
                  href={databaseHref(of, 'rows', { table: table.name })}
                  aria-current={table.name === name ? 'page' : undefined}
                >
                  <span>{table.name}</span> {table.type === 'view' && <small>view</small>}
                </a>
              ))}
            </nav>
            <div key={name} class="stack">
              <OneTable of={of} query={query} name={name} onRefresh={schema.reload} />
              {definition && (
                <details>
                  <summary>Definition</summary>
                  <Snippet text={definition} />
                </details>
              )}
            </div>
          </div>
        )
      }}
    </Loaded>
  )
}

interface TableProps extends RowsProps {
  /** The user asks for the present state, which may have other tables and columns. */
  readonly onRefresh: () => void
}

const OneTable = ({ of, query, name, onRefresh }: TableProps & { readonly name: string }): JSX.Element => {
  const table = useResource(async (session) => readTable(await open(session, of), name), [of, name])
  const refresh = (): void => {
    table.reload()
    onRefresh()
  }
  return <Loaded resource={table}>{(info) => <Grid of={of} query={query} table={info} onRefresh={refresh} />}</Loaded>
}

const selectionIn = (query: URLSearchParams, { columns }: TableInfo): Selection => ({
  column: columns.find(({ name }) => name === query.get('column')),
  test: TESTS.find((test) => test === query.get('test')) ?? 'contains',
  text: query.get('value') ?? '',
  sort: columns.find(({ name }) => name === query.get('sort')),
  isDescending: query.get('order') === 'desc',
})

const Grid = ({ of, query, table, onRefresh }: TableProps & { readonly table: TableInfo }): JSX.Element => {
  const { mayWrite } = useSession()
  const [page, selection] = [pageIn(query), selectionIn(query, table)]
  const rows = useLiveRows(of, selectPage(table, selection, { limit: PAGE_SIZE + 1, offset: (page - 1) * PAGE_SIZE }))
  // By itself: counting a large table takes long, and the rows need not wait for it.
  const count = useLiveRows(of, countRows(table, selection))
  const [edited, setEdited] = useState<{ readonly key: Row | undefined } | undefined>(undefined)
  const reload = (): void => {
    rows.reload()
    count.reload()
    onRefresh()
  }
  const hrefWith = (changes: Query): string =>
    databaseHref(of, 'rows', { ...Object.fromEntries(query), table: table.name, page: undefined, ...changes })
  const keyLength = table.key.length
  const columnsFor = (shown: readonly Row[]): readonly (Column<Row> | false)[] => [
    keyLength > 0 && {
      label: 'Actions',
      kind: 'bare tight',
      cell: (row) => (
        <button
          type="button"
          class="quiet"
          aria-label={`${mayWrite ? 'Edit' : 'Show'} row ${row.slice(0, keyLength).join(', ')}`}
          onClick={() => setEdited({ key: row.slice(0, keyLength) })}
        >
          <Icon name={mayWrite ? 'edit' : 'move'} />
        </button>
      ),
    },
    ...table.columns.map((column, at): Column<Row> => {
      const isSorted = column === selection.sort
      return {
        label: column.name,
        kind: kindOf(shown, keyLength + at),
        sortHref: hrefWith({ sort: column.name, order: isSorted && !selection.isDescending ? 'desc' : undefined }),
        sorted: !isSorted ? undefined : selection.isDescending ? 'descending' : 'ascending',
        cell: (row) => <Cell value={row[keyLength + at]} />,
      }
    }),
  ]
  const total = count.isLoading || count.value === undefined ? undefined : Number(count.value[0]?.[0])
  return (
    <>
      <div class="toolbar">
        <Filter table={table} selection={selection} onChange={(changes) => location.assign(hrefWith(changes))} />
        <div class="actions">
          <button type="button" onClick={reload}>
            Refresh
          </button>
          {mayWrite && keyLength > 0 && (
            <button type="button" class="primary" onClick={() => setEdited({ key: undefined })}>
              <Icon name="add" />
              Add row
            </button>
          )}
        </div>
      </div>
      <Loaded resource={rows}>
        {(all) => {
          const shown = all.slice(0, PAGE_SIZE)
          return (
            <div class="card flush data" aria-busy={rows.isLoading}>
              <Table label={`Rows of ${table.name}`} rows={shown} columns={columnsFor(shown)} />
              {shown.length === 0 && page === 1 ? (
                <Empty
                  title={selection.text === '' && !selection.test.startsWith('is') ? 'No rows yet' : 'No row matches'}
                />
              ) : (
                <Pager
                  page={page}
                  size={PAGE_SIZE}
                  count={shown.length}
                  total={total}
                  hasNext={all.length > PAGE_SIZE}
                  onPage={(next) => location.assign(hrefWith({ page: next }))}
                />
              )}
            </div>
          )
        }}
      </Loaded>
      {edited && (
        <RowDialog of={of} table={table} rowKey={edited.key} onChanged={reload} onClose={() => setEdited(undefined)} />
      )}
    </>
  )
}

const Filter = ({
  table,
  selection,
  onChange,
}: {
  readonly table: TableInfo
  readonly selection: Selection
  readonly onChange: (changes: Query) => void
}): JSX.Element => {
  const [column, setColumn] = useState(selection.column?.name ?? '')
  const [test, setTest] = useState(selection.test)
  const [value, setValue] = useState(selection.text)
  // The address also changes with the browser's buttons.
  useEffect(() => {
    setColumn(selection.column?.name ?? '')
    setTest(selection.test)
    setValue(selection.text)
  }, [selection.column?.name, selection.test, selection.text])
  const submit = (event: Event): void => {
    event.preventDefault()
    onChange({ column, test: test === 'contains' ? undefined : test, value })
  }
  return (
    <form class="toolbar" aria-label="Filter" onSubmit={submit}>
      <Select
        label="Column"
        isBare
        options={[['', 'any column'], ...table.columns.map(({ name }) => [name, name] as const)]}
        value={column}
        onChange={setColumn}
      />
      <Select label="Test" isBare options={TESTS.map((name) => [name, name])} value={test} onChange={setTest} />
      {!test.startsWith('is') && (
        <input
          type="search"
          aria-label="Value"
          placeholder="Value"
          maxLength={1_000}
          value={value}
          onInput={(event) => setValue(event.currentTarget.value)}
        />
      )}
      <button type="submit">Filter</button>
    </form>
  )
}
