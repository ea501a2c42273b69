import { fileError } from './file-error.js'
import type { MigrationText } from './migration-text.js'
import { type Position, Sections } from './sections.js'

/** One statement of a migration. */
export interface FileStatement {
  /** From its first to its last token, without the semicolon. */
  readonly sql: string
  /** Of its first token, from 1. */
  readonly line: number
  /** Without white space and comments. Each sign is a token of its own. */
  readonly tokens: readonly string[]
}

/** White space, a comment, a quoted text or name, a word, or any other character (https://sqlite.org/src/file/src/tokenize.c). */
const TOKEN =
  /([ \t\n\f\ufeff]+)|(--[^\n]*|\/\*[\s\S]*?\*\/)|(?:'[^']*')+|(?:"[^"]*")+|(?:`[^`]*`)+|\[[^\]]*\]|[\w$\u0080-\uffff]+|\/\*|[\s\S]/g
const UNCLOSED = /^(?:['"`[]|\/\*)$/
/** SQL that is copied from a web page. SQLite would take `name TEXT` with such a space for one name, without an error. */
const WORD_WITH_SPACE = /^(?!['"`[]).*[\u00a0\u2000-\u200b\u202f\u3000]/

/** Drizzle and goose write these behind a statement. */
const BREAKPOINT = /^--(?:> statement-breakpoint|\s*\+goose\s+StatementEnd)/i
const SUBSTITUTION = /^--\s*\+goose\s+ENVSUB\s+ON/i

/**
 * Splits a migration into its statements, and leaves out its down sections.
 * @throws DbClusterError `FILE_INVALID` for a quote or comment that is not closed, a special space outside of them, and an unclear mark
 */
export const upStatements = (file: string, { text, lineEnds }: MigrationText): readonly FileStatement[] => {
  const statements: FileStatement[] = []
  let open: OpenStatement | undefined
  const close = (): void => {
    if (open) statements.push({ sql: text.slice(open.start, open.end), line: open.line, tokens: open.tokens })
    open = undefined
  }
  let line = 1
  let beginsLine = true
  const sections = new Sections()
  const quotedLines = new Set<number>()
  const readComment = (comment: string, position: Position): void => {
    if (SUBSTITUTION.test(comment))
      throw fileError(
        position,
        'ENVSUB of goose is not supported',
        'write the values into the file, and remove this line',
      )
    if (BREAKPOINT.test(comment) || (beginsLine && sections.readToolMark(comment))) close()
    else if (beginsLine && open === undefined) sections.readComment(comment, position)
  }
  for (const { 0: token, 1: space, 2: comment, index } of text.matchAll(TOKEN)) {
    const position = { file, line }
    if (comment !== undefined) readComment(comment, position)
    else if (space === undefined && sections.readSql(position)) {
      checkToken(token, position)
      if (token === ';' && (open === undefined || mayEnd(open.tokens))) close()
      else {
        open ??= { start: index, end: index, line, tokens: [] }
        open.tokens.push(token)
        open.end = index + token.length
      }
    }
    const newlines = token.includes('\n') ? token.split('\n').length - 1 : 0
    if (space === undefined && comment === undefined) for (let at = 0; at < newlines; at++) quotedLines.add(line + at)
    line += newlines
    beginsLine = space !== undefined && (beginsLine || newlines > 0)
  }
  close()
  return lineEnds.length === 0 ? statements : withWrittenEnds(statements, lineEnds, quotedLines)
}

/**
 * A checkout or an editor chooses the line ends of a file, also within its strings. A line end that stands only within strings is data,
 * and stays as it was written. The tokens keep `\n`, because databases have stored their hash.
 * @param quotedLines the lines that end within quotes
 */
const withWrittenEnds = (
  statements: readonly FileStatement[],
  lineEnds: readonly string[],
  quotedLines: ReadonlySet<number>,
): readonly FileStatement[] => {
  const ofFile = new Set(lineEnds.filter((_, at) => !quotedLines.has(at + 1)))
  return statements.map((statement) => {
    let at = statement.line - 1
    const nextEnd = (): string => {
      const written = lineEnds[at++] ?? '\n'
      return ofFile.has(written) ? '\n' : written
    }
    return { ...statement, sql: statement.sql.replace(/\n/g, nextEnd) }
  })
}

interface OpenStatement {
  readonly start: number
  end: number
  readonly line: number
  readonly tokens: string[]
}

const checkToken = (token: string, position: Position): void => {
  if (UNCLOSED.test(token)) throw fileError(position, `${token} is not closed`, 'add the closing sign')
  if (!WORD_WITH_SPACE.test(token)) return
  const cause = `${JSON.stringify(token.slice(0, 60))} has a non-breaking or other special space`
  throw fileError(position, cause, 'replace it with an ordinary space, or put the name in double quotes')
}

/** A trigger ends with the first END behind a semicolon. The arguments of a virtual table may have semicolons too. */
const mayEnd = (tokens: readonly string[]): boolean => {
  const head = tokens.slice(0, 3).join(' ')
  if (/^CREATE (?:TEMP |TEMPORARY )?TRIGGER\b/i.test(head)) return /^; END$/i.test(tokens.slice(-2).join(' '))
  if (!/^CREATE VIRTUAL TABLE$/i.test(head)) return true
  return tokens.reduce((depth, token) => depth + Number(token === '(') - Number(token === ')'), 0) <= 0
}
