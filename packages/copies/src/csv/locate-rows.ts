import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { shown } from '../text/line-error.js'
import type { TextSource } from '../text/text-file.js'
import { type CsvInit, findDialect, sampleOf } from './find-dialect.js'
import { findHeader, type Header, headerOf, matchHeader, namesColumns } from './find-header.js'
import { type CsvRecord, type Dialect, isBlank, recordsOf } from './records.js'
import { isClearHeader, looksLikeNames, valuesOf } from './row-shapes.js'

/** Where the rows of a file begin, and how they are divided. */
export interface Layout {
  readonly dialect: Dialect
  readonly header: Header
}

/** Finds the separator and the header. @throws DbClusterError `FILE_INVALID`, `INVALID_VALUE` */
export const locateRows = (source: TextSource, init: CsvInit): Layout => {
  const found = findDialect(source, init)
  const { dialect, header } = resume(source, found, init) ?? { dialect: found }
  if (header !== undefined) return { dialect, header }
  const { into, skip, onNote } = init
  const [first, ...others] = sampleOf(source, dialect)
  if (first === undefined) {
    // The sample ends silently at a line that is not CSV. This throws its error.
    for (const record of recordsOf(source, dialect)) if (!isBlank(record)) break
    throw new DbClusterError('FILE_INVALID', `the file has no row${skip ? ` below line ${skip}` : ''}`, {
      hint: skip ? 'skip fewer lines' : 'save or export the file again',
    })
  }
  const search = { sample: [first, ...others], isPlaced: skip !== undefined, onNote } as const
  if (into !== undefined) return { dialect, header: matchHeader(search, into) }
  if (skip !== undefined && skip > 0 && !looksLikeNames(first))
    onNote(`line ${first.line} was taken for the header, although it has values (--skip)`)
  return { dialect, header: findHeader(search) }
}

/**
 * `.import --skip N` also passes over the header and over rows that the table has already. It counts rows then, which may have
 * several lines, and the names at the top of the file still hold.
 * @returns undefined if a header follows the skipped lines
 */
const resume = (
  source: TextSource,
  found: Dialect,
  { into, skip = 0, mayResume = into !== undefined, onNote }: CsvInit,
): { readonly dialect: Dialect; readonly header?: Header } | undefined => {
  if (!mayResume || skip === 0) return undefined
  const [first, ...below] = sampleOf(source, found)
  if (first !== undefined && (into === undefined ? isClearHeader(first, below) : namesColumns(first, into)))
    return undefined
  const [top] = sampleOf(source, { ...found, skip: 0 })
  if (top === undefined) return undefined
  const lines = linesOfRows(source, found.separator, skip)
  const dialect = { ...found, skip: lines ?? found.skip }
  if (into !== undefined) {
    const [next] = sampleOf(source, dialect)
    return namesColumns(top, into) && !hasGaps(top, next)
      ? { dialect, header: headerOf(top, into, onNote) }
      : { dialect }
  }
  if (lines === undefined || !looksLikeNames(top) || new Set(valuesOf(top)).size < top.fields.length) return undefined
  if (skip > 1 || (first !== undefined && looksLikeNames(first)))
    onNote(`the columns have the names in line 1, from ${shown(top.fields[0] ?? '')} on; --skip passed over rows`)
  return { dialect, header: { record: top, names: top.fields.map((name) => name.trim()) } }
}

/** How many lines the first rows take. @returns undefined unless they and the next row are rows of one table */
const linesOfRows = (source: TextSource, separator: string, rows: number): number | undefined => {
  let [count, width] = [0, 0]
  try {
    for (const record of recordsOf(source, { separator, skip: 0 })) {
      if (count === 0) width = record.fields.length
      if (record.fields.length !== width || (width === 1 && isBlank(record))) return undefined
      if (count++ === rows) return record.line - 1
    }
  } catch (error) {
    if (!isDbClusterError(error)) throw error
    return undefined
  }
  return Number.MAX_SAFE_INTEGER
}

/** Whether a row has values for which the names have no column. */
const hasGaps = (names: CsvRecord, row: CsvRecord | undefined): boolean =>
  row?.fields.some((field, at) => field !== '' && !names.fields[at]) === true
