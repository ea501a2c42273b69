import { applyEdits, type Edit, insertion } from './syntax/edits.js'
import { child, type Node } from './syntax/node.js'
import { parse } from './syntax/parse.js'

/**
 * Replaces a table-valued function with a common table of the same name.
 * @param query gives the rows of the common table
 * @returns undefined if the statement does not read the function
 */
export const shadowFunction = (sql: string, name: string, query: string): string | undefined => {
  const tree = parse(sql)
  const uses = tree.all('table').filter((one) => tree.nameOf(one) === name && tree.commonTableOf(one) === undefined)
  if (uses.length === 0) return undefined
  // A common table has no schema and takes no arguments.
  const withoutSchema = (node: Node | undefined, count: number): readonly Edit[] =>
    node?.children.length === count && tree.nameOf(node.children[0]) === 'main'
      ? [{ ...tree.span({ from: node.from, end: node.from + 2 }), text: ' ' }]
      : []
  const withoutArguments = (list: Node | undefined): readonly Edit[] =>
    list?.children.length === 0 ? [{ ...tree.span(list), text: ' ' }] : []
  const [first] = child(tree.root, 'with')?.children ?? []
  const definition = `${name} AS (${query})`
  return applyEdits(sql, [
    insertion(tree.span(first ?? tree.root).start, first === undefined ? `WITH ${definition} ` : ` ${definition},`),
    ...uses.flatMap((one) => [...withoutSchema(child(one, 'objectName'), 2), ...withoutArguments(child(one, 'list'))]),
    ...tree.all('column').flatMap((column) => (tree.qualifierOf(column) === name ? withoutSchema(column, 3) : [])),
  ])
}
