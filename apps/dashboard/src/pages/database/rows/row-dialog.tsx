import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { useResource } from '../../../hooks.js'
import { databaseHref } from '../../../routes.js'
import { useSession } from '../../../session.js'
import { CloseButton, type DatabaseDialogProps, Dialog, FormDialog } from '../../../ui/dialog.js'
import { Loaded } from '../../../ui/page.js'
import { toast } from '../../../ui/toasts.js'
import { open, openExisting } from '../open.js'
import { fromTyped, type Typed, toShown } from '../values.js'
import { whereOfLink } from './links.js'
import {
  deleteRow,
  insertRow,
  type SeenRow,
  type Statement,
  selectRow,
  type TableInfo,
  updateRow,
} from './table-sql.js'
import { ValueField } from './value-field.js'
import { writeRow } from './write-row.js'

interface RowDialogProps extends DatabaseDialogProps {
  readonly table: TableInfo
  /** Absent: a new row. */
  readonly rowKey: readonly SqlValue[] | undefined
  /** The column whose field gets the focus. @default the first */
  readonly focused?: string | undefined
  readonly onChanged: () => void
}

/** Shows, changes, adds or deletes one row. */
export const RowDialog = (props: RowDialogProps): JSX.Element => {
  const { of, table, rowKey, onClose } = props
  const loaded = useResource(async (session, signal) => {
    if (rowKey === undefined) return null
    const { sql, args } = selectRow(table, rowKey)
    const [values] = (await (await open(session, of)).query(sql, args, { peek: true, signal })).values
    if (values === undefined) throw new Error('This row was deleted meanwhile. Refresh the table.')
    return { key: rowKey, values }
  }, [])
  if (loaded.value !== undefined) return <RowForm {...props} row={loaded.value ?? undefined} />
  return (
    <Dialog title={`Row of ${table.name}`} onClose={onClose}>
      <Loaded resource={loaded}>{() => null}</Loaded>
      <CloseButton onClose={onClose} />
    </Dialog>
  )
}

/** Links to the rows that this one refers to, and to those that refer to it. */
const Related = ({
  of,
  table,
  row,
  onClose,
}: Pick<RowDialogProps, 'of' | 'table' | 'onClose'> & { readonly row: SeenRow }): JSX.Element | null => {
  const valueIn = (name: string) => row.values[table.columns.findIndex((column) => column.name === name)]
  const links = table.links.flatMap((link, at) => {
    const where = whereOfLink(link, valueIn)
    const columns = link.pairs.map(([own, other]) => (link.isOutgoing ? own : other)).join(', ')
    return where === undefined ? (
      []
    ) : (
      <a key={at} href={databaseHref(of, 'rows', { table: link.table, where })} onClick={onClose}>
        {link.isOutgoing ? 'Its row of' : 'Rows of'} {link.table} ({columns})
      </a>
    )
  })
  return links.length === 0 ? null : <p class="related">{links}</p>
}

const RowForm = ({
  of,
  table,
  row: given,
  focused,
  onChanged,
  onClose,
}: RowDialogProps & { readonly row: SeenRow | undefined }): JSX.Element => {
  const session = useSession()
  // The row as it was first shown, also if it is loaded again after a new sign-in.
  const [row] = useState(given)
  const [edits, setEdits] = useState<ReadonlyMap<string, Typed>>(new Map())
  const [isDeleting, setDeleting] = useState(false)
  const send = async (statement: Statement, done: string): Promise<void> => {
    const database = await openExisting(session, of)
    const rowsAffected = row
      ? await writeRow(database, { table, row }, statement)
      : (await database.execute(statement.sql, statement.args)).rowsAffected
    onChanged()
    if (rowsAffected === 0) {
      throw new Error(
        row
          ? 'Nothing was changed. Somebody has changed or deleted this row since you opened it, or a trigger ignored the change. Open the row again.'
          : 'No row was added: a trigger or a conflict clause ignored it.',
      )
    }
    toast(done)
    onClose()
  }
  const save = async (): Promise<void> => {
    const changes = new Map(
      [...edits].filter(([, { kind }]) => kind !== 'default').map(([name, typed]) => [name, fromTyped(typed, name)]),
    )
    if (row === undefined) return send(insertRow(table, changes), 'The row is added')
    return changes.size === 0 ? onClose() : send(updateRow(table, row, changes), 'The row is saved')
  }
  const fields = table.columns.map((column, at) =>
    row === undefined && column.isGenerated ? null : (
      <ValueField
        key={column.name}
        column={column}
        value={row?.values[at]}
        edit={edits.get(column.name)}
        hasFocus={column.name === focused}
        isFixed={!session.mayWrite || column.isGenerated}
        onEdit={(typed) => setEdits(new Map(edits).set(column.name, typed))}
      />
    ),
  )
  // A link would drop what was typed.
  const related = row && edits.size === 0 && <Related of={of} table={table} row={row} onClose={onClose} />
  if (!session.mayWrite) {
    return (
      <Dialog title={`Row of ${table.name}`} onClose={onClose}>
        <div class="fields">{fields}</div>
        {related}
        <CloseButton onClose={onClose} />
      </Dialog>
    )
  }
  if (row !== undefined && isDeleting) {
    return (
      <FormDialog
        key="delete"
        title="Delete this row"
        verb="Delete"
        confirm={table.name}
        work={() => send(deleteRow(table, row), 'The row is deleted')}
        onClose={() => setDeleting(false)}
      >
        <p>
          The row {row.key.map(toShown).join(', ')} of {table.name} goes for good, with rows that refer to it by ON
          DELETE CASCADE.
        </p>
      </FormDialog>
    )
  }
  const remove = row && (
    <button type="button" class="destroys apart" onClick={() => setDeleting(true)}>
      Delete row
    </button>
  )
  return (
    <FormDialog
      title={`${row ? 'Edit a row of' : 'Add a row to'} ${table.name}`}
      verb={row ? 'Save' : 'Add'}
      work={save}
      extra={remove}
      hasEdits={edits.size > 0}
      onClose={onClose}
    >
      {fields}
      {related}
    </FormDialog>
  )
}
