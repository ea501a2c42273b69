import type { Hosting } from '../replica/reconcile-context.js'
import { type BalancingMove, canSpreadDiffer, moveOf, type Target, targetsOf } from './next-move.js'

/** How many sleeping replicas one search visits for each goal. That takes a few milliseconds. */
const VISITS_PER_SEARCH = 200

/** The first goal spreads a database over more zones or hosts. The second evens out the load, and keeps the spread. */
type Goal = 'mend' | 'even'

type View = Pick<Hosting, 'context' | 'replicas' | 'health'>

/**
 * Finds the next replica to move away from this node. Every move is an improvement, so replicas cannot move back and forth forever.
 * A sleeper without a move is visited again only after its record or the possible targets have changed.
 */
export class MoveSearch {
  readonly #view: View
  /** The sleepers that may have a move to the targets that `key` describes. */
  readonly #unvisited = new Map<Goal, { readonly key: string; readonly names: Set<string> }>()

  constructor(view: View) {
    this.#view = view
  }

  /** The database may have a move now. */
  revisit(name: string): void {
    if (this.#view.replicas.get(name) !== undefined) for (const { names } of this.#unvisited.values()) names.add(name)
  }

  reset(): void {
    this.#unvisited.clear()
  }

  /** @returns `unfinished` if the search must be called again to visit more sleepers */
  next(skipped: ReadonlySet<string>): BalancingMove | 'unfinished' | undefined {
    const targets = targetsOf(this.#view.context)
    const emptier = targets.filter(({ isEmptier }) => isEmptier)
    const mending = canSpreadDiffer(this.#view.context) ? targets : []
    return this.#search('mend', mending, skipped) ?? this.#search('even', emptier, skipped)
  }

  #search(goal: Goal, targets: readonly Target[], skipped: ReadonlySet<string>): ReturnType<MoveSearch['next']> {
    const { replicas } = this.#view
    if (targets.length === 0) return void this.#unvisited.delete(goal)
    const moveFor = (name: string): BalancingMove | undefined => {
      const replica = skipped.has(name) ? undefined : replicas.get(name)
      const move = replica && moveOf(this.#view, replica, targets)
      return move?.mends || goal === 'even' ? move : undefined
    }
    // Try sleepers first, because moving them disturbs nobody. Try leaders last, because an election blocks writes.
    const names = this.#namesFor(goal, targets)
    let left = VISITS_PER_SEARCH
    for (const name of names) {
      const move = replicas.get(name)?.phase === 'asleep' ? moveFor(name) : undefined
      if (move !== undefined) return move
      names.delete(name)
      left -= 1
      if (left === 0) return 'unfinished'
    }
    const awake = [...replicas.awake()].sort((a, b) => Number(a.watch.leads === true) - Number(b.watch.leads === true))
    return awake.flatMap(({ saved }) => moveFor(saved.name) ?? [])[0]
  }

  #namesFor(goal: Goal, targets: readonly Target[]): Set<string> {
    const key = targets.map(({ peerId, zone, host }) => `${peerId} ${zone} ${host}`).join()
    const known = this.#unvisited.get(goal)
    if (known?.key === key) return known.names
    const names = new Set(this.#view.replicas.inPhase('asleep').map(({ saved }) => saved.name))
    this.#unvisited.set(goal, { key, names })
    return names
  }
}
