import type { Span } from './source.js'

/** One replacement in a text; `end` is `start` for an insertion. */
export interface Edit extends Span {
  readonly text: string
}

export const insertion = (at: number, text: string): Edit => ({ start: at, end: at, text })

/** The insertions before and behind a span. */
export const around = ({ start, end }: Span, before: string, behind: string): readonly Edit[] => [
  insertion(start, before),
  insertion(end, behind),
]

/**
 * A text with all replacements made. They must not overlap. Those that begin at one position keep their order.
 * @param span the part of the text to return, which holds all edits
 */
export const applyEdits = (sql: string, edits: readonly Edit[], span: Span = { start: 0, end: sql.length }): string => {
  let result = ''
  // Reading the end of `result` would copy all of it each time.
  let last = ''
  const append = (text: string): void => {
    if (text === '') return
    result += TWO_IN_ONE.test(last + text[0]) ? ` ${text}` : text
    last = text.slice(-1)
  }
  let from = span.start
  for (const { start, end, text } of edits.toSorted((one, other) => one.start - other.start)) {
    append(sql.slice(from, start))
    append(text)
    from = end
  }
  append(sql.slice(from, span.end))
  return result
}

/** The end of one token and the beginning of another, which would be read as one word or as a comment: `'a'RETURNING` needs no space, but `true` does. */
const TWO_IN_ONE = /^(?:[\w$\u0080-\uffff]{2}|--|\/\*)$/
