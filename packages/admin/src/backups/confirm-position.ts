import type { CopyPosition } from '@dbcluster/protocol'
import { hasLineage, lineageOf } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import { appliedByLeader, type CopyComponents } from './copy-whole.js'

/**
 * The position of the local replica, if a majority of the replicas confirms now that it has all writes. It wakes nothing.
 * @returns undefined otherwise, and if this node reaches no majority of the roster, because its record may then be out of date
 */
export const confirmPosition = async (
  node: CopyComponents & Pick<AdminComponents, 'network'>,
  name: string,
): Promise<CopyPosition | undefined> => {
  const { coordinator, network, replicas } = node
  const record = coordinator.database(name)
  const reached = new Set([network.peerId, ...network.connectedPeers()])
  const members = coordinator.roster?.members ?? []
  if (record === undefined || members.filter(({ peerId }) => reached.has(peerId)).length <= members.length / 2)
    return undefined
  const asleep = () => node.databases.confirmAsleep(name)
  const index = await (replicas.get(name) === undefined ? asleep() : appliedByLeader(node, name)).catch(() => undefined)
  const lineage = lineageOf(record)
  if (index === undefined || !hasLineage(coordinator.database(name), lineage)) return undefined
  return { recovery: lineage.recovery, index }
}

/** The data version in the file of the local replica. It wakes nothing. @returns undefined if the file cannot be read now */
export const dataVersionHere = async (
  { databases, reader, replicas }: CopyComponents & Pick<AdminComponents, 'reader'>,
  name: string,
): Promise<number | undefined> => {
  try {
    const database = databases.get(name)
    return await (replicas.get(name) === undefined
      ? database.whileAsleep('strong', async ({ file }) => reader.applicationId(file))
      : replicas.readFile(name, async () => reader.applicationId(database.requireRunning().renewFile())))
  } catch {
    return undefined
  }
}
