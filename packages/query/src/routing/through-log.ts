import { LIMITS, toDbClusterError } from '@dbcluster/protocol'
import {
  type DatabaseComponents,
  forward,
  type LocalDatabases,
  notLeader,
  type Route,
  type Routed,
} from '@dbcluster/replica'
import { changesNothing, forwardedAs } from './forwarded-as.js'

type Components = Pick<
  DatabaseComponents,
  'coordinator' | 'network' | 'gates' | 'countTraffic' | 'sharedLog' | 'logger'
>

/**
 * Serves a request for a sleeping database at the writer of its shared log.
 * @param beforeRun may refuse the request here, after the wait for the log
 * @returns undefined if the database has to wake
 * @throws DbClusterError the error of the request, or one after which the router tries again
 */
export const throughLog = async (
  node: Components & { readonly databases: LocalDatabases },
  route: Route,
  { attempt, beforeRun }: { readonly attempt: number; readonly beforeRun: () => void },
): Promise<Omit<Routed, 'attempts'> | undefined> => {
  const { coordinator, databases, gates, network, sharedLog } = node
  const { record, operation, context, deadline, readOnly, local } = route
  const { stopped } = coordinator.ownReplica(record.name)
  if (stopped === undefined || sharedLog.mode === 'off') return undefined
  // A read comes here when the local file may lack a write, or is being folded. It is no reason for a log.
  const isRead = readOnly && operation.op !== 'interact'
  const writer = isRead ? databases.wakes.writerOf(stopped) : await databases.wakes.chooseWriter(stopped, deadline)
  if (writer === undefined) return undefined
  if (writer !== network.peerId) {
    if (context.hops >= LIMITS.forwardHops) throw notLeader(record.name)
    node.countTraffic('forward', 1)
    const options = { ...forwardedAs(route, attempt === 1), readOnly: changesNothing(route), endsAtSilence: readOnly }
    const { result, meta } = await forward(network, writer, context, options)
    if (context.hops === 0) node.countTraffic('forwardedRequest', 1)
    return { result, servedBy: meta.servedBy, wokeMs: meta.wokeMs ?? 0 }
  }
  if (isRead && !databases.get(record.name).written.isInUse) return undefined
  beforeRun()
  const leave = gates.enterAsleep(record.name, operation.op)
  try {
    return { result: await local.run(route), servedBy: writer, wokeMs: 0 }
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    const hasEnded = error.details?.fate === 'rolledBack'
    const { declined, detail } = (hasEnded ? toDbClusterError(error.cause) : error).details ?? {}
    if (typeof declined !== 'string') throw thrown
    sharedLog.countWake(declined)
    node.logger.debug('A request wakes its database', { database: record.name, declined, detail })
    if (!hasEnded) return undefined
    // The next attempt of the transaction would end in the same way, unless the database is awake by then.
    await gates.pass(record.name, deadline.signal).catch(() => undefined)
    throw error
  } finally {
    leave()
  }
}
