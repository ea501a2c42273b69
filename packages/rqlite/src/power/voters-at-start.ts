import { hasConfigurationAfter } from '../internals/raft-log.js'
import type { RaftPeer } from '../internals/raft-peer.js'
import { votersOnDisk } from '../internals/voters-on-disk.js'
import { readMark } from './snapshot-records.js'

/**
 * The voters with which a replica would start. The replica may run.
 * @returns undefined if it has no snapshot, or if the start would replay a change of voters: after the newest snapshot, or after the way
 * back while that snapshot is not proved
 */
export const votersAtStart = async (directory: string): Promise<readonly RaftPeer[] | undefined> => {
  const voters = await votersOnDisk(directory)
  const wayBack = (await readMark(directory))?.wayBack
  if (voters === undefined || wayBack === undefined) return voters
  // A log that changes while it is read may seem damaged.
  return (await hasConfigurationAfter(directory, wayBack.index).catch(() => true)) ? undefined : voters
}
