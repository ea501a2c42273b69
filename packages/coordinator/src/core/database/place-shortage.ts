import { effectiveReplicas, settingsOf } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'

/** A message that lists the nodes that cannot wake another replica, each with its `max_awake`. */
export const allPlacesTaken = (context: CoreContext, peerIds: readonly string[]): string => {
  const nodes = peerIds.map(
    (peerId) => `${context.labelOf(peerId)} (database.max_awake: ${maxAwakeOf(context, peerId)})`,
  )
  return `all places for awake databases are in use on ${nodes.join(', ')}`
}

/** Returns an error if keeping this database awake would give always-awake databases more than half of a node's `max_awake` limit. */
export const refusalToStayAwake = (context: CoreContext, record: DatabaseRecord): DbClusterError | undefined => {
  if (staysAwake(record)) return undefined
  const others = context.table.databases().filter((other) => staysAwake(other) && other.name !== record.name)
  for (const peerId of nodesOf(record)) {
    const maxAwake = maxAwakeOf(context, peerId)
    const taken = others.filter((other) => nodesOf(other).includes(peerId)).length
    if (taken + 1 <= maxAwake / 2) continue
    const limit = `databases with this setting may take half of the places of ${context.labelOf(peerId)} (database.max_awake: ${maxAwake})`
    return new DbClusterError(
      'CONFLICT',
      `${record.name} cannot have hibernation_timeout 0: ${limit}, and have ${taken}`,
      {
        hint: 'give it a long timeout instead, such as 24h; or let another database sleep; or raise database.max_awake',
        details: { max_awake: maxAwake, taken },
      },
    )
  }
  return undefined
}

const staysAwake = (record: DatabaseRecord): boolean =>
  record.settings !== undefined && !record.deleted && settingsOf(record).hibernationTimeoutMs === 0

export const nodesOf = (record: DatabaseRecord): readonly string[] =>
  effectiveReplicas(record).map(({ peerId }) => peerId)

const maxAwakeOf = ({ table, config }: CoreContext, peerId: string): number =>
  table.node(peerId)?.info.value.maxAwake ?? config.maxAwake
