import { significantTokens, tokenAt } from '../lexer.js'

/*
 * In a definition, a comment stands before each piece of text that a rewrite wrote. It has the number of tokens in the piece, and
 * the text that the piece replaced. The names in the owner's text stay outside of these comments, so ALTER TABLE renames them.
 */

const OPENING = '/*dbcluster '
const MARK = /^\/\*dbcluster (\d{1,9}) (.*)\*\/$/s

/** The stored form of a piece that replaces a text. It must not end with white space. */
export const storedPiece = (piece: string, replaced: string): string =>
  `${OPENING}${significantTokens(piece).length} ${replaced.replace(/[\\/]/g, '\\$&')}*/${piece}`

/** Whether a definition may have been rewritten. */
export const hasRewrites = (sql: string): boolean => sql.includes(OPENING)

/** A definition, or a part of one, as it was before it was rewritten for rqlited's SQLite. */
export const withoutRewrites = (sql: string): string => {
  if (!hasRewrites(sql)) return sql
  let original = ''
  /** Tokens of the current piece that are still to be left out. */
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
