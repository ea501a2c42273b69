/** The WAL of a sleeping replica. Each delta is one commit, whose note has its log entry. */
import { randomBytes } from 'node:crypto'
import { closeSync, openSync, readSync } from 'node:fs'
import { type FrameIndex, indexFrames, isUnreadable, readOwnWal, walBytes } from '@dbcluster/base'
import { decode, encode } from '@msgpack/msgpack'
import { bytesOf, replicaFiles } from './replica-files.js'

/** Which WAL has a sleeper's deltas, and where they end. */
export interface WalEnd {
  /** The id of the node's store, and eight random digits. */
  readonly salts: string
  readonly frames: number
  readonly sum: readonly [number, number]
}

/** A delta as the history needs it. */
export interface DeltaNote {
  readonly index: number
  readonly term: number
  readonly appendedAtMs: number
  /** Absent on a host that ships no history. */
  readonly command?: Uint8Array | undefined
}

export const encodeNote = (note: DeltaNote): Uint8Array => encode(note, { ignoreUndefined: true })

/** The salts of a new WAL. */
export const newSalts = (storeId: string): string => `${storeId}${randomBytes(4).toString('hex')}`

export const endOf = ({ salts, frames, sum }: FrameIndex): WalEnd => ({ salts, frames, sum })

/** Opens a file for the time of `use`. */
export const withFile = <T>(path: string, flags: string, use: (descriptor: number) => T): T => {
  const descriptor = openSync(path, flags, 0o600)
  try {
    return use(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

/**
 * Reads the header of a replica's WAL.
 * @returns an index without frames. `torn` for zeros, which a power cut leaves. Undefined if it is missing, damaged, or rqlited's
 */
export const readWalHeader = (directory: string): FrameIndex | 'torn' | undefined =>
  withWalOf(directory, (file) => {
    const start = Buffer.alloc(walBytes({ pageBytes: 0 }, 0))
    const isTorn = readSync(file, start, 0, start.length, 0) < start.length || start.every((byte) => byte === 0)
    return isTorn ? 'torn' : readOwnWal(file)
  })

/** Whether a replica has a WAL that the host has written. */
export const hasOwnWal = (directory: string): boolean => typeof readWalHeader(directory) === 'object'

/** Verifies and indexes the frames up to an end. @returns undefined unless the WAL has exactly those */
export const readWalUpTo = (directory: string, { salts, frames, sum }: WalEnd): FrameIndex | undefined =>
  withWalOf(directory, (file) => {
    const index = readOwnWal(file)
    const isWhole = index?.salts === salts && indexFrames(file, index, { frames })
    return isWhole && index.sum.join() === sum.join() ? index : undefined
  })

/** All whole commits of a replica's WAL, also those that no sync has covered. Undefined unless the host has written the WAL. */
export const readWholeWal = (
  directory: string,
): { readonly index: FrameIndex; readonly notes: readonly DeltaNote[] } | undefined =>
  withWalOf(directory, (file) => {
    const [index, notes] = [readOwnWal(file), [] as DeltaNote[]]
    const onNote = (note: Buffer): void => void notes.push(decode(note) as DeltaNote)
    if (index !== undefined) indexFrames(file, index, { frames: Number.POSITIVE_INFINITY, onNote })
    return index && { index, notes }
  })

const withWalOf = <T>(directory: string, use: (descriptor: number) => T): T | undefined => {
  const { wal } = replicaFiles(directory)
  try {
    return bytesOf(wal) === 0 ? undefined : withFile(wal, 'r', use)
  } catch (error) {
    if (isUnreadable(error)) return undefined
    throw error
  }
}
