/*
 * After each sync, the directory of a sleeper gets a note of what the store has, and so does the data directory. A store that has less
 * is an older copy, or a new one. A note may lag, so it needs no sync.
 */
import { constants, readFileSync, writeFileSync } from 'node:fs'
import { absent } from '../internals/absent.js'
import { statOf } from '../internals/replica-files.js'
import { sealed, unsealed } from '../internals/sealed.js'

/** Never throws. It overwrites the file, because ext4 syncs a file that was truncated. */
export const writeWitness = (path: string, witness: object): void => {
  try {
    const flag = constants.O_WRONLY | constants.O_CREAT
    writeFileSync(path, sealed(witness), { flag: flag as never, mode: 0o600 })
  } catch {
    // The disk is full, or the directory is gone.
  }
}

/** Undefined if it is missing or torn. */
export const readWitness = <Witness>(path: string): Witness | undefined => {
  try {
    return statOf(path) && (unsealed(readFileSync(path)) as Witness | undefined)
  } catch (error) {
    return absent(error)
  }
}
