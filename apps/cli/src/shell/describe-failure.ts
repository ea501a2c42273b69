import { type DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { significantTokens } from '@dbcluster/sql'
import pc from 'picocolors'
import { widthOf, withoutControls } from '../terminal/text-width.js'

/** How much of a line is shown before and after the position of an error. */
const SHOWN_CHARS = 60

/** Texts of SQLite that end with a name, or begin with a token, of the statement. */
const NAMED = [
  /^near "(.+)": syntax error$/,
  /^no such (?:column|table|function|index|view|trigger|collation sequence): (.+)$/,
  /^ambiguous column name: (.+)$/,
  / has no column named (.+)$/,
]

/** What failed. */
export interface Failure {
  readonly thrown: unknown
  /** The statement, if it was one. */
  readonly sql?: string | undefined
  /** The file and line, if it was read from a file. */
  readonly where?: string | undefined
}

/** An error with its position in the statement, and what to do about it. */
export const describeFailure = ({ thrown, sql, where }: Failure): string => {
  const error = toDbClusterError(thrown)
  const offset = sql === undefined ? undefined : offsetOf(error, sql)
  const message = error.code === 'CANCELLED' ? 'cancelled' : error.message.replace(/ \(at character \d+\)$/, '')
  return [
    pc.red(withoutControls(`${where === undefined ? '' : `${where}: `}${message}`)),
    ...(sql === undefined || offset === undefined ? [] : pointAt(sql, offset)),
    ...(error.hint === undefined ? [] : [`${pc.bold('What to do:')} ${error.hint}`]),
  ].join('\n')
}

/** The nodes tell the position of what they refuse themselves. SQLite tells only a name, which may occur more than once. */
const offsetOf = (error: DbClusterError, sql: string): number | undefined => {
  const { offset } = error.details ?? {}
  if (typeof offset === 'number') return offset
  if (error.message === 'incomplete input') return sql.length
  const name = NAMED.flatMap((pattern) => pattern.exec(error.message)?.[1] ?? [])[0]
    ?.split('.')
    .at(-1)
    ?.toLowerCase()
  const occurrences = significantTokens(sql).filter(({ start, end }) => sql.slice(start, end).toLowerCase() === name)
  return occurrences.length === 1 ? occurrences[0]?.start : undefined
}

const pointAt = (sql: string, offset: number): readonly string[] => {
  const lineStart = sql.lastIndexOf('\n', offset - 1) + 1
  const before = withoutControls(sql.slice(Math.max(lineStart, offset - SHOWN_CHARS), offset))
  const after = withoutControls(sql.slice(offset, offset + SHOWN_CHARS).split('\n', 1)[0] ?? '')
  return [`  ${before}${after}`, `  ${' '.repeat(widthOf(before))}^`]
}
