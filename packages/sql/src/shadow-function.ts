import { asciiLower, nameOf } from './identifier.js'
import { significantTokens } from './lexer.js'
import type { Token } from './token.js'

/**
 * Puts a common table in the place of the table-valued function of the same name.
 * @param commonTable its definition: `name AS (…)`
 * @returns undefined if the statement does not have the name
 */
export const shadowFunction = (sql: string, name: string, commonTable: string): string | undefined => {
  const tokens = significantTokens(sql)
  const uses = [...tokens.keys()].filter((at) => nameAt(sql, tokens[at]) === name)
  if (uses.length === 0) return undefined
  // A common table has no schema and takes no arguments.
  const dropped = uses.flatMap((at) => [
    ...(tokens[at - 1]?.type === 'dot' && nameAt(sql, tokens[at - 2]) === 'main' ? [at - 2, at - 1] : []),
    ...(tokens[at + 1]?.type === 'lparen' && tokens[at + 2]?.type === 'rparen' ? [at + 1, at + 2] : []),
  ])
  let text = sql
  for (const token of dropped.reverse().flatMap((at) => tokens[at] ?? []))
    text = `${text.slice(0, token.start)} ${text.slice(token.end)}`
  if (nameAt(sql, tokens[0]) !== 'with') return `WITH ${commonTable} ${text}`
  const end = tokens[nameAt(sql, tokens[1]) === 'recursive' ? 1 : 0]?.end
  return `${text.slice(0, end)} ${commonTable},${text.slice(end)}`
}

const nameAt = (sql: string, token: Token | undefined): string | undefined =>
  token?.type === 'word' || token?.type === 'quoted' || token?.type === 'string'
    ? asciiLower(nameOf(sql, token))
    : undefined
