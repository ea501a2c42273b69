import { child, childrenOf } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'

/** How the definition of a table or trigger leads to further work. Names are in lower case. */
export interface DefinitionLinks {
  /** The tables that a trigger writes. */
  readonly writes: readonly string[]
  /** The foreign keys of a table. */
  readonly keys: readonly { readonly parent: string; readonly hasAction: boolean }[]
}

/** The links of a definition. One that could not be parsed has none. */
export const linksIn = (tree: Tree | undefined): DefinitionLinks => {
  if (tree === undefined) return { writes: [], keys: [] }
  return {
    writes: childrenOf(tree.root, 'insert', 'update', 'delete').map((write) => tree.nameOf(write)),
    keys: tree
      .all('references')
      .map((key) => ({ parent: tree.nameOf(child(key, 'name')), hasAction: child(key, 'action') !== undefined })),
  }
}
