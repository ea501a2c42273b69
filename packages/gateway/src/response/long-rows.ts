import { mapInSlices, pause } from '@dbcluster/base'
import { DbClusterError, type JsonRows, RawJson, type RowsResult, type SqlValue, valuesOf } from '@dbcluster/protocol'
import { type Format, rowsFields, type WrittenRows } from './body.js'
import { isWrittenAlready } from './results.js'

/** So many values are written within a few milliseconds. */
const PIECE_VALUES = 5_000
/** So many characters take as long as one value. */
const VALUE_CHARS = 100
/** Each row of `items` repeats the names of the columns. A reader has the same limit for them. */
const NAMES_MAX_CHARS = 48 * 1024 * 1024

type Rows = RowsResult | JsonRows

/** A result of an operation, as far as it can hold rows: as a statement, as a list of statements, or as a page of databases. */
type Holder = Partial<Rows> & { readonly results?: readonly Holder[]; readonly result?: Holder }

/**
 * Writes the rows of a long result in slices, so that its response does not hold the event loop.
 * @returns the same result with {@link WrittenRows}; undefined for a short one
 * @throws DbClusterError `RESULT_TOO_LARGE`
 */
export const writeLongRows = (result: unknown, format: Format): Promise<unknown> | undefined => {
  let [size, nameChars] = [0, 0]
  for (const one of rowsIn(result as Holder)) {
    const count = 'count' in one ? one.count : one.rows.length
    if ('count' in one) size += count * one.columns.length + one.rows.length / VALUE_CHARS
    else for (let at = 0; at < count && size <= PIECE_VALUES; at++) size += sizeOf(one.rows[at] ?? [])
    if (format === 'plain') for (const name of one.columns) nameChars += count * name.length
  }
  if (nameChars > NAMES_MAX_CHARS) throw namesTooLong(nameChars)
  return size > PIECE_VALUES ? writeAll(result as Holder, format) : undefined
}

const rowsIn = (holder: Holder): readonly Rows[] => {
  if (holder.results !== undefined) return holder.results.flatMap((one) => rowsIn(one.result ?? one))
  return holder.columns === undefined || holder.rows === undefined ? [] : [holder as Rows]
}

const sizeOf = (row: readonly SqlValue[]): number => {
  let chars = 0
  for (const value of row) if (typeof value === 'string' || value instanceof Uint8Array) chars += value.length
  return row.length + chars / VALUE_CHARS
}

const writeAll = async (result: Holder, format: Format): Promise<Holder> => {
  const given = rowsIn(result).filter((one) => !('count' in one && isWrittenAlready(one, format)))
  if (given.length === 0) return result
  await pause()
  const values = await mapInSlices(given, valuesOf)
  const texts = values.map(() => ({ items: '', rows: '' }))
  const pieces = await mapInSlices(values, (one, at) => piecesOf(one).map((piece) => ({ piece, at })))
  await mapInSlices(pieces.flat(), ({ piece, at }) => {
    const [text, fields] = [texts[at] as (typeof texts)[number], rowsFields(piece, format)]
    for (const name of ['items', 'rows'] as const) {
      const more = (fields[name] as RawJson | undefined)?.text.slice(1, -1) ?? ''
      text[name] += text[name] === '' ? more : `,${more}`
    }
  })
  const written = new Map<Holder, Holder>()
  for (const [at, one] of given.entries()) {
    const { items, rows } = texts[at] as (typeof texts)[number]
    const { columns, rows: all } = values[at] as RowsResult
    const lists = { columns, rows: new RawJson(`[${rows}]`) }
    const fields = format === 'plain' ? { items: new RawJson(`[${items}]`), ...lists } : lists
    const marked: WrittenRows = Object.assign([...all], { fields })
    written.set(one, { ...('count' in one ? values[at] : one), rows: marked } as Holder)
  }
  const replace = (holder: Holder): Holder => {
    if (holder.results !== undefined) return { ...holder, results: holder.results.map(replace) }
    return holder.result === undefined ? (written.get(holder) ?? holder) : { ...holder, result: replace(holder.result) }
  }
  await pause()
  return replace(result)
}

const piecesOf = ({ columns, rows }: RowsResult): readonly RowsResult[] => {
  const pieces: RowsResult[] = []
  let [from, size] = [0, 0]
  for (const [at, row] of rows.entries()) {
    size += sizeOf(row)
    if (size < PIECE_VALUES && at < rows.length - 1) continue
    pieces.push({ columns, rows: rows.slice(from, at + 1) })
    from = at + 1
    size = 0
  }
  return pieces
}

const namesTooLong = (chars: number): DbClusterError =>
  new DbClusterError(
    'RESULT_TOO_LARGE',
    `the statements were carried out, but their rows repeat ${chars} characters of column names, and the limit is ${NAMES_MAX_CHARS}`,
    { hint: 'give the columns shorter names with AS, or request fewer rows' },
  )
