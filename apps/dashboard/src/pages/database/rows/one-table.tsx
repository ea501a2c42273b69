import type { JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import { useResource } from '../../../hooks.js'
import { type DatabaseRef, databaseHref, pageIn, type Query } from '../../../routes.js'
import { useSession } from '../../../session.js'
import { Grid, type GridColumn } from '../../../ui/grid.js'
import { Icon } from '../../../ui/icons.js'
import { Empty, Loaded } from '../../../ui/page.js'
import { Pager } from '../../../ui/table.js'
import { Cell, kindOf } from '../cell.js'
import { open } from '../open.js'
import { fitsOneLine, fromTyped, toShown } from '../values.js'
import { CellInput, EditBar, useCellEdit } from './cell-edit.js'
import { Filter } from './filter.js'
import { type Match, matchesIn, whereOfLink } from './links.js'
import { useLiveRows } from './live-rows.js'
import { RowDialog } from './row-dialog.js'
import {
  countRows,
  idOfRow,
  type PageRow,
  readTable,
  type Selection,
  seenOnPage,
  selectPage,
  type TableInfo,
  TESTS,
} from './table-sql.js'

const PAGE_SIZE = 50

interface TableProps {
  readonly of: DatabaseRef
  readonly query: URLSearchParams
  /** The user asks for the present state, which may have other tables and columns. */
  readonly onRefresh: () => void
}

/** The rows of one table or view that the address selects. */
export const OneTable = ({ of, query, name, onRefresh }: TableProps & { readonly name: string }): JSX.Element => {
  const table = useResource(async (session) => readTable(await open(session, of), name), [of, name])
  const refresh = (): void => {
    table.reload()
    onRefresh()
  }
  const allRows = <a href={databaseHref(of, 'rows', { table: name })}>Show all rows</a>
  return (
    <Loaded resource={table}>
      {(info) => {
        const selection = selectionIn(query, info)
        if (selection === undefined)
          return <Empty title={`The condition in this address does not fit the columns of ${name}`} actions={allRows} />
        return <Selected of={of} query={query} table={info} selection={selection} onRefresh={refresh} />
      }}
    </Loaded>
  )
}

const selectionIn = (query: URLSearchParams, { columns }: TableInfo): Selection | undefined => {
  const matches = matchesIn(
    query.get('where'),
    columns.map(({ name }) => name),
  )
  return (
    matches && {
      matches,
      column: columns.find(({ name }) => name === query.get('column')),
      test: TESTS.find((test) => test === query.get('test')) ?? 'contains',
      text: query.get('value') ?? '',
      sort: columns.find(({ name }) => name === query.get('sort')),
      isDescending: query.get('order') === 'desc',
    }
  )
}

const Selected = (props: TableProps & { readonly table: TableInfo; readonly selection: Selection }): JSX.Element => {
  const { of, query, selection, onRefresh } = props
  const { mayWrite } = useSession()
  const helpId = useId()
  const page = pageIn(query)
  const live = useLiveRows(
    of,
    selectPage(props.table, selection, { limit: PAGE_SIZE + 1, offset: (page - 1) * PAGE_SIZE }),
  )
  // By itself: counting a large table takes long, and the rows need not wait for it.
  const count = useLiveRows(of, countRows(props.table, selection))
  const liveRows = live.value?.slice(0, PAGE_SIZE) ?? []
  const { sheet, edit, begin } = useCellEdit(of, { table: props.table, rows: liveRows }, live.reload)
  const { table, rows } = sheet
  const [opened, setOpened] = useState<
    { readonly key: PageRow | undefined; readonly column?: string | undefined } | undefined
  >(undefined)
  const reload = (): void => {
    live.reload()
    count.reload()
    onRefresh()
  }
  const hrefWith = (changes: Query): string =>
    databaseHref(of, 'rows', { ...Object.fromEntries(query), table: table.name, page: undefined, ...changes })
  const keyLength = table.key.length
  const isEditable = mayWrite && keyLength > 0
  const openRow = (row: PageRow, column?: string): void => setOpened({ key: row.slice(0, keyLength), column })

  const opener: GridColumn<PageRow> = {
    head: <span>Actions</span>,
    kind: 'bare tight',
    cell: (row) => (
      <button
        type="button"
        class="quiet"
        tabIndex={-1}
        aria-label={`${mayWrite ? 'Edit' : 'Show'} row ${row.slice(0, keyLength).join(', ')}`}
        onClick={() => openRow(row)}
      >
        <Icon name="expand" />
      </button>
    ),
  }
  const columns = table.columns.map((column, index): GridColumn<PageRow> => {
    const at = keyLength + index
    const isSorted = column.name === selection.sort?.name
    const order = isSorted && !selection.isDescending ? 'desc' : undefined
    const editCell = (row: PageRow, typed?: string): void =>
      fitsOneLine(row[at] ?? null) ? begin(row, column, typed) : openRow(row, column.name)
    return {
      head: (
        <a href={hrefWith({ sort: column.name, order })} tabIndex={-1}>
          {column.isKey && <Icon name="keys" />}
          {column.name} <small>{column.type.toLowerCase()}</small>
        </a>
      ),
      kind: kindOf(rows, at),
      sorted: !isSorted ? undefined : selection.isDescending ? 'descending' : 'ascending',
      edit: isEditable && !column.isGenerated ? editCell : undefined,
      cell: (row) => (
        <div class="cell">
          <Cell value={row[at]} />
          <CellLinks of={of} table={table} row={row} column={column.name} />
          {edit?.column === column && edit.id === idOfRow(table, row) && <CellInput edit={edit} />}
        </div>
      ),
    }
  })
  const { matches = [] } = selection
  const isFiltered = selection.text !== '' || selection.test.startsWith('is') || matches.length > 0
  return (
    <>
      <div class="toolbar">
        <Filter table={table} selection={selection} onChange={(changes) => location.assign(hrefWith(changes))} />
        <div class="actions">
          <button type="button" onClick={reload}>
            Refresh
          </button>
          {isEditable && (
            <button type="button" class="primary" onClick={() => setOpened({ key: undefined })}>
              <Icon name="add" />
              Add row
            </button>
          )}
        </div>
      </div>
      {matches.length > 0 && (
        <p>
          Where <code>{matches.map(describeMatch).join(' and ')}</code>{' '}
          <a href={hrefWith({ where: undefined })}>Show all rows</a>
        </p>
      )}
      <Loaded resource={{ ...live, value: edit === undefined ? live.value : (live.value ?? []) }}>
        {(all) => (
          <div class="card flush data" aria-busy={live.isLoading}>
            <Grid
              label={`Rows of ${table.name}`}
              describedBy={helpId}
              rows={rows}
              columns={keyLength > 0 ? [opener, ...columns] : columns}
              idOf={(row, at) => (keyLength > 0 ? idOfRow(table, row) : String(at))}
              isEditing={edit !== undefined}
            />
            {edit !== undefined ? (
              <EditBar edit={edit} />
            ) : rows.length === 0 && page === 1 ? (
              <Empty title={isFiltered ? 'No row matches' : 'No rows yet'} />
            ) : (
              <Pager
                page={page}
                size={PAGE_SIZE}
                count={rows.length}
                total={count.isLoading || count.value === undefined ? undefined : Number(count.value[0]?.[0])}
                hasNext={all.length > PAGE_SIZE}
                onPage={(next) => location.assign(hrefWith({ page: next }))}
              />
            )}
          </div>
        )}
      </Loaded>
      <small id={helpId} class="wide">
        Arrow keys move. {isEditable && 'Enter or a double click edits a cell. '}
        {table.links.some(({ isOutgoing }) => isOutgoing) && 'Alt+Enter follows a foreign key.'}
      </small>
      {opened && (
        <RowDialog
          of={of}
          table={table}
          rowKey={opened.key}
          focused={opened.column}
          onChanged={reload}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  )
}

const describeMatch = (match: Match): string => {
  const shown = toShown(fromTyped(match, match.column).value)
  return `${match.column} = ${match.kind === 'text' ? `'${shown}'` : shown}`
}

interface CellLinksProps {
  readonly of: DatabaseRef
  readonly table: TableInfo
  readonly row: PageRow
  readonly column: string
}

/** A link for each foreign key that has this column. */
const CellLinks = ({ of, table, row, column }: CellLinksProps): JSX.Element => {
  const valueIn = (name: string) => seenOnPage(table, row).values[table.columns.findIndex((one) => one.name === name)]
  const links = table.links.filter(({ isOutgoing, pairs }) => isOutgoing && pairs.some(([own]) => own === column))
  return (
    <>
      {links.map((link, at) => {
        const where = whereOfLink(link, valueIn)
        const label = `Open the row of ${link.table}`
        const href = databaseHref(of, 'rows', { table: link.table, where })
        return (
          where && (
            <a key={at} href={href} tabIndex={-1} aria-label={label} title={label}>
              <Icon name="move" />
            </a>
          )
        )
      })}
    </>
  )
}
