import type { SqlValue } from '@dbcluster/client'
import { writeJson } from '@dbcluster/protocol/client'
import { toHex } from '../values.js'

type Rows = readonly (readonly SqlValue[])[]

/** What a spreadsheet would take for a formula (https://owasp.org/www-community/attacks/CSV_Injection). */
const FORMULA = /^(?:\s*[=+\-@＝＋－＠]|[\t\r\n])/

const fieldOf = (value: SqlValue): string => {
  if (value === null) return ''
  if (value instanceof Uint8Array) return `x'${toHex(value)}'`
  if (typeof value !== 'string') return String(value)
  return `"${FORMULA.test(value) ? "'" : ''}${value.replaceAll('"', '""')}"`
}

/** Rows for a spreadsheet: UTF-8 with its mark, and an apostrophe before a text that would become a formula. */
export const toCsv = (columns: readonly string[], rows: Rows): string =>
  `\ufeff${[columns, ...rows].map((row) => `${row.map(fieldOf).join(',')}\r\n`).join('')}`

/** Rows for programs, exact, as the HTTP API writes them. */
export const toJson = (columns: readonly string[], rows: Rows): string => `${writeJson({ columns, rows })}\n`
