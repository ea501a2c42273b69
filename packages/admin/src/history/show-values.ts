import type { HistoryWrite, SqlValue } from '@dbcluster/protocol'
import { SHOWN_SQL_MAX_CHARS } from '@dbcluster/replica'
import type { CommandStatement } from '@dbcluster/rqlite'
import { planStatement } from '@dbcluster/sql'

const ARGUMENTS_MAX = 100
/** The maximum length of a shown argument, in characters for a text and in hex digits for a blob. */
const ARGUMENT_MAX_CHARS = 1_000
const CUT = '…'

/** Matches the SQL that decodes an argument, such as `unhex(?1)`. `bindTyped` adds such SQL when it encodes blobs, infinities and some texts. */
const DECODING = /\(unhex\(\?(\d+)\)\|\|''\)|unhex\(\?(\d+)\)|\(\?(\d+)\*9e999\)/g

/** A write statement. `sql` is the text that rqlited received, and `written` is the caller's original text. */
export interface FoundWrite extends CommandStatement {
  readonly written?: string | undefined
  /** The first `argumentCount` of `args` came from the caller. It is -1 if a rewrite renumbered or removed arguments. */
  readonly argumentCount?: number
}

/** Formats the SQL and the arguments of a write without hiding values. Long texts and long argument lists are truncated. */
export const showValues = (write: FoundWrite): Pick<HistoryWrite, 'sql' | 'args'> => {
  const { sql: sent, args, written, argumentCount = -1 } = write
  const isAsWritten = written !== undefined && argumentCount >= 0
  const sql = isAsWritten ? written : sent
  const all = Object.values(args)
  const values = isAsWritten ? restored(all.slice(0, argumentCount), sent, written) : all
  const text = cut(sql, SHOWN_SQL_MAX_CHARS)
  if (values.length === 0) return { sql: text }
  const literals = values.slice(0, ARGUMENTS_MAX).map(literalOf)
  if (values.length > ARGUMENTS_MAX) return { sql: text, args: [...literals, CUT] }
  const names = Array.isArray(args) ? namesIn(sql, values.length) : Object.keys(args)
  return { sql: text, args: names ? Object.fromEntries(names.map((name, at) => [name, literals[at] ?? ''])) : literals }
}

const restored = (values: SqlValue[], sent: string, written: string): readonly SqlValue[] => {
  for (const [decoding, text, blob, infinity] of sent.matchAll(DECODING)) {
    const at = Number(text ?? blob ?? infinity) - 1
    const value = values[at]
    if (written.includes(decoding)) continue
    if (infinity !== undefined && typeof value === 'number') values[at] = value * Number.POSITIVE_INFINITY
    else if (blob !== undefined && typeof value === 'string') values[at] = Buffer.from(value, 'hex')
    // Skip a text that is already decoded, because a parameter can occur twice in the SQL.
    // `bindTyped` encodes only texts shaped like `x'00'`. A decoded text therefore contains a quote, and its hex form does not.
    else if (text !== undefined && typeof value === 'string' && !value.includes("'"))
      values[at] = Buffer.from(value, 'hex').toString()
  }
  return values
}

/** The names of a statement's parameters, ordered by parameter number. Undefined unless every parameter has a distinct name. */
const namesIn = (sql: string, count: number): readonly string[] | undefined => {
  if (sql.length > SHOWN_SQL_MAX_CHARS || !/[:@$]/.test(sql)) return undefined
  try {
    const byNumber = [...planStatement(sql).parameters.names].sort(([, a], [, b]) => a - b)
    const names = [...new Set(byNumber.map(([name]) => name.slice(1)))]
    return names.length === count ? names : undefined
  } catch {
    return undefined
  }
}

const literalOf = (value: SqlValue): string => {
  if (value === null) return 'NULL'
  if (typeof value === 'string') return `'${cut(value, ARGUMENT_MAX_CHARS).replaceAll("'", "''")}'`
  if (!(value instanceof Uint8Array)) return String(value).replace('Infinity', '9e999')
  return `x'${cut(Buffer.from(value.subarray(0, ARGUMENT_MAX_CHARS)).toString('hex'), ARGUMENT_MAX_CHARS)}'`
}

const cut = (text: string, maxChars: number): string =>
  text.length <= maxChars ? text : `${text.slice(0, maxChars - 1).replace(/[\ud800-\udbff]$/, '')}${CUT}`
