import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'

/** One column of a {@link Grid}. Its links and buttons must have `tabIndex={-1}`. */
export interface GridColumn<T> {
  readonly head: ComponentChildren
  cell(row: T): ComponentChildren
  /** As in a `Table`. */
  readonly kind?: string
  readonly sorted?: 'ascending' | 'descending' | undefined
  /** Enter, F2, a double click or a typed character call it. Absent: Enter presses the link or button in the cell. */
  readonly edit?: ((row: T, typed?: string) => void) | undefined
}

interface GridProps<T> {
  readonly label: string
  /** The id of the text that explains the keys. */
  readonly describedBy: string
  readonly columns: readonly GridColumn<T>[]
  readonly rows: readonly T[]
  /** The focus stays with a row when others come and go. */
  readonly idOf: (row: T, at: number) => string
  /** A field in a cell has the keyboard. Afterwards the focus returns to the grid. */
  readonly isEditing: boolean
}

/** Row 0 is the header. */
interface Position {
  readonly row: number
  readonly column: number
}

const PAGE_ROWS = 10

/** A table with a fixed header and one Tab stop, by the grid pattern of ARIA (https://www.w3.org/WAI/ARIA/apg/patterns/grid/). */
export const Grid = <T,>({ label, describedBy, columns, rows, idOf, isEditing }: GridProps<T>): JSX.Element => {
  const table = useRef<HTMLTableElement>(null)
  const [chosen, setChosen] = useState<Position & { readonly id?: string | undefined }>({ row: 1, column: 0 })
  const ids = rows.map(idOf)
  const last = { row: rows.length, column: columns.length - 1 }
  const active = within({ ...chosen, row: ids.indexOf(chosen.id ?? '') + 1 || chosen.row }, last)
  const cellAt = ({ row, column }: Position) => table.current?.rows[row]?.cells[column]

  const hadFocus = table.current?.contains(document.activeElement) === true
  // It starts as true: a link that has led here is gone, and has left the focus nowhere.
  const isAwaited = useRef(true)
  useLayoutEffect(() => {
    const isLost = isAwaited.current && document.activeElement === document.body
    if (!isEditing && (hadFocus || isLost)) cellAt(active)?.focus({ preventScroll: true })
    isAwaited.current = isEditing
  })

  const onFocusIn = ({ target }: Event): void => {
    const position = positionOf(target)
    if (position !== undefined) setChosen({ ...position, id: ids[position.row - 1] })
  }
  const edit = ({ row, column }: Position, typed?: string): boolean => {
    const [begin, given] = [columns[column]?.edit, rows[row - 1]]
    if (begin === undefined || given === undefined) return false
    begin(given, typed)
    return true
  }
  const onKeyDown = (event: KeyboardEvent): void => {
    const position = positionOf(event.target)
    if (position === undefined || event.target instanceof HTMLInputElement) return
    const { key, altKey, ctrlKey, metaKey } = event
    const next = altKey ? undefined : moved(position, event, last)
    if (next !== undefined) {
      const cell = cellAt(within(next, last))
      cell?.focus({ preventScroll: true })
      cell?.scrollIntoView({ block: 'nearest', inline: 'nearest' })
    } else if (key === 'Enter') {
      if (altKey || !edit(position)) cellAt(position)?.querySelector<HTMLElement>('a, button')?.click()
    } else if (key === 'F2') edit(position)
    else if (!/^\S$/u.test(key) || altKey || ctrlKey || metaKey || !edit(position, key)) return
    event.preventDefault()
  }
  const onDblClick = ({ target }: Event): void => {
    const position = positionOf(target)
    if (position !== undefined && !(target as Element).closest('a, input')) edit(position)
  }
  const tabIndexOf = (row: number, column: number): number => (row === active.row && column === active.column ? 0 : -1)
  return (
    <div class="scroll sheet">
      <table
        ref={table}
        // biome-ignore lint/a11y/noNoninteractiveElementToInteractiveRole: the pattern of ARIA builds a grid from a table
        role="grid"
        aria-label={label}
        aria-describedby={describedBy}
        aria-readonly={columns.every((column) => column.edit === undefined)}
        onFocusIn={onFocusIn}
        onKeyDown={onKeyDown}
        onDblClick={onDblClick}
      >
        <thead>
          <tr>
            {columns.map(({ head, kind, sorted }, at) => (
              <th key={at} scope="col" class={kind} aria-sort={sorted} tabIndex={tabIndexOf(0, at)}>
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={index}>
              {columns.map(({ cell, kind }, at) => (
                <td key={at} class={kind} tabIndex={tabIndexOf(index + 1, at)}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

const positionOf = (target: EventTarget | null): Position | undefined => {
  const cell = (target as Element).closest<HTMLTableCellElement>('td, th')
  return cell ? { row: (cell.parentElement as HTMLTableRowElement).rowIndex, column: cell.cellIndex } : undefined
}

const within = ({ row, column }: Position, last: Position): Position => ({
  row: Math.max(0, Math.min(row, last.row)),
  column: Math.max(0, Math.min(column, last.column)),
})

/** Where a key leads; undefined for a key that does not move. */
const moved = (
  { row, column }: Position,
  { key, ctrlKey, metaKey }: KeyboardEvent,
  last: Position,
): Position | undefined => {
  const isFar = ctrlKey || metaKey
  const positions: Readonly<Record<string, Position>> = {
    ArrowUp: { row: row - 1, column },
    ArrowDown: { row: row + 1, column },
    ArrowLeft: { row, column: column - 1 },
    ArrowRight: { row, column: column + 1 },
    PageUp: { row: Math.max(1, row - PAGE_ROWS), column },
    PageDown: { row: row + PAGE_ROWS, column },
    Home: { row: isFar ? 1 : row, column: 0 },
    End: { row: isFar ? last.row : row, column: last.column },
  }
  return positions[key]
}
