import type { LoadHistory } from './load-history.js'

/** Two nodes are uneven if one has this many leaders more, and this many times as many. */
const UNEVEN = { difference: 4, factor: 1.5 } as const

/** A leader on this node that may move now. */
export interface Movable {
  readonly load: Pick<LoadHistory, 'destination' | 'gainAt'>
  /** The nodes that may take it over, and how many databases each of them leads. */
  readonly heirs: ReadonlyMap<string, number>
}

/** A handover that this node should begin. */
export interface Move<Leader> {
  readonly leader: Leader
  readonly to: string
  readonly reason: 'balance' | 'load'
}

/**
 * Chooses the move that saves most forwards, among those that the balance needs or allows.
 * A move for the load leaves the nodes of its database even, so the balance has no reason to undo it.
 * @param leads how many databases this node leads
 */
export const nextMove = <Leader extends Movable>(
  leaders: readonly Leader[],
  leads: number,
): Move<Leader> | undefined => {
  const moves = leaders.flatMap((leader) =>
    [...leader.heirs].flatMap(([to, theirs]): Move<Leader> | [] => {
      if (areUneven(leads, theirs)) return { leader, to, reason: 'balance' }
      if (to !== leader.load.destination) return []
      const after = [leads - 1, ...new Map(leader.heirs).set(to, theirs + 1).values()]
      return areUneven(Math.max(...after), Math.min(...after)) ? [] : { leader, to, reason: 'load' }
    }),
  )
  const gainOf = ({ leader, to }: Move<Leader>): number => leader.load.gainAt(to)
  const leadsOf = ({ leader, to }: Move<Leader>): number => leader.heirs.get(to) ?? 0
  return moves.sort((a, b) => gainOf(b) - gainOf(a) || leadsOf(a) - leadsOf(b))[0]
}

const areUneven = (more: number, fewer: number): boolean =>
  more - fewer >= UNEVEN.difference && more >= UNEVEN.factor * fewer
