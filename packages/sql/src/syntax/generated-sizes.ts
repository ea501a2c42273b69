import { descendants } from './node.js'
import type { Tree } from './tree.js'

/** SQLite's limit. It also bounds the recursion below. */
const COLUMNS_MAX = 2_000

/**
 * The tokens that SQLite compiles for one use of each virtual generated column of a table, by its name in lower case. SQLite compiles such a
 * column again wherever it is used, also within another one. So each can double the size of the last.
 * @returns undefined if the table has no such column
 */
export const generatedSizesOf = (tree: Tree): ReadonlyMap<string, number> | undefined => {
  // A stored column is computed once, when its row is written.
  const virtual = tree.all('generated').filter(({ end }) => tree.text(end - 1).toUpperCase() !== 'STORED')
  const clauses = new Map(virtual.map((clause) => [tree.nameOf(clause.parent), clause]))
  if (clauses.size === 0 || clauses.size > COLUMNS_MAX) return undefined
  const sizes = new Map<string, number>()
  const sizeOf = (name: string): number => {
    const [clause, known] = [clauses.get(name), sizes.get(name)]
    if (clause === undefined || known !== undefined) return known ?? 0
    // SQLite refuses a circle.
    sizes.set(name, 0)
    let size = clause.end - clause.from
    for (const node of descendants(clause)) if (node.kind === 'column') size += sizeOf(tree.nameOf(node))
    sizes.set(name, size)
    return size
  }
  for (const name of clauses.keys()) sizeOf(name)
  return sizes
}
