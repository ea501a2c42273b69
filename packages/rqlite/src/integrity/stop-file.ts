import { crc32 } from 'node:zlib'
import type { StopRecord } from '@dbcluster/protocol'
import type { WalEnd } from '../internals/delta-wal.js'
import { replicaFiles } from '../internals/replica-files.js'
import { createMarkedFile, readMarkedFile, writeMarkedFile } from '../process/marked-files.js'

/** What `stopped.json` holds. Until the replica has checksums, it has only the record. */
export interface StopFile {
  readonly record: StopRecord
  /** The id of the snapshot. Its file has the same checksum as the SQLite file. */
  readonly snapshot?: string | undefined
  /** The checksums of the other files, by their paths in the replica's directory. */
  readonly files?: Readonly<Record<string, number>> | undefined
  /** Level 7. Raft's `CurrentTerm`. Without it, the Raft log has to be read. */
  readonly currentTerm?: number | undefined
  /** Level 7. The record is that after a fold, which has begun with this snapshot and this WAL, and must be finished. */
  readonly folding?: { readonly snapshot: string; readonly wal: WalEnd } | undefined
}

/** Undefined if the replica has none, or the file is damaged. */
export const readStopFile = async (directory: string): Promise<StopFile | undefined> => {
  const { seal, ...content } = ((await readMarkedFile(replicaFiles(directory).stopped)) ?? {}) as { seal?: unknown }
  const { snapshot, files, currentTerm, folding, ...record } = content as Omit<StopFile, 'record'>
  if (!isStopRecord(record)) return undefined
  // A flipped bit in a checksum must not condemn the file that it describes.
  const isSealed = seal !== undefined || record.checksum !== undefined
  return isSealed && seal !== sealOf(content) ? undefined : { record, snapshot, files, currentTerm, folding }
}

/** Replaces the file durably. */
export const writeStopFile = (directory: string, stop: StopFile): Promise<void> =>
  writeMarkedFile(replicaFiles(directory).stopped, contentOf(stop))

/** Writes the file of a new replica, without a sync. */
export const createStopFile = (directory: string, stop: StopFile): void =>
  createMarkedFile(replicaFiles(directory).stopped, contentOf(stop))

const contentOf = ({ record, snapshot, files, currentTerm, folding }: StopFile): object => {
  const content = { ...record, snapshot, files, currentTerm, folding }
  return record.checksum === undefined ? record : { ...content, seal: sealOf(content) }
}

const sealOf = (content: object): number => crc32(JSON.stringify(content))

const isStopRecord = (value: object): value is StopRecord => {
  const { clusterId, run, lastIndex, lastTerm, voters } = value as Partial<StopRecord>
  const numbers = [run, lastIndex, lastTerm].every((number) => Number.isSafeInteger(number))
  return typeof clusterId === 'string' && numbers && Array.isArray(voters) && voters.every(isVoter)
}

const isVoter = (value: unknown): boolean => {
  if (typeof value !== 'object' || value === null) return false
  const { id, address } = value as { id?: unknown; address?: unknown }
  return typeof id === 'string' && typeof address === 'string'
}
