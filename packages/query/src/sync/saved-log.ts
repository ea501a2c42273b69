import { hash } from 'node:crypto'
import { readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { syncPath } from '@dbcluster/base'
import type { PageLogOffer } from '@dbcluster/protocol'
import type { SavedGeneration } from './generation.js'

const STATE = 'state'
/** Part of the checksum. A release that changes the form of any file of a log must change it, and so discards older logs. */
const FORMAT = '1'

/** What a log of pages has only in memory while it is used. */
export interface SavedLog {
  /** Internal name. */
  readonly database: string
  readonly lineage: string
  /** The id under which the newest generation was claimed. */
  readonly id: string
  readonly usedAtMs: number
  /** The number and the size of the last capture. */
  readonly sequence: number
  readonly size: number
  readonly generations: readonly SavedGeneration[]
}

/** The files in the directory of a log. */
export const filesOf = async (directory: string): Promise<PageLogOffer['files']> => {
  const names = (await readdir(directory)).sort()
  return Promise.all(names.map(async (name) => ({ name, bytes: (await stat(join(directory, name))).size })))
}

/** Writes the state beside the files of a log, once these are on disk. A state that a power cut has damaged fails its checksum. */
export const writeSavedLog = async (directory: string, saved: SavedLog): Promise<void> => {
  for (const name of await readdir(directory)) await syncPath(join(directory, name))
  const text = JSON.stringify(saved)
  await writeFile(join(directory, STATE), `${await checksumOf(directory, text)}\n${text}`)
}

/** @throws Error if the directory has no state, or its files are not those that the state was written for */
export const readSavedLog = async (directory: string): Promise<SavedLog> => {
  const [checksum, text = ''] = (await readFile(join(directory, STATE), 'utf8')).split('\n')
  if (checksum !== (await checksumOf(directory, text))) throw new Error('the log has changed since it was saved')
  return JSON.parse(text) as SavedLog
}

const checksumOf = async (directory: string, text: string): Promise<string> => {
  const files = (await filesOf(directory)).filter(({ name }) => name !== STATE)
  return hash('sha256', `${FORMAT}${JSON.stringify(files)}${text}`)
}
