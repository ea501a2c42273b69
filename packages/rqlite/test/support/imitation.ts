import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Connection } from '@dbcluster/reader'
import type { FileConnection } from '../../src/checks/lab.js'
import { describeRqlited, type RqliteBinary } from '../../src/index.js'
import { binaryUnderTest } from './rqlited.js'

/** How an imitation differs from the real rqlited that it starts. `imitation-program.mjs` carries it out. */
export interface Differences {
  /** In the output of `-version`, such as `v9.4.5`. */
  readonly version?: string
  /** Pairs of a regular expression and its replacement, for the text of each response. */
  readonly replace?: readonly (readonly [string, string])[]
  /** Flags that rqlited does not get. */
  readonly without?: readonly string[]
  /** It leaves a file of this name when it stops. If that is there at the next start, `db.sqlite` stays as it was. */
  readonly keepsFileWith?: string
  readonly snapshotOnSigterm?: boolean
  /** The status of a request for a snapshot while the write-ahead log is empty; it takes none then. */
  readonly emptyWalStatus?: 204 | 500
  /** It ignores the flag that requests a whole snapshot. */
  readonly ignoresFullNeeded?: boolean
  /** A snapshot waits for reads of the file, and all statements wait with it. */
  readonly waitsForReads?: boolean
  /** Each start forgets these files of its data directory. */
  readonly forgets?: readonly string[]
  /** Nothing listens at the Raft address that it was given. */
  readonly deaf?: boolean
}

const PROGRAM = fileURLToPath(new URL('./imitation-program.mjs', import.meta.url))

/** A binary that behaves as the rqlited under test does, but for some differences. */
export const imitate = async (directory: string, differences: Differences): Promise<RqliteBinary> =>
  describeRqlited({ path: await writeImitation(directory, differences), source: 'configured' })

/** Writes the script of an imitation. @returns its path */
export const writeImitation = async (directory: string, differences: Differences): Promise<string> => {
  const path = join(directory, 'rqlited')
  const words = [process.execPath, PROGRAM, (await binaryUnderTest()).path, JSON.stringify(differences)]
  const quoted = words.map((word) => `'${word.replaceAll("'", "'\\''")}'`)
  await writeFile(path, `#!/bin/sh\nexec ${quoted.join(' ')} "$@"\n`, { mode: 0o700 })
  return path
}

/** Opens a file as a node does. */
export const openFile = (path: string): FileConnection => new Connection({ path, run: 'check' }, 1024 * 1024)
