import { significantTokens } from '@dbcluster/sql'
import { CUT } from './fingerprint.js'

/** Only a name can follow these tokens. A fingerprint has no value after `IS DISTINCT FROM`. */
const BEFORE_NAME =
  /^(?:\.|from|join|into|update|table|index|view|trigger|exists|references|constraint|column|set|to|as|with|recursive)$/i

/** Text in double quotes that SQLite may have read as a string. */
interface Doubt {
  readonly start: number
  readonly end: number
  /** Without quotes, in lower case. */
  readonly name: string
}

/** Whether {@link withoutQuotedValues} needs the names of the schema to keep all names of this fingerprint. */
export const mayHaveQuotedValues = (fingerprint: string): boolean => doubtsIn(fingerprint).length > 0

/**
 * A fingerprint as people may see it. SQLite reads `"alice"` as a string if no column has that name. So such a text becomes `?`,
 * unless the statement or the schema shows that it is a name.
 * @param names of the tables and columns, in lower case
 */
export const withoutQuotedValues = (fingerprint: string, names?: ReadonlySet<string>): string => {
  let [shown, from] = ['', 0]
  for (const { start, end, name } of doubtsIn(fingerprint)) {
    if (names?.has(name)) continue
    shown += `${fingerprint.slice(from, start)}?`
    from = end
  }
  const isCutInside = from === fingerprint.length && fingerprint.endsWith(CUT)
  return shown + (isCutInside ? ` ${CUT}` : fingerprint.slice(from))
}

const doubtsIn = (fingerprint: string): readonly Doubt[] => {
  if (!fingerprint.includes('"')) return []
  const tokens = significantTokens(fingerprint)
  const texts = tokens.map(({ start, end }) => fingerprint.slice(start, end))
  const certain = new Set<string>()
  const quoted = tokens.flatMap(({ start, end }, at): Doubt | [] => {
    const [before = '', text = '', after] = [texts[at - 1], texts[at], texts[at + 1]]
    if (!text.startsWith('"')) return []
    const name = text.slice(1, -1).replaceAll('""', '"').toLowerCase()
    if (BEFORE_NAME.test(before) || after === '.' || after === '(') certain.add(name)
    return { start, end, name }
  })
  return quoted.filter(({ name }) => !certain.has(name))
}
