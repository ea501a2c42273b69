import type { Backup } from '@dbcluster/backup'
import { type BackupInfo, type DatabaseRecord, DbClusterError, splitInternalName } from '@dbcluster/protocol'
import { holdersOf } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'

/** Nodes that are up set their replicas aside within seconds. A node that does it this much later was away. */
const LATE_MS = 60_000

/** The copy that a restore would take, and all that were found of its name. */
interface Choice {
  readonly copy: BackupInfo
  readonly stored: readonly Backup[]
  readonly quarantined: readonly BackupInfo[]
}

/**
 * Refuses a replica in quarantine that may lack acknowledged writes. A majority of the replicas has each of them, and a store shows later writes.
 * @throws DbClusterError `CONFLICT`, with the time that selects the replica anyway
 */
export const refuseStaleCopy = (
  { coordinator, network }: Pick<AdminComponents, 'coordinator' | 'network'>,
  record: DatabaseRecord,
  { copy: { generation, taken_at }, stored, quarantined }: Choice,
): void => {
  // The record of a later generation has only its own replicas, which stand in for the earlier ones.
  const holders = holdersOf(record)
  const found = quarantined.filter((one) => one.generation === generation).length
  const isStored = stored.some((one) => one.generation === generation && one.network === coordinator.roster?.networkId)
  if (isStored || found > holders.length / 2) return
  const reached = new Set([network.peerId, ...network.connectedPeers()])
  const down = (coordinator.roster?.members ?? []).filter(
    ({ peerId }) => !reached.has(peerId) && (generation < record.decree.generation || holders.includes(peerId)),
  )
  const { lifeEnd } = record
  const wasAway = lifeEnd?.generation === generation && Date.parse(taken_at) - lifeEnd.atMs > LATE_MS
  if (down.length === 0 && !wasAway) return
  const { database } = splitInternalName(record.name)
  const force = `restore it as it is with --at ${taken_at}`
  throw new DbClusterError(
    'CONFLICT',
    `only ${found} of ${holders.length} replicas of ${database} can be found, so the newest one may lack the last writes`,
    { hint: down.length > 0 ? `start the nodes that are down, or ${force}` : force, details: { taken_at } },
  )
}
