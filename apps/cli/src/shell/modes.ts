import { type SqlValue, writeJson } from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import { widthOf, withoutControls } from '../terminal/text-width.js'
import { drawGrid, GRID_STYLES } from './grid.js'
import { drawQueryPlan } from './query-plan.js'
import { toLiteral, toScriptValue, toShown, toText } from './value-text.js'

/** Rows to print. */
export interface Rows {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly SqlValue[])[]
  /** The whole numbers that are REALs, each as `row * columns.length + column`. */
  readonly reals?: readonly number[]
}

/** How to print them. What is undefined follows from the mode. */
export interface FormatOptions {
  readonly headers: boolean | undefined
  readonly nullText: string | undefined
  readonly separator: string | undefined
  /** Cells of the terminal; undefined where a file or another program reads. */
  readonly width: number | undefined
  /** The table that `insert` writes to. */
  readonly table: string
}

type Format = (result: Rows, options: FormatOptions) => string

/** The output modes, by the names that `sqlite3` has for them. */
const MODES = {
  box: (result, options) => grid('box', result, options),
  table: (result, options) => grid('table', result, options),
  column: (result, options) => grid('column', result, options),
  markdown: (result, options) => grid('markdown', result, options),
  line: (result, options) => lines(result, options),
  list: (result, options) => separated(result, options, { separator: '|', toField: (text) => text }),
  tabs: (result, options) => separated(result, options, { separator: '\t', toField: (text) => text }),
  csv: (result, options) => separated(result, options, { separator: ',', toField: toCsvField }),
  quote: (result) => literalsOf(result, toLiteral).join('\n'),
  insert: (result, { table }) =>
    literalsOf(result, toScriptValue)
      .map((values) => `INSERT INTO ${quoteIdentifier(table)} VALUES(${values});`)
      .join('\n'),
  json: ({ columns, rows }) => {
    const names = columns.map((name) => JSON.stringify(name))
    // Written by hand, because columns may have the same name.
    const toObject = (row: readonly SqlValue[]) =>
      `{${row.map((value, at) => `${names[at]}:${writeJson(value)}`).join(',')}}`
    return `[${rows.map(toObject).join(',\n')}]`
  },
} as const satisfies Readonly<Record<string, Format>>

/** The name of an output mode. */
export type ModeName = keyof typeof MODES

/** Rows as text, without the last line break. */
export const formatRows = (mode: ModeName, result: Rows, options: FormatOptions): string => {
  const plan = mode === 'list' || mode in GRID_STYLES ? drawQueryPlan(result.columns, result.rows) : undefined
  const text = plan ?? MODES[mode](result, options)
  return options.width === undefined || mode in GRID_STYLES ? text : withoutControls(text, '\n\t')
}

/** All modes, for the help. */
export const MODE_NAMES = Object.keys(MODES) as readonly ModeName[]

/** Whether a text is the name of a mode. */
export const isMode = (name: string): name is ModeName => Object.hasOwn(MODES, name)

/** Whether a mode writes SQL, in which `1.0` and `1` are different values. It needs {@link Rows.reals}. */
export const writesSql = (mode: ModeName): boolean => mode === 'quote' || mode === 'insert'

const literalsOf = ({ columns, rows, reals }: Rows, toSql: (value: SqlValue) => string): readonly string[] => {
  const wholeReals = new Set(reals)
  const toTyped = (value: SqlValue, position: number): string => {
    // An INTEGER beyond the safe ones is a bigint.
    const isReal = typeof value === 'number' && (wholeReals.has(position) || !Number.isSafeInteger(value))
    return isReal ? toSql(value).replace(/^-?\d+$/, '$&.0') : toSql(value)
  }
  return rows.map((row, index) => row.map((value, at) => toTyped(value, index * columns.length + at)).join(','))
}

const toOneLine = (value: SqlValue, { width, nullText = 'NULL' }: FormatOptions): string =>
  withoutControls(width === undefined ? toText(value, nullText) : toShown(value, nullText))

const grid = (style: keyof typeof GRID_STYLES, { columns, rows }: Rows, options: FormatOptions): string => {
  const { width } = options
  const toCell = (value: SqlValue): string => toOneLine(value, options)
  const drawn = drawGrid({ columns: columns.map(toCell), rows, style: GRID_STYLES[style], toCell, width })
  return drawn ?? lines({ columns, rows }, options)
}

const lines = ({ columns, rows }: Rows, options: FormatOptions): string => {
  const widest = Math.max(...columns.map(widthOf))
  const names = columns.map((name) => `${' '.repeat(widest - widthOf(name))}${name}`)
  return rows
    .map((row) => row.map((value, at) => `${names[at]} = ${toOneLine(value, options)}`).join('\n'))
    .join('\n\n')
}

const separated = (
  { columns, rows }: Rows,
  { headers = false, nullText = '', separator: chosen }: FormatOptions,
  { separator, toField }: { readonly separator: string; readonly toField: (text: string, separator: string) => string },
): string => {
  const between = chosen ?? separator
  const toLine = (row: readonly SqlValue[]): string =>
    row.map((value) => (value === null ? nullText : toField(toText(value, ''), between))).join(between)
  return [...(headers ? [columns] : []), ...rows].map(toLine).join('\n')
}

/** An empty text is quoted, so that it differs from NULL. */
const toCsvField = (text: string, separator: string): string =>
  text === '' || /["\r\n]/.test(text) || text.includes(separator) ? `"${text.replaceAll('"', '""')}"` : text
