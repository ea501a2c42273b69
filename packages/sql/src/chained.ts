/** A chain of so many terms leaves most of SQLite's depth to the terms and their statement. */
const FLAT_TERMS_MAX = 50

/**
 * Joins expressions by an associative operator, such as `AND` or `||`. SQLite refuses an expression that is deeper than 1,000, and a
 * table may have 2,000 columns (https://sqlite.org/limits.html). So a long list becomes a balanced tree.
 * @param between the operator with its spaces, or operators around a constant, such as `||','||`
 */
export const chained = (terms: readonly string[], between: string): string => {
  if (terms.length <= FLAT_TERMS_MAX) return terms.join(between)
  const half = terms.length >> 1
  return `(${chained(terms.slice(0, half), between)})${between}(${chained(terms.slice(half), between)})`
}
