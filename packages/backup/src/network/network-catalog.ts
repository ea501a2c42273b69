import { DbClusterError } from '@dbcluster/protocol'
import { formatStamp, parseStamp } from '../catalog/stamp.js'
import type { BackupStore } from '../store/backup-store.js'
import { readJson, writeJson } from '../store/small-entries.js'
import { upgradeNetworkRecord } from '../upgrader.js'
import { digestOfContent, NETWORK_FORMAT, type NetworkContent } from './network-record.js'

/** The record of a network in the store. */
export interface SavedNetwork {
  readonly network: string
  readonly takenAtMs: number
  /** Of all fields but the format: see `digestOfContent`. */
  readonly digest: string
  readonly key: string
}

const FOLDER = 'networks'
/** `networks/NETWORK/20261217T163837123Z-0123456789abcdef.json` */
const KEY = /^networks\/([^/]+)\/([^/-]+)-([0-9a-f]{16})\.json$/
/** Earlier records of a network that are kept: a restore takes from them what the last one lacks. */
const RECORDS = { min: 5, max: 100 } as const
/** A restore reads all records, so together they list about this many databases at most. */
const DATABASES_MAX = 500_000

const nameOf = (network: string, takenAtMs: number): string => `${FOLDER}/${network}/${formatStamp(takenAtMs)}`

/** What networks have beside the content of their databases. All methods throw `BACKUP_STORE_FAILED` when the store does. */
export class NetworkCatalog {
  readonly #store: BackupStore

  constructor(store: BackupStore) {
    this.#store = store
  }

  /** Stores a record, and deletes the oldest of this network if there are many. */
  async save(
    network: string,
    content: NetworkContent,
    about: { takenAtMs: number; signal: AbortSignal },
  ): Promise<void> {
    const { takenAtMs, signal } = about
    const named = { name: nameOf(network, takenAtMs), ...content }
    const key = `${named.name}-${digestOfContent(named)}.json`
    await writeJson(this.#store, { key, value: { format: NETWORK_FORMAT, ...named } }, signal)
    const all = await this.list(network, signal)
    const kept = Math.min(Math.max(Math.ceil(DATABASES_MAX / content.databases.length), RECORDS.min), RECORDS.max)
    for (const old of all.slice(0, -kept)) await this.#store.delete(old.key, signal)
  }

  /** The last record of each network that uses the store. */
  async latest(signal: AbortSignal): Promise<readonly SavedNetwork[]> {
    const last = new Map((await this.#listIn(FOLDER, signal)).map((saved) => [saved.network, saved]))
    return [...last.values()]
  }

  /** The records of one network, the oldest first. */
  list(network: string, signal: AbortSignal): Promise<readonly SavedNetwork[]> {
    return this.#listIn(`${FOLDER}/${network}`, signal)
  }

  /** @throws DbClusterError `BACKUP_DAMAGED` */
  async read({ key, digest, network, takenAtMs }: SavedNetwork, signal: AbortSignal): Promise<NetworkContent> {
    const expected = nameOf(network, takenAtMs)
    const read = upgradeNetworkRecord(await readJson(this.#store, key, signal), expected)
    if (read?.digest === digest) {
      const { format, name, ...content } = read.record
      if (format <= NETWORK_FORMAT && name === expected) return content
    }
    throw new DbClusterError(
      'BACKUP_DAMAGED',
      `${key} cannot be used: it is damaged, was written under another name, or is of a newer version`,
      {
        hint: 'restore with the version that wrote it, or from a copy of the store',
      },
    )
  }

  async #listIn(folder: string, signal: AbortSignal): Promise<readonly SavedNetwork[]> {
    return (await this.#store.list(folder, signal)).flatMap(({ key }) => {
      const [, network, stamp, digest] = KEY.exec(key) ?? []
      const takenAtMs = parseStamp(stamp ?? '')
      if (network === undefined || digest === undefined || takenAtMs === undefined) return []
      return [{ network, takenAtMs, digest, key }]
    })
  }
}
