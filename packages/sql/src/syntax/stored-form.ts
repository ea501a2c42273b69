import { significantTokens, tokenAt } from '../lexer.js'

/*
 * These functions keep the original text of rewritten DDL in the schema, so that the text can be restored later.
 * Each piece of generated SQL is preceded by an SQL comment. That comment contains the piece's token count and the text that the piece replaced.
 * Table and column names stay outside the comments, so that ALTER TABLE can rename them.
 */

const OPENING = '/*dbcluster '
const MARK = /^\/\*dbcluster (\d{1,9}) (.*)\*\/$/s

/** Prefixes generated SQL (`piece`) with an SQL comment that records the original text (`replaced`). `piece` must not end with white space. */
export const storedPiece = (piece: string, replaced: string): string =>
  `${OPENING}${significantTokens(piece).length} ${replaced.replace(/[\\/]/g, '\\$&')}*/${piece}`

/** Whether a stored DDL statement may contain rewritten parts. */
export const hasRewrites = (sql: string): boolean => sql.includes(OPENING)

/** Restores the original text of DDL that was rewritten for rqlited's SQLite. Also accepts a part of a statement. */
export const withoutRewrites = (sql: string): string => {
  if (!hasRewrites(sql)) return sql
  let original = ''
  /** How many tokens of the current generated piece remain to be skipped. */
  let left = 0
  for (let start = 0; start < sql.length; ) {
    const { type, end } = tokenAt(sql, start)
    const text = sql.slice(start, end)
    const mark = left === 0 && type === 'comment' ? MARK.exec(text) : null
    if (mark !== null) {
      left = Number(mark[1])
      original += mark[2]?.replace(/\\(.)/g, '$1')
    } else if (left === 0) original += text
    else if (type !== 'space' && type !== 'comment') left -= 1
    start = end
  }
  return original
}
