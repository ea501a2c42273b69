import type { DatabaseRecord } from '@dbcluster/protocol'
import {
  fileInUse,
  type HeldLease,
  hasCaughtUp,
  type LocalDatabase,
  majorityGone,
  type RequestContext,
} from '@dbcluster/replica'
import type { SyncComponents } from './components.js'

/** A replica's file with all writes that were acknowledged before the request. */
export interface FreshFile extends HeldLease {
  /** No lease stands for it, so the host must prove after each read that the replica has missed no write. */
  readonly needsProof: boolean
}

/**
 * Waits until this node's file may be read for a sync. It enters no gate, so syncs do not keep a database awake.
 * @throws DbClusterError why the replica cannot serve now
 */
export const freshFile = async (
  node: SyncComponents,
  context: RequestContext,
  record: DatabaseRecord,
): Promise<FreshFile> => {
  const { databases, gates, network } = node
  const [database, { deadline }] = [databases.get(record.name), context]
  // Without a Raft status, a follower would ask for the lease of a leader.
  await database.running?.leaderId(deadline)
  const wasClosed = gates.isClosed(record.name)
  const lease = await database.lease('weak', deadline)
  if (lease !== undefined) return wasClosed ? ofSleeper(database, lease) : { needsProof: false, ...lease }
  const behind = fileInUse('it may lack a write')
  const gone = majorityGone(network, record, behind)
  if (gone !== undefined) throw gone
  if (wasClosed && (await hasCaughtUp(node, context, record))) {
    const caughtUp = await database.lease('none', deadline)
    if (caughtUp?.role !== 'asleep') throw behind
    return ofSleeper(database, caughtUp)
  }
  if (wasClosed) {
    // The database is waking, or this replica was away for its last run. A read would wait for the wake too.
    await gates.pass(record.name, deadline.signal)
    return freshFile(node, context, record)
  }
  // A follower gets no lease while writes are frequent.
  const stale = await database.lease('none', deadline)
  if (stale === undefined || !(await hasCaughtUp(node, context, record))) throw behind
  return { needsProof: true, ...stale }
}

/** A later request may capture first. So the file follows the deltas, or the log of pages would go back to an earlier state. */
const ofSleeper = ({ sleeping }: LocalDatabase, { released }: HeldLease): FreshFile => ({
  needsProof: false,
  released,
  get file() {
    const current = sleeping.fileNow('none')
    if (current === undefined) throw fileInUse('it has to be opened again')
    return current
  },
})
