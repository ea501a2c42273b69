/**
 * The small JSON files that dbcluster keeps about replicas. Each carries the level at which it was written, so that an older release
 * refuses a newer form instead of taking the file for missing.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { LEVEL, versionTooOld } from '@dbcluster/protocol'
import { replaceFile, writeJsonFile } from '../internals/replica-files.js'
import { levelOfMark } from '../upgrader.js'

const levelFile = (dataDir: string): string => join(dataDir, 'level.json')

/** The level of everything in a data directory. @throws DbClusterError `VERSION_TOO_OLD` when it is above this release's */
export const readDataLevel = (dataDir: string): number => levelOfMark(readWithLevel(levelFile(dataDir))?.level)

/** Records that the network has reached a level. Files of replicas carry it from their next write on. */
export const writeDataLevel = async (dataDir: string, level: number): Promise<void> => {
  if (level > readDataLevel(dataDir)) await writeJsonFile(levelFile(dataDir), { level })
}

/**
 * A file's content without its mark. Undefined when the file is missing or is no JSON object, as after a loss of power.
 * @throws DbClusterError `VERSION_TOO_OLD` for a newer file; the system's error when the file exists and cannot be read
 */
export const readMarkedFile = async (path: string): Promise<object | undefined> => readWithLevel(path)?.content

/** Replaces a file durably. @param path in a folder of the data directory */
export const writeMarkedFile = async (path: string, content: object): Promise<void> =>
  writeJsonFile(path, withMark(path, content))

/** The same without a sync: after a loss of power, the old content may be back. */
export const replaceMarkedFile = async (path: string, content: object): Promise<void> =>
  replaceFile(path, `${JSON.stringify(withMark(path, content))}\n`)

/** Writes a file that does not exist yet, without a sync. */
export const createMarkedFile = (path: string, content: object): void =>
  writeFileSync(path, `${JSON.stringify(withMark(path, content))}\n`, { mode: 0o600 })

const withMark = (path: string, content: object): object => ({
  level: readDataLevel(dirname(dirname(path))),
  ...content,
})

const readWithLevel = (path: string): { readonly level: number; readonly content: object } | undefined => {
  const value = readIfPresent(path)
  if (typeof value !== 'object' || value === null) return undefined
  const { level: mark, ...content } = value as { readonly level?: unknown }
  const level = levelOfMark(mark)
  if (level > LEVEL) throw versionTooOld(`the file ${path}`, level)
  return { level, content }
}

/** Synchronous, like the small reads of `replica-files.ts`. */
const readIfPresent = (path: string): unknown => {
  try {
    return statSync(path, { throwIfNoEntry: false }) && JSON.parse(readFileSync(path, 'utf8'))
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === undefined || code === 'ENOENT' || code === 'ENOTDIR') return undefined
    throw error
  }
}
