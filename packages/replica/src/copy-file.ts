import { dirname } from 'node:path'
import type { Copies } from '@dbcluster/copies'
import { DbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import { checkFreeSpace, sizeOf } from './disk.js'

/** The file of a replica. */
export interface CopySource extends Pick<DatabaseFile, 'isImmutable' | 'frames'> {
  readonly path: string
  /** Aborted when rqlited is about to start or stop. */
  readonly ending: AbortSignal
  /** Whether to copy the database as it is between two write requests, so that the copy never contains a partly applied batch. @default false */
  readonly betweenRequests?: boolean
}

/** The destination and the options of a copy. */
export interface CopyTarget {
  /** The new file. */
  readonly to: string
  readonly signal: AbortSignal
  /** The free disk space that is required, as a multiple of the database's size. @default 1 */
  readonly files?: number
  /** Whether the copy must exactly match the database at one Raft log index. Even the data version in the file header must match. @default false */
  readonly asImage?: boolean | undefined
}

/** Makes a consistent copy of a database. @throws DbClusterError `DISK_FULL`, `DATABASE_UNAVAILABLE`, or the error of the copy itself */
export const copyFile = async (
  copies: Pick<Copies, 'copyDatabase'>,
  { path, ending, betweenRequests = false, isImmutable, frames = 0 }: CopySource,
  { to, signal, files = 1, asImage = false }: CopyTarget,
): Promise<void> => {
  await checkFreeSpace(dirname(to), files * (await sizeOf(path)))
  try {
    await copies.copyDatabase(path, to, {
      signal: AbortSignal.any([signal, ending]),
      betweenRequests,
      asImage,
      frames: isImmutable ? frames : undefined,
    })
  } catch (cause) {
    if (!ending.aborted || signal.aborted) throw cause
    throw new DbClusterError('DATABASE_UNAVAILABLE', 'the replica on this node is starting or stopping', {
      hint: 'send the request again',
      cause,
    })
  }
}
