import { fileError } from './file-error.js'

/** A line of a migration. */
export interface Position {
  readonly file: string
  readonly line: number
}

/** The marks of dbmate, and of goose and the tools that follow it, such as sql-migrate and micrate. */
const TOOL_MARK = /^--\s*(?:\+[a-z][\w-]*\s+|migrate:\s*)(up|down)\b/i
/** The marks of tern and MyBatis, which have none for the way up. */
const UNDO_MARK = /^--(?:-- create above \/ drop below|\s*\/\/\s*@UNDO)/i
/** The words of comments such as `-- Down` and `-- Migration down (rollback)`. */
const PLAIN_MARK =
  /^(?:migrat(?:e|ion) )?(up|down|rollback|undo|revert)(?:grade)?(?: (?:migration|rollback|script|section|sql))*(?: (.+))?$/
/** `-- Down: drop the table`, `-- Down migration for users` */
const DOWN_HEADING = /^\W*down(?:grade)?\s*(?::|migration|script|section|sql)/i
const MARK_HINT = 'mark the sections with the lines -- migrate:up and -- migrate:down; other comments then do not count'

/** Follows the comments that divide a migration into up and down sections. Where they leave a doubt, it refuses the file. */
export class Sections {
  #section: 'unmarked' | 'up' | 'down' | 'unclear' = 'unmarked'
  /** In the file of a tool, all other comments are only comments. */
  #hasToolMark = false
  #hasSql = false

  /** @returns whether the comment is the mark of a tool, which also ends a statement */
  readToolMark(comment: string): boolean {
    const word = UNDO_MARK.test(comment) ? 'down' : TOOL_MARK.exec(comment)?.[1]?.toLowerCase()
    if (word === undefined) return false
    this.#hasToolMark = true
    this.#section = word === 'up' ? 'up' : 'down'
    return true
  }

  /** Takes a comment between two statements. @throws DbClusterError `FILE_INVALID` */
  readComment(comment: string, position: Position): void {
    const [, word, furtherWords] = PLAIN_MARK.exec(wordsOf(comment)) ?? []
    if (this.#hasToolMark || word === undefined) return
    if (furtherWords === undefined) this.#readPlainMark(word, position)
    else if (this.#section === 'up' && word !== 'up') this.#section = 'unclear'
    else if (this.#section === 'unmarked' && DOWN_HEADING.test(comment)) this.#section = 'unclear'
  }

  /** Takes a token of SQL. @returns whether it runs @throws DbClusterError `FILE_INVALID` */
  readSql(position: Position): boolean {
    if (this.#section === 'unclear')
      throw fileError(position, 'the comment above may mean that this statement undoes the migration', MARK_HINT)
    this.#hasSql = true
    return this.#section !== 'down'
  }

  #readPlainMark(word: string, position: Position): void {
    if (this.#section === 'down') {
      if (word === 'up' || word === 'down') throw fileError(position, 'the down section has already begun', MARK_HINT)
    } else if (word === 'up') this.#section = 'up'
    else this.#section = this.#section === 'up' && this.#hasSql ? 'down' : 'unclear'
  }
}

/** Play writes `!Ups` and `!Downs`. */
const wordsOf = (comment: string): string =>
  comment
    .toLowerCase()
    .replace(/!(up|down)s\b/, '$1')
    .replace(/[^\p{L}\p{N}_]+/gu, ' ')
    .trim()
