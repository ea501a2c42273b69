import type { UsageCounts } from '@dbcluster/protocol'
import { roundMs } from './histogram.js'
import { addTotals, emptyTotals, type Totals } from './tallies.js'
import type { AwakeTime } from './usage-ledger.js'

/** What one node has counted for a database. */
export interface NodeCounts extends AwakeTime {
  /** Null: the node had no request for it. */
  readonly totals: Totals | null
}

/** The sum of the totals of all nodes. */
export const sumTotals = (nodes: readonly NodeCounts[]): Totals => {
  const sum = emptyTotals()
  for (const { totals } of nodes) if (totals !== null) addTotals(sum, totals)
  return sum
}

/** The counts of all nodes as one. Every node sees every wake, so the node that has seen the most is right. */
export const sumUsage = (nodes: readonly NodeCounts[]): UsageCounts => {
  const { reads, writes, errors, rowsReturned, rowsChanged, timeMs } = sumTotals(nodes)
  return {
    reads,
    writes,
    errors,
    rows_returned: rowsReturned,
    rows_changed: rowsChanged,
    time_ms: roundMs(timeMs),
    seconds_awake: Math.round(Math.max(0, ...nodes.map(({ awakeMs }) => awakeMs))) / 1_000,
    wakes: Math.max(0, ...nodes.map(({ wakes }) => wakes)),
  }
}
