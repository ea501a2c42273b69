/** The last configuration in the Raft log of a stopped replica. It overrides the voters of an earlier snapshot. */

import { encode } from '@msgpack/msgpack'
import { type Packed, pack, unpack } from './msgpack.js'
import { lastConfigurationAfter } from './raft-log.js'
import type { RaftPeer } from './raft-peer.js'
import { replaceLogEntry } from './rewrite-raft-log.js'

/** The name of the field that has the configuration, in MessagePack. */
const DATA_FIELD = Buffer.from('\xa4Data', 'latin1')

const dataOf = (entry: Buffer): Buffer => unpack(entry).Data as Buffer

const serversOf = (entry: Buffer): readonly Packed[] => unpack(dataOf(entry)).Servers as Packed[]

/** The ids of its members; undefined if the log has no configuration after this index. */
export const membersInLog = async (directory: string, afterIndex: number): Promise<readonly string[] | undefined> => {
  const entry = await lastConfigurationAfter(directory, afterIndex)
  return entry && serversOf(entry.value).map(({ ID }) => String(ID))
}

/**
 * Removes all other members from it, in one step.
 * @returns false if the log has no configuration after this index
 * @throws Error when the log cannot be written again
 */
export const keepVoterInLog = async (directory: string, afterIndex: number, self: RaftPeer): Promise<boolean> => {
  const entry = await lastConfigurationAfter(directory, afterIndex)
  if (entry === undefined) return false
  const { key, value } = entry
  const own = serversOf(value).filter(({ ID }) => String(ID) === self.id)
  const alone = pack({ Servers: own.map((server) => ({ ...server, Address: self.address })) })
  // The other fields keep their bytes, because the host recognizes a configuration by them.
  const data = dataOf(value)
  const dataAt = data.byteOffset - value.byteOffset
  const before = value.subarray(0, value.lastIndexOf(DATA_FIELD, dataAt) + DATA_FIELD.length)
  const after = value.subarray(dataAt + data.length)
  await replaceLogEntry(directory, { key, value: Buffer.concat([before, encode(alone), after]) })
  return true
}
