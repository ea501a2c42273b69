import {
  type DeclineReason,
  isSharedLog,
  isVoterOfLog,
  type NodeMessageOf,
  SHARED_LOG_PREFIX,
  successorName,
} from '@dbcluster/protocol'
import { logsMax } from '../database/placement/log-hosts.js'
import type { Hosting } from './reconcile-context.js'

type Components = Pick<Hosting, 'context' | 'replicas' | 'leases'>

/** Why this node takes no replica of this database now; undefined if it takes one. */
export const declineReason = (
  components: Components,
  { name, rqliteMajor, after }: Pick<NodeMessageOf<'DATABASE_CREATE_REQUEST'>, 'name' | 'rqliteMajor' | 'after'>,
): DeclineReason | undefined => {
  const { context, replicas } = components
  const isLog = isSharedLog(name)
  if (isLog && !isVoterOfLog(name, context.self.peerId)) return 'full'
  if (rqliteMajor !== context.config.rqliteMajor) return 'rqlite_major'
  if (context.info?.stopping) return 'stopping'
  // A replica may need its shared log before it can leave this node.
  if (context.isDraining && !isLog) return 'draining'
  if (context.info?.diskLow) return 'disk'
  // The new replica could not start before the old one with its name is gone, and a removal may hang.
  if (replicas.get(after === undefined ? name : successorName(name))?.phase === 'removing') return 'busy'
  const isFull = isLog
    ? otherLogs(components, name) >= logsMax(context.config)
    : otherDatabases(components, name) >= context.config.maxDatabases
  return isFull ? 'full' : undefined
}

/** An existing replica of the same database does not count, because the new one replaces it. */
const otherDatabases = ({ replicas, leases }: Components, name: string): number => {
  const own = new Set([name, successorName(name)])
  const isHere = (other: string): boolean => replicas.get(other) !== undefined
  const offered = leases
    .all()
    .filter((offer) => !own.has(offer.name) && !isHere(offer.name) && !isSharedLog(offer.name))
  return replicas.size - [...own].filter(isHere).length + new Set(offered.map((offer) => offer.name)).size
}

const otherLogs = ({ context, replicas, leases }: Components, name: string): number => {
  const held = context.table.databases(SHARED_LOG_PREFIX).filter((record) => replicas.get(record.name) !== undefined)
  const names = [...held, ...leases.all()].map((one) => one.name)
  return new Set(names.filter((other) => other !== name && isSharedLog(other))).size
}
