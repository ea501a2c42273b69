import { effectiveReplicas, settingsOf } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import { type Replica, runOf } from '../replica/replica.js'

/*
 * What users read when places are short.
 */

export const PLACES_HINT =
  'send the request again in a moment; if this happens often, raise database.max_awake or add nodes'

/** Names nodes that have no place, with their limits. */
export const allPlacesTaken = (context: CoreContext, peerIds: readonly string[]): string => {
  const nodes = peerIds.map(
    (peerId) => `${context.labelOf(peerId)} (database.max_awake: ${maxAwakeOf(context, peerId)})`,
  )
  return `all places for awake databases are in use on ${nodes.join(', ')}`
}

/** Which nodes have no place for a database that is to wake; undefined if that is not what it waits for. */
export const placeWait = (
  context: CoreContext,
  { saved, wish, phase, hasPlace, failures }: Replica,
): string | undefined => {
  const record = context.usable(saved.name)
  if (record === undefined || (phase !== 'up' && wish === undefined)) return undefined
  const isFull = (peerId: string): boolean => {
    if (peerId === context.self.peerId) return !hasPlace && failures === 0
    const state = record.replicas[peerId]?.value
    const { awake = 0, maxAwake = Number.POSITIVE_INFINITY } = context.table.node(peerId)?.info.value ?? {}
    const sleeps = state?.status === 'stopped' && runOf(state) < (wish?.run ?? saved.run)
    return sleeps && context.isLive(peerId) && awake >= maxAwake - 1
  }
  const full = nodesOf(record).filter(isFull)
  return full.length === 0 ? undefined : allPlacesTaken(context, full)
}

/** Refuses `hibernation_timeout: 0` for a database if such databases would take more than half of the places on one of its nodes. */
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

const nodesOf = (record: DatabaseRecord): readonly string[] => effectiveReplicas(record).map(({ peerId }) => peerId)

/** A node that has not published its limit yet is taken to have ours. */
const maxAwakeOf = ({ table, config }: CoreContext, peerId: string): number =>
  table.node(peerId)?.info.value.maxAwake ?? config.maxAwake
