import type { CoordinatorEffect, CoordinatorEvent } from '@dbcluster/coordinator'
import type { SimNode } from './sim-node.js'

/**
 * A fault of the code, planted between a core and its shell: it changes the events that the core gets, or the effects
 * that it returns. Events and effects change less often than the code behind them, so these faults survive a refactoring.
 */
export interface Sabotage {
  /** The events that the core gets in place of this one. */
  readonly events?: (node: SimNode, event: CoordinatorEvent) => readonly CoordinatorEvent[]
  /** What the shell performs in place of the effects of one step. */
  readonly effects?: (node: SimNode, effects: readonly CoordinatorEffect[]) => readonly CoordinatorEffect[]
  /** The query path acknowledges writes that the leader has only appended. */
  readonly answersEarly?: boolean
}

/** Nothing is wrong. */
export const NO_SABOTAGE: Sabotage = {}
