import leven from 'leven'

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

/** A swap of two letters is one typing error, but two edits for the library. */
const editDistance = (a: string, b: string): number => {
  const edits = leven(a, b)
  return edits === 2 && [...a].sort().join() === [...b].sort().join() ? 1 : edits
}
