import type { CoreContext } from '../../context.js'

/** Why a node accepts no new replica, as a phrase that follows the node's name; undefined if it accepts one. */
export const refusalOf = (context: CoreContext, peerId: string, needsRoom = true): string | undefined => {
  const info = context.table.node(peerId)?.info.value
  if (!context.isLive(peerId) || !context.isMember(peerId)) return 'does not answer'
  if (info === undefined) return undefined
  if (info.draining === true) return 'is being drained'
  if (info.stopping === true) return 'is stopping'
  if (info.diskLow === true) return 'has a nearly full disk'
  return needsRoom && info.databases >= info.maxDatabases ? 'has reached its max_databases' : undefined
}
