/** Decides which quarantined data a drained node deletes. This is the last chance: once the node has left the network, erasures cannot reach it. */
import type { Coordinator } from '@dbcluster/coordinator'
import { toldCondition, wantedReplicas } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  isSharedLog,
  isVoterOfLog,
  type NodeRecord,
  type NodeStatus,
  SHARED_LOG_PREFIX,
} from '@dbcluster/protocol'
import { holdersOf } from '@dbcluster/replica'
import type { Remains, Remnant } from '@dbcluster/rqlite'

/** The maximum length of the `kept` list in a drained node's status. The list names the databases whose quarantined data must stay on the node. */
const KEPT_MAX = 100

/**
 * What happens to a quarantined directory:
 * - `goes`: it is deleted
 * - `waits`: it stays until its database has all replicas on other nodes
 * - `kept`: it stays, because it may be the only copy of some rows (invariant I5)
 */
type Verdict = 'goes' | 'waits' | 'kept'

/** What is known of the other nodes. */
type Elsewhere = Readonly<Record<'others' | 'copied', ReadonlySet<string>>>

/** Whether a node is being drained, and has no replica left. */
export const isDrained = ({ info: { value } }: NodeRecord): boolean => value.draining === true && value.databases === 0

/**
 * What a drained node does with a directory in its quarantine.
 * @param elsewhere the other nodes that are up, and the cluster ids of deleted or replaced databases that have another copy
 */
export const judge = (
  { name, clusterId, generation, isReplaced }: Remnant,
  record: DatabaseRecord | undefined,
  { others, copied }: Elsewhere,
): Verdict => {
  // A drained node has no database left, and nothing restores a shared log.
  if (isSharedLog(name)) return 'goes'
  if (record === undefined || (generation === undefined && isReplaced !== true)) return 'kept'
  // `generation` is set if the whole database was deleted or replaced.
  if (generation !== undefined) return clusterId !== undefined && copied.has(clusterId) ? 'goes' : 'kept'
  if (record.deleted || record.decree.clusterId !== clusterId) return 'goes'
  const isSafe = (peerId: string): boolean =>
    others.has(peerId) && ['active', 'stopped'].includes(toldCondition(record, peerId))
  return holdersOf(record).filter(isSafe).length >= wantedReplicas(record) ? 'goes' : 'waits'
}

/** What a drained node still has in its quarantine. Its shared logs count too: they may have rows, and are about to be deleted. */
export const quarantineLeft = async (
  quarantine: Pick<Remains, 'list'>,
  coordinator: Pick<Coordinator, 'record' | 'records'>,
  { peerId, copied }: { readonly peerId: string; readonly copied: ReadonlySet<string> },
): Promise<NonNullable<NodeStatus['quarantine']>> => {
  const all = await quarantine.list()
  const kept = all.filter((one) => judge(one, coordinator.record(one.name), { others: new Set(), copied }) === 'kept')
  const logs = coordinator.records(SHARED_LOG_PREFIX).filter((log) => !log.deleted && isVoterOfLog(log.name, peerId))
  return {
    waiting: all.length - kept.length + logs.length,
    kept: [...new Set(kept.map(({ name }) => name))].slice(0, KEPT_MAX),
  }
}
