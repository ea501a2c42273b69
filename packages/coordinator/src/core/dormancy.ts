/**
 * A node is dormant while the level of its network is below `OLDEST_LEVEL`. It keeps the roster and the records up to date, so that the
 * level can rise. It does nothing about databases, and sends only what every release accepts.
 */
import type { NodeInfo, NodeMessageType } from '@dbcluster/protocol'
import type { CallerRequest } from './caller-requests.js'
import type { CoreContext } from './context.js'
import type { Parts } from './parts.js'

/** The only parts of the core that get ticks while the node is dormant. */
export const DORMANT_PARTS = [
  'rosterChanges',
  'levels',
  'founding',
  'membership',
  'setBack',
  'sync',
  'health',
  'operating',
] as const satisfies readonly (keyof Parts)[]

/** A dead member holds the level back, so an operator must be able to remove it. */
export const DORMANT_REQUESTS: ReadonlySet<CallerRequest['kind']> = new Set(['forget', 'recoverNetwork'])

/** Whether this node ignores a message because it is dormant. */
export const ignores = (context: CoreContext, type: NodeMessageType): boolean => {
  if (!context.isDormant) return false
  // Ignoring these pages keeps this node out of the old network: members admit a node only after it has stored them.
  if (type === 'NODE_ACCEPTOR_STORE') return !context.admitted
  return type.startsWith('DATABASE_') || type.startsWith('NODE_REPLACEMENT_')
}

/** The description of a dormant node has only the fields of level 1. Older nodes place no replica on a member that is `stopping`. */
export const dormantInfo = ({ zone, diskLow, backupStore, ...info }: NodeInfo, isMember: boolean): NodeInfo =>
  isMember ? { ...info, stopping: true } : info
