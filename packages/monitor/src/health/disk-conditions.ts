/** Conditions about copies of whole machines: disks that went back to a snapshot, and clones. */

import { counted } from '../words.js'
import { type Condition, isSilent, measured } from './condition.js'
import type { Situation } from './situation.js'

const MINUTE_MS = 60_000
/** Nothing ends a set-back of backups. It is a problem for this long. */
const SET_BACK_SHOWN_MS = 24 * 60 * MINUTE_MS

/** How many databases a node has found set back, if the last one was within a day. */
export const recentSetBacks = (
  found: { readonly count: number; readonly lastAtMs: number } | undefined,
  nowMs: number,
): number => (found !== undefined && Math.abs(nowMs - found.lastAtMs) < SET_BACK_SHOWN_MS ? found.count : 0)

const named = (situation: Situation, kind: 'old' | 'cloned'): readonly string[] =>
  [...new Set(measured(situation).flatMap(({ doubtedMembers }) => doubtedMembers?.[kind] ?? []))].sort()

/** Nodes with old disks wait, because no majority with current disks can admit them again. */
export const DISKS_SET_BACK: Condition = {
  name: 'DbclusterDisksSetBack',
  severity: 'critical',
  threshold: 0,
  forMs: MINUTE_MS,
  find: (situation) => {
    const labels = named(situation, 'old').map((node) => situation.names.label(node))
    if (labels.length === 0) return []
    return [
      {
        headline: `${counted(labels.length, 'node runs', 'nodes run')} on an older copy of the disk`,
        summary: `These nodes were set back to older copies of their disks, and neither vote nor start replicas: ${labels.join(', ')}.`,
        nextStep: 'Start all nodes. If this problem stays, run `dbcluster network recover` on one of them.',
      },
    ]
  },
  ended: () => 'No node waits with an old disk any more.',
}

/** Two processes use the identity of one node. */
export const NODE_CLONED: Condition = {
  name: 'DbclusterNodeCloned',
  severity: 'critical',
  threshold: 0,
  forMs: MINUTE_MS,
  find: (situation) =>
    named(situation, 'cloned').map((node) => ({
      node,
      headline: `two machines run as ${situation.names.label(node)}`,
      summary: `Two machines run as ${situation.names.label(node)}. Both vote in its name, so acknowledged writes can be lost.`,
      nextStep: 'Stop the copy, and wipe its data directory. Add machines with `dbcluster invite`.',
    })),
  ended: (node) => `Only one machine runs as ${node} again.`,
}

/** The store has writes that the databases lost when their disks were set back. */
export const DATABASES_SET_BACK: Condition = {
  name: 'DbclusterDatabasesSetBack',
  severity: 'warning',
  threshold: 0,
  forMs: MINUTE_MS,
  find: (situation) => {
    const count = measured(situation).reduce((sum, { setBacks }) => sum + setBacks, 0)
    if (count === 0) return []
    const headline = `${counted(count, 'database was', 'databases were')} set back`
    return [
      {
        headline,
        summary: `Within the last day, ${headline} to an earlier state. Only the backup store has the later writes.`,
        nextStep:
          'Look for "The disks of a database were set back" in the logs. `dbcluster db restore NAME --at TIME --as OTHER` gives the abandoned rows.',
      },
    ]
  },
  isHidden: isSilent,
  ended: () => 'No database was found set back for a day.',
}
