import { quoteString } from './identifier.js'
import { applyEdits } from './syntax/edits.js'
import { tryParse } from './syntax/parse.js'

/** Earlier releases accepted `DEFAULT (datetime("now"))`. SQLite would not open an export with that. */
export const withSingleQuotes = (original: string): string => {
  if (!original.includes('"')) return original
  const prefix = 'SELECT '
  const tree = tryParse(prefix + original)
  if (tree === undefined) return original
  const texts = tree.all('column').filter(({ from, end }) => end - from === 1 && tree.text(from).startsWith('"'))
  const edits = texts.map((text) => ({ ...tree.span(text), text: quoteString(tree.writtenName(text)) }))
  return applyEdits(tree.sql, edits).slice(prefix.length)
}
