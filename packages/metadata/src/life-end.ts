import type { DatabaseRecord } from '@dbcluster/protocol'

type LifeEnd = NonNullable<DatabaseRecord['lifeEnd']>

/** The end of the later life. Two nodes may complete one deletion, and its caller may have been answered after the earlier time. */
export const joinLifeEnds = (a?: LifeEnd, b?: LifeEnd): LifeEnd | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  return (a.generation - b.generation || b.atMs - a.atMs) < 0 ? b : a
}
