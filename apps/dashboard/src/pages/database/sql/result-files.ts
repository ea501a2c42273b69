import type { SqlValue } from '@dbcluster/client'
import { needsApostrophe, writeJson } from '@dbcluster/protocol/client'
import { toHex } from '@exodus/bytes/hex.js'

type Rows = readonly (readonly SqlValue[])[]

const fieldOf = (value: SqlValue): string => {
  if (value === null) return ''
  if (value instanceof Uint8Array) return `x'${toHex(value)}'`
  if (typeof value !== 'string') return String(value)
  return `"${needsApostrophe(value) ? "'" : ''}${value.replaceAll('"', '""')}"`
}

/** Rows for a spreadsheet: UTF-8 with its mark, and an apostrophe before a text that a spreadsheet would change. */
export const toCsv = (columns: readonly string[], rows: Rows): string =>
  `\ufeff${[columns, ...rows].map((row) => `${row.map(fieldOf).join(',')}\r\n`).join('')}`

/** Rows for programs, exact, as the HTTP API writes them. */
export const toJson = (columns: readonly string[], rows: Rows): string => `${writeJson({ columns, rows })}\n`
