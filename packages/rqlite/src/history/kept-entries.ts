/*
 * A fold empties the Raft log. The writes that the history still needs go into files `FIRST-LAST`, each of which covers these indexes.
 * All of them are committed.
 */
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isUnreadable, replaceDurably, syncLocalPath } from '@dbcluster/base'
import type { LogEntry } from '@dbcluster/protocol'
import { makePrivateDirectory, namesIn, removeIfPresent, replicaFiles } from '../internals/replica-files.js'
import { sealed, unsealed } from '../internals/sealed.js'

/** A file of kept entries. */
export interface KeptFile {
  readonly path: string
  readonly first: number
  readonly last: number
}

/** What such a file holds. */
export interface KeptRange extends Omit<KeptFile, 'path'> {
  /** Of its last index. */
  readonly term: number
  /** The writes. */
  readonly entries: readonly LogEntry[]
}

/** In the order of their ends. After a crash, two may overlap. */
export const keptFiles = (directory: string): readonly KeptFile[] => {
  const { kept } = replicaFiles(directory)
  return namesIn(kept)
    .filter((name) => /^\d+-\d+$/.test(name))
    .map((name) => {
      const [first = 0, last = 0] = name.split('-').map(Number)
      return { path: join(kept, name), first, last }
    })
    .sort((a, b) => a.last - b.last)
}

/** Undefined if the file is damaged or gone. The history has a gap then. */
export const readKept = async ({ path }: KeptFile): Promise<KeptRange | undefined> => {
  try {
    return unsealed(await readFile(path)) as KeptRange | undefined
  } catch (error) {
    if (isUnreadable(error)) return undefined
    throw error
  }
}

/** Adds a file, durably. */
export const writeKept = async (directory: string, range: KeptRange): Promise<void> => {
  const { kept } = replicaFiles(directory)
  await makePrivateDirectory(kept)
  const draft = join(kept, 'new')
  await removeIfPresent(draft)
  const written = replaceDurably(join(kept, `${range.first}-${range.last}`), sealed(range), { draft, isLocal: true })
  await Promise.all([written, syncLocalPath(dirname(kept))]).finally(() => removeIfPresent(draft))
}

/** Deletes the files that end at an index or before it. @param index undefined deletes all */
export const dropKept = async (directory: string, index = Number.POSITIVE_INFINITY): Promise<void> => {
  for (const { path, last } of keptFiles(directory)) if (last <= index) await removeIfPresent(path)
}
