import type { ComponentChildren, JSX } from 'preact'
import { formatNumber } from '../format.js'

/** One column of a {@link Table}. */
export interface Column<T> {
  readonly label: string
  cell(row: T): ComponentChildren
  /** `number` aligns to the right, `grow` takes the spare width, `wide` is hidden on phones, `bare` hides the heading. */
  readonly kind?: string
  /** The heading is a link that sorts by this column. */
  readonly sortHref?: string
  readonly sorted?: 'ascending' | 'descending' | undefined
}

interface TableProps<T> {
  /** For screen readers. */
  readonly label: string
  readonly columns: readonly (Column<T> | false)[]
  readonly rows: readonly T[]
  /** @default the position */
  readonly keyOf?: (row: T) => string
}

/** A table that scrolls sideways where the screen is too narrow, also by keyboard. */
export const Table = <T,>({ label, columns: given, rows, keyOf }: TableProps<T>): JSX.Element => {
  const columns = given.filter((column) => column !== false)
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <section class="scroll" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map(({ label: text, kind, sortHref, sorted }, at) => (
              <th key={at} scope="col" class={kind} aria-sort={sorted}>
                {sortHref === undefined ? <span>{text}</span> : <a href={sortHref}>{text}</a>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={keyOf?.(row) ?? index}>
              {columns.map(({ cell, kind }, at) => (
                <td key={at} class={kind}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}

interface PagerProps {
  /** From 1. */
  readonly page: number
  readonly size: number
  /** Entries on this page. */
  readonly count: number
  /** Undefined while it is not known. */
  readonly total: number | undefined
  /** @default whether `total` goes beyond this page */
  readonly hasNext?: boolean
  readonly onPage: (page: number) => void
}

/** Where a page is in a list, and the ways to its neighbours. */
export const Pager = ({ page, size, count, total, hasNext: given, onPage }: PagerProps): JSX.Element => {
  const first = (page - 1) * size
  const hasNext = given ?? page * size < (total ?? 0)
  return (
    <div class="pager">
      <span>
        {count === 0 ? 'None' : `${formatNumber(first + 1)}–${formatNumber(first + count)}`}
        {total !== undefined && ` of ${formatNumber(total)}`}
      </span>
      {(page > 1 || hasNext) && (
        <div class="actions">
          <button type="button" disabled={page === 1} onClick={() => onPage(count === 0 ? 1 : page - 1)}>
            Previous
          </button>
          <button type="button" disabled={!hasNext} onClick={() => onPage(page + 1)}>
            Next
          </button>
        </div>
      )}
    </div>
  )
}
