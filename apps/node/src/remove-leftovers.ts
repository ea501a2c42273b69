import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { PAGE_LOGS_FOLDER } from '@dbcluster/query'

/** Deletes the files of the requests that an earlier run has left. Their callers have got an error. */
export const removeLeftovers = async (transfersDirectory: string, seedsDirectory: string): Promise<void> => {
  const names = await readdir(transfersDirectory).catch((): string[] => [])
  const transfers = names.includes(PAGE_LOGS_FOLDER)
    ? names.filter((name) => name !== PAGE_LOGS_FOLDER).map((name) => join(transfersDirectory, name))
    : [transfersDirectory]
  for (const path of [...transfers, seedsDirectory]) await rm(path, { recursive: true, force: true })
}
