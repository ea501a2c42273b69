import type { HistoryEntry, HistoryGap, HistoryPage } from '@dbcluster/protocol'
import { cutTo, widthOf, withoutControls } from './text-width.js'
import { formatCount } from './units.js'

const HEADER = ['POSITION', 'TIME', 'CALLER', 'RESULT', 'STATEMENT'] as const
/** Limits the width of a column, so that one long caller name does not push all statements off the screen. */
const COLUMN_MAX_CELLS = 40
/** The minimum width of the statement column. If the terminal is too narrow for this width, the line wraps. */
const STATEMENT_MIN_CELLS = 60

/** The writes and gaps of a page in the order in which they happened. */
export const inOrder = ({ entries, gaps }: HistoryPage): readonly (HistoryEntry | HistoryGap)[] => {
  const waiting = gaps.toReversed()
  const items: (HistoryEntry | HistoryGap)[] = []
  // Keep the writes in log order instead of sorting them by time, because a clock may go back.
  for (const entry of entries.toReversed()) {
    while (waiting[0] !== undefined && waiting[0].from < entry.time) items.push(...waiting.splice(0, 1))
    items.push(entry)
  }
  return [...items, ...waiting]
}

/** Explains a gap in the history to the user. */
export const describeGap = ({ from, to }: HistoryGap): string =>
  to === null
    ? `the store lacks the writes since ${from}, and no image has followed yet`
    : `the store lacks the writes from ${from} to ${to}, so the time between cannot be restored`

/** Formats pages of a history as one table. A column keeps its width from page to page, unless a longer value widens it. */
export class HistoryTable {
  readonly #width: number
  #widths: readonly number[] = []

  /** Creates a table for a terminal of the given width. If `width` is omitted, statements are not truncated. */
  constructor(width = Number.POSITIVE_INFINITY) {
    this.#width = width
  }

  /** One line for each write and gap, the oldest first. The header comes before the first write. */
  linesOf(page: HistoryPage): readonly string[] {
    const rows = inOrder(page).map((item) => ('from' in item ? `GAP: ${describeGap(item)}` : cellsOf(item)))
    const all = this.#widths.length === 0 && page.entries.length > 0 ? [HEADER, ...rows] : rows
    for (const row of all) {
      if (typeof row === 'string') continue
      const widths = row.slice(0, -1).map((cell) => Math.min(widthOf(cell), COLUMN_MAX_CELLS))
      this.#widths = widths.map((width, at) => Math.max(width, this.#widths[at] ?? 0))
    }
    return all.map((row) => (typeof row === 'string' ? row : this.#lineOf(row)))
  }

  #lineOf(row: readonly string[]): string {
    const start = row
      .slice(0, -1)
      .map((cell, at) => cell + ' '.repeat(2 + Math.max(0, (this.#widths[at] ?? 0) - widthOf(cell))))
      .join('')
    return start + cutTo(row.at(-1) ?? '', Math.max(STATEMENT_MIN_CELLS, this.#width - widthOf(start)))
  }
}

const cellsOf = (entry: HistoryEntry): readonly string[] =>
  [entry.position, entry.time.replace(/\.\d+Z$/, 'Z'), entry.caller ?? '-', resultOf(entry), statementOf(entry)].map(
    (cell) => withoutControls(cell),
  )

const resultOf = ({ outcome, rows, error }: HistoryEntry): string => {
  switch (outcome) {
    case 'applied':
      return rows === null ? 'applied' : formatCount(rows, 'row')
    case 'failed':
      return error === undefined ? 'failed' : `failed: ${error}`
    case 'rolled_back':
      return 'rolled back'
    case 'unknown':
      return 'outcome unknown'
  }
}

/** Matches white space to collapse. Group 1 matches strings, quoted names and line comments, so that their white space can be kept. */
const QUOTED_OR_SPACE = /('[^']*'|"[^"]*"|`[^`]*`|--[^\n]*\n?)|[ \t\r\n]+/g

const statementOf = ({ sql, args }: HistoryEntry): string => {
  const text = sql.trim().replace(QUOTED_OR_SPACE, (_, kept?: string) => kept ?? ' ')
  if (args === undefined) return text
  const values = Array.isArray(args) ? args : Object.entries(args).map(([name, value]) => `${name} = ${value}`)
  return `${text}  -- ${values.join(', ')}`
}

/** Returns JSON that is safe to print, with all control characters escaped. `JSON.stringify` alone escapes only ASCII control characters. */
export const toSafeJson = (value: unknown, indent?: number): string =>
  JSON.stringify(value, undefined, indent).replace(
    /[\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
