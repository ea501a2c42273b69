/** An INSERT whose values are all literals, as in dumps. Offsets refer to the text. */
export interface LiteralRows {
  /** `INSERT INTO "t"(a,b) VALUES` */
  readonly head: string
  /** Where `(1,'a'),(2,'b')` begins, and where the semicolon stands behind it. */
  readonly start: number
  readonly end: number
}

const NAME = `(?:[\\w$\\x80-\\xff]+|"[^"]*"|'[^']*'|\`[^\`]*\`|\\[[^\\]]*\\])`
const HEAD = new RegExp(
  `(?:INSERT(?:\\s+OR\\s+\\w+)?|REPLACE)\\s+INTO\\s*${NAME}\\s*(?:\\(\\s*${NAME}(?:\\s*,\\s*${NAME})*\\s*\\)\\s*)?VALUES(?=\\s*\\()`,
  'iy',
)

/**
 * Literals, and the calls that dumps use among them: `replace('a\nb','\n',char(10))`, `CAST(X'00' AS TEXT)`. None of
 * them reads a table. A match has at most 1,000 items, because the regular expression needs memory for each.
 */
const VALUES =
  /(?:[\s,()\d.+]+|-(?!-)|'[^']*'|(?:null|x(?=')|e(?=[-+\d])|replace|char|unistr|cast|as|text|true|false)\b){1,1000}/iy

/**
 * The INSERT of literals that begins here and ends within the text; undefined for anything else. Only its head has to be checked,
 * and that is the same for all rows of a table.
 * @param lastHead the head of the INSERT before, which this one likely begins with, too
 */
export const literalRowsAt = (text: string, from: number, lastHead: string): LiteralRows | undefined => {
  const head = lastHead !== '' && text.startsWith(lastHead, from) ? lastHead : headAt(text, from)
  if (head === undefined) return undefined
  const start = from + head.length
  let end = start
  do {
    VALUES.lastIndex = end
    if (!VALUES.test(text)) return undefined
    end = VALUES.lastIndex
  } while (text[end] !== ';')
  return { head, start, end }
}

const headAt = (text: string, from: number): string | undefined => {
  HEAD.lastIndex = from
  return HEAD.exec(text)?.[0]
}
