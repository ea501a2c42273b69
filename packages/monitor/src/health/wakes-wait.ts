import { counted } from '../words.js'
import { type Condition, ofEachNode } from './condition.js'

const WAIT_MAX_SECONDS = 3

/** More databases want to wake than a node manages. From about 15 s on, writes to sleeping databases are refused. */
export const WAKES_WAIT: Condition = {
  name: 'DbclusterWakesWait',
  severity: 'warning',
  threshold: WAIT_MAX_SECONDS,
  forMs: 60_000,
  appStep: 'Send refused writes again after `Retry-After`, and tell the operator of the network.',
  ...ofEachNode(({ wakes }, { label }) => {
    if (wakes.waitMs <= 1_000 * WAIT_MAX_SECONDS) return undefined
    const waiting = counted(wakes.waiting, 'database waits', 'databases wait')
    return {
      headline: `too many databases are waking on ${label}`,
      summary: `${waiting} to wake on ${label}, so a write to a sleeping database takes about ${Math.round(wakes.waitMs / 1_000)} s, or is refused.`,
      nextStep:
        'Raise `database.hibernation_timeout`, so that fewer databases have to wake, or add nodes. `dbcluster capacity` shows the rate of wakes.',
    }
  }),
  ended: (node) => `Databases wake without delay again on ${node}.`,
}
