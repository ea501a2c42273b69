import { readdir, readFile, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceDurably } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { type BackupStore, foldersIn } from './backup-store.js'
import { writeJson } from './small-entries.js'

const FOLDER = 'identity'
const ID = /^[0-9a-f]{32}$/

const MEMORY = 'backup-store.json'
/** What `forgetStore` leaves, so that the node does not take the id of its peers again. */
const FORMER = 'backup-store.former.json'

const memoryFile = (dataDir: string): string => join(dataDir, MEMORY)
const acceptHint = (dataDir: string): string =>
  `mount the store; if it was replaced on purpose, run \`dbcluster backup accept-store --data-dir ${dataDir}\``

/** The ids of a store, sorted. It has several if nodes have marked it at the same moment. */
export const idsOf = async (store: BackupStore, signal: AbortSignal): Promise<readonly string[]> =>
  (await foldersIn(store, FOLDER, signal)).filter((id) => ID.test(id)).sort()

/** Gives a store an id. */
export const markStore = (store: BackupStore, id: string, signal: AbortSignal): Promise<void> => {
  const value = { note: 'The nodes of dbcluster recognize their backup store by this folder. Do not delete it.' }
  return writeJson(store, { key: `${FOLDER}/${id}/store.json`, value }, signal)
}

/**
 * The id that a node expects. Undefined if it has none, or if its configuration names another location by now.
 * @throws DbClusterError `BACKUP_STORE_FAILED` if its file is damaged
 */
export const recallStore = async (dataDir: string, place: string): Promise<string | undefined> => {
  const file = memoryFile(dataDir)
  try {
    const known = JSON.parse(await readFile(file, 'utf8'))
    if (!ID.test(known.id) || typeof known.place !== 'string') throw new Error('it names no store')
    return known.place === place ? known.id : undefined
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    if (code === 'ENOENT') return undefined
    const hint = `check that the store is mounted, then run \`dbcluster backup accept-store --data-dir ${dataDir}\``
    throw new DbClusterError('BACKUP_STORE_FAILED', `${file} cannot be read: ${message}`, { hint, cause })
  }
}

/** Whether a node has ever remembered a store, at any location. */
export const hasHadStore = async (dataDir: string): Promise<boolean> =>
  (await readdir(dataDir)).some((name) => name === MEMORY || name === FORMER)

/** Writes what {@link recallStore} reads. */
export const rememberStore = (dataDir: string, place: string, id: string): Promise<void> =>
  replaceDurably(memoryFile(dataDir), `${JSON.stringify({ place, id })}\n`, { mode: 0o666 })

/** Makes the node of a data directory accept the store that it finds next. @returns whether it remembered one */
export const forgetStore = (dataDir: string): Promise<boolean> =>
  rename(memoryFile(dataDir), join(dataDir, FORMER)).then(
    () => true,
    (cause: NodeJS.ErrnoException) => {
      if (cause.code === 'ENOENT') return false
      const hint = "name the node's data directory, and run the command as the user of the node"
      throw new DbClusterError('INVALID_REQUEST', `${memoryFile(dataDir)} cannot be removed: ${cause.code}`, {
        hint,
        cause,
      })
    },
  )

/** The error for a store that lacks the id which a node expects. */
export const wrongStore = (dataDir: string, place: string, id: string): DbClusterError =>
  new DbClusterError(
    'BACKUP_STORE_FAILED',
    `${place} is not the backup store that this node has used, or learnt from its peers: it lacks ${FOLDER}/${id}`,
    {
      hint: acceptHint(dataDir),
      details: { place },
    },
  )

/** Compares a store with the store that a node remembers, and changes neither. @throws DbClusterError `BACKUP_STORE_FAILED` */
export const checkStoreIdentity = async (store: BackupStore, dataDir: string, signal: AbortSignal): Promise<void> => {
  const id = await recallStore(dataDir, store.place)
  if (id !== undefined && !(await idsOf(store, signal)).includes(id)) throw wrongStore(dataDir, store.place, id)
}
