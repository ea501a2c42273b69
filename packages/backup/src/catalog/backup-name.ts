import { randomBytes } from 'node:crypto'
import { formatStamp, parseStamp } from './stamp.js'

/** What the name of a backup tells, without a look inside. */
export interface BackupName {
  /** Id of the network: a store may hold backups of several, and none touches those of another. */
  readonly network: string
  /** Internal name of the database: `myapp_users`. */
  readonly database: string
  /** Which generation of that name it is a copy of. */
  readonly generation: number
  /** When it was made, by the clock of the node that made it. */
  readonly takenAtMs: number
  /** Whether it holds what the database did when it was deleted or replaced. */
  readonly isFinal: boolean
  /** Distinguishes what two nodes make in the same millisecond. */
  readonly id: string
}

/** `databases/NETWORK/myapp_users/20261217T163837123Z-g1-9f3c1a2b.json`, and `…-g1-final-9f3c1a2b.json` */
const RECORD = /^databases\/([^/]+)\/([^/]+)\/([^/-]+)-g([1-9]\d*)(-final)?-([0-9a-f]{8})\.json$/

/** Ending of the compressed SQLite file. */
const CONTENT = '.sqlite.gz'

/** The name of a backup that is made now. */
export const newBackupName = (about: Omit<BackupName, 'id'>): BackupName => ({
  ...about,
  id: randomBytes(4).toString('hex'),
})

/** Where all backups of databases are. */
export const DATABASES = 'databases'

/** Where the backups of a network are, or those of one of its databases. */
export const folderOf = ({ network, database }: { readonly network: string; readonly database?: string }): string =>
  `${DATABASES}/${network}${database === undefined ? '' : `/${database}`}`

/** The key of a backup's record, which is written last: what has one is complete. Keys sort by time. */
export const recordKeyOf = (name: BackupName): string => `${stemOf(name)}.json`

/** The key of the compressed SQLite file. */
export const contentKeyOf = (name: BackupName): string => `${stemOf(name)}${CONTENT}`

/** The backup whose record has this key; undefined for anything else. */
export const parseRecordKey = (key: string): BackupName | undefined => {
  const [, network, database, stamp, generation, final, id] = RECORD.exec(key) ?? []
  const takenAtMs = parseStamp(stamp ?? '')
  if (network === undefined || database === undefined || id === undefined || takenAtMs === undefined) return undefined
  return { network, database, generation: Number(generation), takenAtMs, isFinal: final !== undefined, id }
}

/** The same for the key of a compressed SQLite file. */
export const parseContentKey = (key: string): BackupName | undefined =>
  key.endsWith(CONTENT) ? parseRecordKey(`${key.slice(0, -CONTENT.length)}.json`) : undefined

/** What the keys of all entries of a backup begin with. */
export const stemOf = (name: BackupName): string =>
  `${folderOf(name)}/${formatStamp(name.takenAtMs)}-g${name.generation}${name.isFinal ? '-final' : ''}-${name.id}`
