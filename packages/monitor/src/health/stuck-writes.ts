import { counted, listed } from '../words.js'
import { type Condition, measured } from './condition.js'
import { namesIn } from './situation.js'

/** By then, the default time limit of the write's request has passed. */
const STUCK_AFTER_MS = 30_000

/** Whether a replica has been applying one write for too long. @param replica undefined while it sleeps */
export const isWriteStuck = (replica: { readonly writeRunningMs?: () => number } | undefined): boolean =>
  (replica?.writeRunningMs?.() ?? 0) >= STUCK_AFTER_MS

/** Adds the number of its stuck replicas to the summary of a database. */
export const summaryWithStuck = (summary: string, stuck: number): string =>
  stuck === 0 ? summary : `${summary}, ${stuck} stuck in a write`

/** rqlited cannot cancel a committed write, and applies it again after a restart. */
export const WRITES_STUCK: Condition = {
  name: 'DbclusterWritesStuck',
  severity: 'critical',
  threshold: 0,
  forMs: 60_000,
  appStep:
    'Do not send the write again. Wait if it will end; otherwise ask the operator of the network to restore the database.',
  find: ({ databases, names }) => {
    const found = databases.filter(({ stuck }) => stuck !== undefined)
    if (found.length === 0) return []
    const stuckNames = namesIn(found)
    const nodes = [...new Set(found.flatMap(({ stuck }) => stuck?.on ?? []))].map(names.label).sort()
    const what = `writes of ${counted(found.length, 'database')} are stuck`
    return [
      {
        databases: stuckNames,
        headline: `the ${what}`,
        summary: `The ${what}: ${listed(stuckNames)}. One write has been running for over ${STUCK_AFTER_MS / 1_000} s on ${listed(nodes)}.`,
        nextStep:
          'Wait if the write will end: a restart only begins it again. Otherwise run `dbcluster db restore NAME --app APP --at TIME --replace` with a time before that write.',
      },
    ]
  },
  isHidden: (situation) => measured(situation).length < situation.members.length,
  ended: () => 'No writes are stuck any more.',
}
