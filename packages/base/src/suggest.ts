/** Optional settings of {@link suggest}. */
export interface SuggestOptions {
  /**
   * How many edits may separate the word from a candidate.
   * @default 2, and fewer than the candidate has characters
   */
  readonly editsMax?: (candidate: string) => number
}

/** A longer word is not a typing error, and comparing it would be slow. */
const WORD_MAX_CHARS = 80

/** The candidate that `word` was probably meant to be. Case, `-` and `_` are ignored. The first of equals wins. */
export const suggest = (
  word: string,
  candidates: readonly string[],
  { editsMax = (candidate) => Math.min(2, candidate.length - 1) }: SuggestOptions = {},
): string | undefined => {
  if (word.length > WORD_MAX_CHARS) return undefined
  const wanted = normalize(word)
  return candidates
    .map((candidate) => ({ candidate, edits: editDistance(wanted, normalize(candidate)) }))
    .filter(({ candidate, edits }) => edits <= editsMax(candidate))
    .sort((a, b) => a.edits - b.edits)[0]?.candidate
}

const normalize = (word: string): string => word.toLowerCase().replaceAll(/[-_]/g, '')

/** Counts insertions, deletions, replacements and swaps of neighbouring characters (optimal string alignment). */
const editDistance = (a: string, b: string): number => {
  let twoAbove: number[] = []
  let above = Array.from({ length: b.length + 1 }, (_, at) => at)
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const replaced = (above[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      const swapped = isSwap ? (twoAbove[j - 2] ?? 0) + 1 : replaced
      row.push(Math.min(replaced, swapped, (above[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1))
    }
    twoAbove = above
    above = row
  }
  return above[b.length] ?? 0
}
