import { DATABASES } from '../../catalog/backup-name.js'
import { groupsOf } from '../../catalog/copy-order.js'
import { type PurgeMark, parsePurgeKey, purgeKeyOf } from '../../catalog/purge-mark.js'
import { parseStamp } from '../../catalog/stamp.js'

/** The packs that one node has written in a row. They are merged together. */
export interface Series {
  /** `packs/NETWORK/TIME-WRITER-NUMBER` */
  readonly folder: string
  readonly beganAtMs: number
  /** A random id of the node's process. */
  readonly writer: string
  /** The numbers of the packs that the store has, the lowest first. */
  readonly packs: readonly number[]
}

/** What the folder of a network's packs holds. */
export interface PackListing {
  /** The oldest first. */
  readonly series: readonly Series[]
  /** Copies of the marks of recent purges. So a merge needs no listing for each database. */
  readonly purges: readonly PurgeMark[]
}

const PACKS = 'packs'
const PACK = /^(packs\/[^/]+\/(\d{8}T\d{9}Z)-([0-9a-f]+)-\d+)\/(\d+)\.pack$/
const NOTICE = /^packs\/([^/]+)\/purges\//

/** Where the packs of a network are. */
export const packsFolderOf = (network: string): string => `${PACKS}/${network}`

/** Where the copies of the marks of its purges are. */
export const noticesFolderOf = (network: string): string => `${packsFolderOf(network)}/purges`

/** `packs/NETWORK/TIME-WRITER-NUMBER/0017.pack` */
export const packKeyOf = (folder: string, pack: number): string => `${folder}/${String(pack).padStart(4, '0')}.pack`

/** `packs/NETWORK/purges/DATABASE/….purged` */
export const noticeKeyOf = (mark: PurgeMark): string =>
  purgeKeyOf(mark).replace(`${DATABASES}/${mark.network}`, noticesFolderOf(mark.network))

/** Sorts keys by their kind. Other keys are left out. @param keys sorted */
export const readPackListing = (keys: readonly string[]): PackListing => {
  const packs = keys.flatMap((key) => {
    const [, folder, stamp = '', writer = '', pack] = PACK.exec(key) ?? []
    const beganAtMs = parseStamp(stamp)
    return folder === undefined || beganAtMs === undefined ? [] : { folder, beganAtMs, writer, pack: Number(pack) }
  })
  return {
    series: groupsOf(packs, ({ folder }) => folder).map((group) => {
      const [{ pack: _, ...series }] = group
      return { ...series, packs: group.map(({ pack }) => pack) }
    }),
    purges: keys.flatMap((key) => parsePurgeKey(key.replace(NOTICE, `${DATABASES}/$1/`)) ?? []),
  }
}
