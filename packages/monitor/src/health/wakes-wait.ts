import { type Condition, isSilent, measured } from './condition.js'
import { counted } from './words.js'

const WAIT_MAX_SECONDS = 3

/** More databases want to wake than a node manages. From about 15 s on, writes to sleeping databases are refused. */
export const WAKES_WAIT: Condition = {
  name: 'DbclusterWakesWait',
  severity: 'warning',
  threshold: WAIT_MAX_SECONDS,
  forMs: 60_000,
  appStep: 'Send refused writes again after `Retry-After`, and tell the operator of the network.',
  find: (situation) =>
    measured(situation).flatMap(({ node, wakes }) => {
      if (wakes.waitMs <= 1_000 * WAIT_MAX_SECONDS) return []
      const name = situation.names.label(node)
      const waiting = counted(wakes.waiting, 'database waits', 'databases wait')
      return {
        node,
        headline: `too many databases are waking on ${name}`,
        summary: `${waiting} to wake on ${name}, so a write to a sleeping database takes about ${Math.round(wakes.waitMs / 1_000)} s, or is refused.`,
        nextStep:
          'Raise `database.hibernation_timeout`, so that fewer databases have to wake, or add nodes. `dbcluster capacity` shows the rate of wakes.',
      }
    }),
  isHidden: isSilent,
  ended: (node) => `Databases wake without delay again on ${node}.`,
}
