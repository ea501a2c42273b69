import type { CoordinatorCore, CoordinatorEffect, CoordinatorEvent } from '@dbcluster/coordinator'
import type { Machine } from './model/machine.js'
import type { SharedSabotage } from './shared/shared-sabotage.js'
import type { SimGates } from './sim-gates.js'

/** What a planted fault may read and change of its node. */
export interface SabotagedNode {
  readonly peerId: string
  readonly core: CoordinatorCore | undefined
  readonly machine: Machine
  readonly gates: SimGates
}

/**
 * A fault of the code, planted between a core and its shell: it changes the events that the core gets, or the effects
 * that it returns. Events and effects change less often than the code behind them, so these faults survive a refactoring.
 */
export interface Sabotage {
  /** The events that the core gets in place of this one. */
  readonly events?: (node: SabotagedNode, event: CoordinatorEvent) => readonly CoordinatorEvent[]
  /** What the shell performs in place of the effects of one step. */
  readonly effects?: (node: SabotagedNode, effects: readonly CoordinatorEffect[]) => readonly CoordinatorEffect[]
  /** The query path acknowledges writes that the leader has only appended. */
  readonly answersEarly?: boolean
  /** Creates the fault of one node process in its shared logs. */
  readonly shared?: () => SharedSabotage
}

/** Nothing is wrong. */
export const NO_SABOTAGE: Sabotage = {}
