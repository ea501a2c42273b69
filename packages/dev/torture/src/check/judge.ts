import type { HistoryEvent } from '../history/event.js'
import { operationsOf } from '../history/operations.js'
import { checkAcknowledged } from './acknowledged.js'
import { checkBackups } from './backups.js'
import { checkBank } from './bank.js'
import { checkLinearizable } from './linearizable.js'
import { checkMoments } from './moments.js'
import { checkProblems } from './problems.js'
import { checkReplicas } from './replicas.js'
import { checkSeenValues } from './seen-values.js'
import { checkStaleness } from './staleness.js'
import { checkTransactions } from './transactions.js'
import type { Verdict } from './verdict.js'

/** Judges a whole history by every check. @throws Error when it is no history of a whole run */
export const judge = (events: readonly HistoryEvent[]): readonly Verdict[] => {
  const header = events.find((event) => event.type === 'run')
  if (header?.type !== 'run') throw new Error('the history does not begin with what the run was made of')
  const operations = operationsOf(events)
  const quiet = events.findIndex(({ type }) => type === 'quiet')
  const quietFrom = quiet < 0 ? Number.POSITIVE_INFINITY : quiet
  return [
    checkLinearizable(operations),
    checkAcknowledged(operations, quietFrom),
    checkSeenValues(operations),
    checkBank(operations, header.run),
    checkTransactions(operations, quietFrom),
    checkBackups(operations, header.run, quietFrom),
    checkMoments(operations, header.run),
    checkStaleness(operations),
    checkReplicas(operations, header.run.databases),
    checkProblems(operations, events),
  ]
}
