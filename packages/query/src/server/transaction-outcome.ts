import { existing } from '@dbcluster/admin'
import type { OutcomeOperation, OutcomeResult } from '@dbcluster/protocol'
import { forward, holdersOf, type RequestContext, reachedOf } from '@dbcluster/replica'
import type { QueryNode } from './components.js'

const UNKNOWN: OutcomeResult = { outcome: 'unknown' }

/**
 * The operation `outcome`. Only the node that ran the transaction knows it. The leader may have changed since, so the request goes to
 * every node with a replica.
 * @throws DbClusterError `DATABASE_NOT_FOUND`; `TIMEOUT` while the commit runs
 */
export const transactionOutcome = async (
  node: QueryNode,
  context: RequestContext,
  { database, transaction }: OutcomeOperation,
): Promise<OutcomeResult> => {
  const { network, operations } = node
  const { hops } = context
  const record = existing(node, context, database)
  const own = await operations.transactions.outcomeOf(transaction, record.decree.clusterId, context)
  if (own !== undefined || hops > 0) return own ?? UNKNOWN
  const answers = reachedOf(network, holdersOf(record)).map(async (peerId) => {
    const answer = (await forward(network, peerId, context, { readOnly: true, endsAtSilence: true })).result
    return (answer as OutcomeResult).outcome === 'unknown' ? Promise.reject(answer) : (answer as OutcomeResult)
  })
  return Promise.any(answers).catch(() => UNKNOWN)
}
