import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { type Action, useAction, useLeaveWarning } from '../../../hooks.js'
import type { DatabaseRef } from '../../../routes.js'
import { useSession } from '../../../session.js'
import { Select } from '../../../ui/fields.js'
import { Failure } from '../../../ui/page.js'
import { toast } from '../../../ui/toasts.js'
import { openExisting } from '../open.js'
import { type Typed, toShown, toTyped } from '../values.js'
import { type Edit, type Sheet, updateOfEdit, withPresentValues } from './cell-update.js'
import { idOfRow, naturalKind, type PageRow, type TableColumn } from './table-sql.js'
import { writeRow } from './write-row.js'

/** An edit in progress, and what can be done with it. */
export interface CellEdit extends Edit {
  readonly saving: Action
  /** The value of the cell now; undefined if its row has left the page. */
  readonly present: SqlValue | undefined
  change(typed: Typed): void
  save(): void
  cancel(): void
}

/**
 * Edits one cell at a time.
 * @returns the sheet to show: during an edit, its values follow changes but its rows do not move
 */
export const useCellEdit = (of: DatabaseRef, live: Sheet, onSaved: () => void) => {
  const session = useSession()
  const [edit, setEdit] = useState<Edit | undefined>(undefined)
  const saving = useAction()
  const isChanged = edit !== undefined && JSON.stringify(edit.typed) !== JSON.stringify(toTyped(edit.old))
  useLeaveWarning(isChanged)
  const [sheet, presentRows] = edit === undefined ? [live, undefined] : withPresentValues(edit.sheet, live)
  const { table } = sheet

  const begin = (row: PageRow, column: TableColumn, character?: string): void => {
    if (isChanged || saving.isRunning) return document.querySelector<HTMLElement>('.cell-input')?.focus()
    const old = row[table.key.length + table.columns.indexOf(column)] ?? null
    const first = toTyped(old)
    const typed = character === undefined ? first : withText(first, column, character)
    saving.reset()
    setEdit({ sheet, id: idOfRow(table, row), column, old, typed, isReplacing: character !== undefined })
  }
  if (edit === undefined) return { sheet, begin, edit }

  const { id, column } = edit
  const at = table.key.length + table.columns.indexOf(column)
  const present = presentRows?.get(id)?.[at]
  const write = async (): Promise<void> => {
    const { sql, args, ...seen } = updateOfEdit(edit, live)
    const rowsAffected = await writeRow(await openExisting(session, of), seen, { sql, args })
    onSaved()
    if (rowsAffected === 0) {
      setEdit((last) => last && { ...last, isWarned: true })
      throw new Error(`${NOT_SAVED} ${edit.isWarned ? 'Cancel, and edit it again.' : 'Check the row, and save again.'}`)
    }
    toast(`${column.name} is saved`)
    setEdit(undefined)
  }
  const current: CellEdit = {
    ...edit,
    saving,
    present,
    change: (next) => setEdit({ ...edit, typed: next }),
    save: () => (isChanged ? saving.run(write) : setEdit(undefined)),
    cancel: () => (saving.isRunning ? undefined : setEdit(undefined)),
  }
  return { sheet, begin, edit: current }
}

const NOT_SAVED =
  'Nothing was changed. Somebody has changed, replaced or deleted this row since you began, or a trigger ignored the change.'

const withText = ({ kind }: Typed, column: TableColumn, text: string): Typed => ({
  kind: kind === 'null' ? naturalKind(column) : kind,
  text,
})

const keysOf =
  (edit: CellEdit) =>
  (event: KeyboardEvent): void => {
    if (event.isComposing) return
    if (event.key === 'Escape') edit.cancel()
    else if (event.key === 'Enter' && !(event.target instanceof HTMLButtonElement)) edit.save()
    else return
    event.preventDefault()
  }

/** The field in the cell. */
export const CellInput = ({ edit }: { readonly edit: CellEdit }): JSX.Element => {
  const { column, typed, saving } = edit
  const input = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => {
    input.current?.focus()
    if (!edit.isReplacing) input.current?.select()
  }, [])
  return (
    <input
      ref={input}
      class="cell-input"
      aria-label={`Value of ${column.name}`}
      value={typed.kind === 'null' ? '' : typed.text}
      placeholder={typed.kind === 'null' ? 'NULL' : ''}
      readOnly={saving.isRunning}
      autocomplete="off"
      spellcheck={false}
      onInput={(event) => edit.change(withText(typed, column, event.currentTarget.value))}
      onKeyDown={keysOf(edit)}
    />
  )
}

const KINDS = (['text', 'number', 'blob', 'null'] as const).map((kind) => [kind, kind] as const)

/** Below the grid: the type of the value, the buttons, and what has happened to the cell meanwhile. */
export const EditBar = ({ edit }: { readonly edit: CellEdit }): JSX.Element => {
  const { column, typed, old, present, saving } = edit
  const isOutdated = present !== undefined && JSON.stringify(toTyped(present)) !== JSON.stringify(toTyped(old))
  return (
    <fieldset class="edit-bar" aria-label={`Edit ${column.name}`} onKeyDown={keysOf(edit)}>
      <Failure error={saving.error} />
      <div class="toolbar">
        <span role="status">
          Editing <strong>{column.name}</strong>.{' '}
          {!saving.isRunning && present === undefined && 'Its row is no longer on this page.'}
          {!saving.isRunning && isOutdated && `Somebody has changed it to ${toShown(present)}.`}
        </span>
        <div class="actions">
          <Select
            label={`Type of ${column.name}`}
            isBare
            options={KINDS}
            value={typed.kind}
            onChange={(kind) => edit.change({ ...typed, kind })}
          />
          <button type="button" class="primary" aria-busy={saving.isRunning} onClick={edit.save}>
            Save
          </button>
          <button type="button" disabled={saving.isRunning} onClick={edit.cancel}>
            Cancel
          </button>
        </div>
      </div>
    </fieldset>
  )
}
