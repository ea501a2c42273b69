import type { DatabaseRecord } from '@dbcluster/protocol'
import { generationIn, isOfLife } from '@dbcluster/replica'
import type { AcrossComponents } from './components.js'

/**
 * Finds the caller's databases that were deleted. This node may not have heard of a database yet, and after disks were
 * set back it never will. So without a record that shows the end, a majority of the nodes must lack the database too.
 * @param positions of databases that this node does not list, by internal name
 */
export const findEnded = async (
  { coordinator, network, sleepers }: AcrossComponents,
  positions: ReadonlyMap<string, string>,
): Promise<ReadonlySet<string>> => {
  const ended = new Set<string>()
  const doubted: string[] = []
  for (const [name, position] of positions) {
    const record = coordinator.record(name)
    if (record !== undefined && showsEnd(record, position)) ended.add(name)
    else if (record?.deleted !== false) doubted.push(name)
  }
  if (doubted.length === 0) return ended
  const members = coordinator.roster?.members.map(({ peerId }) => peerId) ?? []
  const others = members.filter((peerId) => peerId !== network.peerId)
  const answers = await Promise.all(others.map((peerId) => sleepers.knownAt(peerId, doubted)))
  const heard = answers.filter((answer) => answer !== undefined)
  if (heard.length + 1 <= members.length / 2) return ended
  for (const [at, name] of doubted.entries()) if (!heard.some((answer) => answer[at])) ended.add(name)
  return ended
}

/** Whether a record is newer than a position, and shows that the database of that position was deleted. */
export const showsEnd = (record: DatabaseRecord, position: string): boolean =>
  record.decree.generation >= generationIn(position) && (record.deleted || !isOfLife(position, record))
