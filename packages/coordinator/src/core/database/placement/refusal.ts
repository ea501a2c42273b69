import { isSharedLog } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { hasMostLogs } from './log-hosts.js'

/**
 * Why a node accepts no new replica, as a phrase that follows the node's name; undefined if it accepts one.
 * @param about.name the database, which matters only if it is a shared log
 */
export const refusalOf = (
  context: CoreContext,
  peerId: string,
  { name = '', needsRoom = true }: { readonly name?: string; readonly needsRoom?: boolean } = {},
): string | undefined => {
  const info = context.table.node(peerId)?.info.value
  const isLog = isSharedLog(name)
  if (!context.isLive(peerId) || !context.isMember(peerId)) return 'does not answer'
  if (info === undefined) return undefined
  if (info.draining === true && !isLog) return 'is being drained'
  if (info.stopping === true) return 'is stopping'
  if (info.diskLow === true) return 'has a nearly full disk'
  if (isLog) return needsRoom && hasMostLogs(context, peerId) ? 'has its most shared logs' : undefined
  return needsRoom && info.databases >= info.maxDatabases ? 'has reached its max_databases' : undefined
}
