import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { REPOSITORY } from '@dbcluster/testkit'
import type { Failure } from './statement.js'

/** The page of the manual, which has the schema, and its rare cases. */
const PAGES = ['docs/sql.md', 'packages/sql/SPEC.md']

/** A row of a table of refusals. */
export interface Refusal {
  /** Statements, of which the last one is refused. */
  readonly example: string
  readonly needsOpenTransaction: boolean
  /** An rqlited with a newer SQLite than the embedded one may run it. */
  readonly isOfOldSqlite: boolean
  readonly code: string
  /** A part of the error's message. */
  readonly says: string
  /** The statements that the row suggests instead. */
  readonly instead: readonly string[]
}

/** A line of a block of SQL. */
export interface ExampleLine {
  readonly sql: string
  /** Its rows as literals, with `|` between two rows. Undefined if the page does not show them. */
  readonly rows: string | undefined
}

/** What `docs/sql.md` and `packages/sql/SPEC.md` state. */
export interface SqlPage {
  /** The first block makes the schema for all others. */
  readonly blocks: readonly (readonly ExampleLine[])[]
  readonly refusals: readonly Refusal[]
}

/** Reads both pages as one. @throws Error for a row of refusals that has another form */
export const readSqlPage = (): SqlPage => {
  const page = PAGES.map((path) => readFileSync(join(REPOSITORY, path), 'utf8')).join('\n')
  const linesOf = (pattern: RegExp): string[][] =>
    [...page.matchAll(pattern)].map(([, lines = '']) => lines.trim().split('\n'))
  const versions = page.match(/^## Two versions of SQLite$.*?^## /gms)?.join('') ?? ''
  return {
    blocks: linesOf(/^```sql\n(.*?)^```$/gms).map((lines) => lines.map(toExampleLine)),
    refusals: linesOf(/^\| refused .*\n.*\n((?:\|.*\n)+)/gm).flatMap((rows) =>
      rows.map((row) => toRefusal(row, versions.includes(row))),
    ),
  }
}

/** Whether an error is this refusal. libSQL clients get `BLOCKED` for most of ours. */
export const isRefusal = ({ code, message }: Failure, refusal: Refusal): boolean =>
  (code === refusal.code || code === 'BLOCKED') && message.includes(refusal.says)

const toExampleLine = (line: string): ExampleLine => {
  const [sql = '', rows] = line.split(/;(?: -- |$)/)
  return { sql, rows }
}

const toRefusal = (row: string, isOfOldSqlite: boolean): Refusal => {
  const [, example, code, says, advice] = /`([^`]+)` \| `([A-Z_]+)` "([^"]+)" \| (.+) \|$/.exec(row) ?? []
  if (!example || !code || !says || !advice)
    throw new Error(`this row has no example, code, message and advice: ${row}`)
  return {
    example: example.replaceAll('\\|', '|'),
    needsOpenTransaction: row.startsWith('| in an open transaction'),
    isOfOldSqlite,
    code,
    says,
    instead: advice
      .split('`')
      .filter((text, at) => at % 2 === 1 && /^(?:SELECT|WITH|INSERT|UPDATE|PRAGMA) /.test(text)),
  }
}
