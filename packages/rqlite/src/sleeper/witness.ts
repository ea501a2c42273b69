/*
 * After each sync, the directory of a sleeper gets a note of what the store has. A store that has less is an older copy, or a new one.
 * The note may lag, so it needs no sync.
 */
import { constants, readFileSync, writeFileSync } from 'node:fs'
import { absent } from '../internals/absent.js'
import { replicaFiles, statOf } from '../internals/replica-files.js'
import { sealed, unsealed } from '../internals/sealed.js'
import type { StoredPosition } from './position-store.js'

/** A position that the store has had. */
export interface Witness extends StoredPosition {
  readonly clusterId: string
}

/** Never throws. It overwrites the file, because ext4 syncs a file that was truncated. */
export const writeWitness = (directory: string, witness: Witness): void => {
  try {
    const flag = constants.O_WRONLY | constants.O_CREAT
    writeFileSync(replicaFiles(directory).witness, sealed(witness), { flag: flag as never, mode: 0o600 })
  } catch {
    // The disk is full, or the directory is gone.
  }
}

/** Undefined if it is missing or torn. */
export const readWitness = (directory: string): Witness | undefined => {
  const { witness } = replicaFiles(directory)
  try {
    return statOf(witness) && (unsealed(readFileSync(witness)) as Witness | undefined)
  } catch (error) {
    return absent(error)
  }
}
