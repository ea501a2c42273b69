import { tokenAt } from '@dbcluster/sql'
import { shown } from '../../text/line-error.js'
import { SPECIAL_SPACE, specialSpaceIn } from '../../text/special-space.js'
import { lineAt, type TextSource } from '../../text/text-file.js'

/** Finds the first word of a SQL text with a special space. It may make a later statement fail, or none. */
export class SpacedWords {
  readonly #from: TextSource
  #first: { readonly word: string; readonly offset: number } | undefined

  constructor(from: TextSource) {
    this.#from = from
  }

  /** Searches a piece of the text that begins with a token, at this offset. @returns that piece */
  search(sql: string, offset: number): string {
    if (this.#first !== undefined || !SPECIAL_SPACE.test(sql)) return sql
    for (let start = 0; start < sql.length && this.#first === undefined; ) {
      const { type, end } = tokenAt(sql, start)
      const word = sql.slice(start, end)
      if (!['string', 'quoted', 'comment'].includes(type) && SPECIAL_SPACE.test(word))
        this.#first = { word, offset: offset + Buffer.byteLength(sql.slice(0, start)) }
      start = end
    }
    return sql
  }

  /** A sentence about that word. Undefined if the text has none so far. */
  describe(): string | undefined {
    if (this.#first === undefined) return undefined
    const { word, offset } = this.#first
    const where = `${shown(word)} in line ${lineAt(this.#from, offset)}`
    return `${where} has ${specialSpaceIn(word)}, which SQLite takes for a part of a name. Replace such spaces with ordinary ones`
  }
}
