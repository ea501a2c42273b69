import type { NodeCount } from '../../events.js'

/** So many starts of a node are remembered. Of a fork before them, only the counts are compared. */
const STARTS_MAX = 16

/** How far a node has counted, and in which of its processes. */
export type Counted = Pick<NodeCount, 'count' | 'starts'>

/** Whether `later` is `earlier`, or follows from it. If that holds in neither direction, the node was set back and has gone on. */
export const leadsTo = (earlier: Counted, later: Counted): boolean => {
  const start = later.starts?.findLast(({ first }) => first <= earlier.count)
  return earlier.count <= later.count && (start === undefined || start.id === earlier.starts?.at(-1)?.id)
}

/** The next count of a node. @param id of its process; undefined while the node is dormant */
export const nextCount = ({ count, starts = [] }: Counted, id: string | undefined): Counted => {
  const isNew = id !== undefined && id !== starts.at(-1)?.id
  const all = isNew ? [...starts, { id, first: count + 1 }].slice(-STARTS_MAX) : starts
  return { count: count + 1, ...(all.length > 0 && { starts: all }) }
}
