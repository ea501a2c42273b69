import { DbClusterError } from '@dbcluster/protocol'
import { BackupCatalog } from '../catalog/backup-catalog.js'
import { folderOf } from '../catalog/backup-name.js'
import { groupsOf } from '../catalog/copy-order.js'
import type { Backup } from '../catalog/listing.js'
import { SPREAD_MAX_MS } from '../catalog/set-backs.js'
import type { LastBackup, Subject } from '../schedule/backup-plan.js'
import { type BackupStore, foldersIn } from '../store/backup-store.js'
import { runAhead } from '../store/fetch-ahead.js'
import { unlessDamaged } from '../store/store-errors.js'
import { NetworkCatalog, type SavedNetwork } from './network-catalog.js'
import { digestOfContent, leastOf, type NetworkContent } from './network-record.js'
import { databaseOfKey, withoutOutlived } from './outlived-keys.js'
import { type Recent, RecentChanges } from './recent-changes.js'

/** The record lists all databases, so a large one is made less often: every 200 s for 100,000. */
const PAUSE_PER_DATABASE_MS = 2

/** The digest of the record, as it was last computed. */
interface Digested {
  readonly revision: number
  readonly digest: string
  readonly atMs: number
  readonly pauseMs: number
}

/** The network as its node knows it. */
export interface OwnNetwork {
  readonly id: string
  readonly content: () => NetworkContent
  /** The content stays the same as long as this number does. */
  readonly revision: number
  /** Which of its nodes writes the record: that with rank 0; the others a minute apart, if it does not. */
  readonly rank: number
  /** Takes from the node's keys each right that these stored versions of them have lost. */
  readonly endKeys: (stored: NetworkContent['keys']) => Promise<void>
}

/** A network that was found in the store. */
export interface FoundNetwork extends SavedNetwork {
  readonly content: NetworkContent
}

interface Components {
  own(): OwnNetwork | undefined
  nowMs(): number
  /** Aborts when the node stops. */
  readonly signal?: AbortSignal
}

/** Keeps a record of the network in the store, and finds those of networks that are gone. */
export class NetworkBackups {
  readonly #store: BackupStore
  readonly #catalog: NetworkCatalog
  readonly #components: Components
  readonly recent: RecentChanges
  #digested: Digested | undefined
  #hasComparedKeys = false

  constructor(store: BackupStore, components: Components) {
    this.recent = new RecentChanges(store, components)
    this.#store = store
    this.#catalog = new NetworkCatalog(store)
    this.#components = components
  }

  /** To the schedule the record is like a database that changes its state with each change. */
  subjects(): readonly Subject[] {
    const own = this.#components.own()
    if (own === undefined) return []
    const { id, content, rank, revision } = own
    const rest = this.#recentDigest(revision) ?? this.#digest(content(), revision)
    return [{ database: NETWORK, generation: 1, clusterId: id, rest, rank, isUrgent: true }]
  }

  /** Makes sure that the store has the record as it is now. */
  async backUp(signal: AbortSignal): Promise<LastBackup | undefined> {
    const own = this.#components.own()
    if (own === undefined) return undefined
    const { id } = own
    await this.endReturnedKeys(signal)
    const content = own.content()
    const rest = this.#digest(content, own.revision)
    const found = (await this.#catalog.list(id, signal)).at(-1)
    const stored = found && (await unlessDamaged(this.#catalog.read(found, signal)))
    if (found !== undefined && stored !== undefined && digestOfContent(stored) === rest)
      return { rest, currentAtMs: found.takenAtMs }
    // The new record must sort last, also if the node that wrote the one before has a fast clock.
    const takenAtMs = Math.max(this.#components.nowMs(), (found?.takenAtMs ?? 0) + 1)
    await this.#catalog.save(id, content, { takenAtMs, signal })
    return { rest, currentAtMs: takenAtMs }
  }

  /**
   * Revokes the keys that the last intact record has as revoked, unless this process has done that. Its disk may have been set back.
   * @throws DbClusterError `BACKUP_STORE_FAILED`, `NOT_ADMITTED`
   */
  async endReturnedKeys(signal: AbortSignal): Promise<void> {
    const own = this.#components.own()
    if (this.#hasComparedKeys || own === undefined) return
    for (const saved of (await this.#catalog.list(own.id, signal)).toReversed()) {
      const stored = await unlessDamaged(this.#catalog.read(saved, signal))
      if (stored === undefined) continue
      await own.endKeys(stored.keys)
      break
    }
    await own.endKeys((await this.recent.read(own.id, signal)).keys.map(({ record }) => record))
    this.#hasComparedKeys = true
  }

  /**
   * What the store has on record of another network.
   * @param wanted its id; needed when there are several
   * @throws DbClusterError `BACKUP_NOT_FOUND`, `CONFLICT` when it is not certain which one is meant
   */
  async find(wanted: string | undefined, signal: AbortSignal): Promise<FoundNetwork> {
    const own = this.#components.own()?.id
    const others = (await this.#catalog.latest(signal)).filter(({ network }) => network !== own)
    const matches = others.filter(({ network }) => wanted === undefined || network === wanted)
    const [found] = matches
    if (found === undefined) {
      throw new DbClusterError(
        'BACKUP_NOT_FOUND',
        'the backup store has no record of this network, or of another one',
        {
          hint: 'check the section `backup` of the configuration: the store has to be that of the network that is gone',
        },
      )
    }
    if (matches.length > 1) throw severalNetworks(matches)
    return this.#merge(found, signal)
  }

  #digest(content: NetworkContent, revision: number): string {
    const pauseMs = PAUSE_PER_DATABASE_MS * content.databases.length
    this.#digested = { revision, digest: digestOfContent(content), atMs: this.#components.nowMs(), pauseMs }
    return this.#digested.digest
  }

  #recentDigest(present: number): string | undefined {
    if (this.#digested === undefined) return undefined
    const { revision, digest, atMs, pauseMs } = this.#digested
    return revision === present || Math.abs(this.#components.nowMs() - atMs) < pauseMs ? digest : undefined
  }

  /**
   * A node that was cut off from the others may have written the last record, and that record may be damaged. So all records count:
   * a key that any of them revokes is revoked, and a database that the last one lacks is kept unless the store shows its end.
   */
  async #merge(last: SavedNetwork, signal: AbortSignal): Promise<FoundNetwork> {
    const records: FoundNetwork[] = []
    for (const saved of await this.#catalog.list(last.network, signal)) {
      const content = await unlessDamaged(this.#catalog.read(saved, signal))
      if (content !== undefined) records.push({ ...saved, content })
    }
    const newest = records.at(-1) ?? { ...last, content: await this.#catalog.read(last, signal) }
    const all = records.map(({ content }) => content)
    const recent = await this.recent.read(last.network, signal)
    const versions = [
      ...records.flatMap(({ content, takenAtMs }) => content.keys.map((record) => ({ record, at_ms: takenAtMs }))),
      ...recent.keys,
    ]
    const keys = groupsOf(
      versions.sort((a, b) => a.at_ms - b.at_ms).map(({ record }) => record),
      ({ id }) => id,
    )
    const named = new Map(all.flatMap((content) => content.databases).map((one) => [one.name, one]))
    const catalog = new BackupCatalog(this.#store, last.network)
    const listed = new Set(newest.content.databases.map(({ name }) => name))
    const unended = await withoutEnd(catalog, listed, signal)
    // A new database has its first backup before a record names it.
    await runAhead(unended, async ([name, backup]) => {
      if (named.has(name)) return
      const { replication_factor = 3, foreign_keys = true } = (await unlessDamaged(catalog.read(backup, signal))) ?? {}
      named.set(name, { name, replication_factor, foreign_keys })
    })
    const deleted = await stillDeleted(recent.deleted, { catalog, newest, signal })
    const least = keys
      .map(leastOf)
      .map((key) => (deleted.has(databaseOfKey(key) ?? '') ? { ...key, revoked: true } : key))
    const content = {
      nodes: newest.content.nodes,
      databases: [...named.values()].filter(
        ({ name }) => (listed.has(name) || unended.has(name)) && !deleted.has(name),
      ),
      keys: await withoutOutlived(least, { catalog, records, signal }),
    }
    return { ...newest, content }
  }
}

/** The last backup of each database whose last generation in the store has no recorded end, apart from the `listed` databases. */
const withoutEnd = async (
  catalog: BackupCatalog,
  listed: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Backup>> => {
  const names = await foldersIn(catalog.store, folderOf({ network: catalog.network }), signal)
  const others = names.filter((name) => !listed.has(name))
  const { backups, ends } = await catalog.listing(others, signal)
  const ended = new Map<string, number>()
  for (const { database, generation } of [...ends, ...backups.filter(({ isFinal }) => isFinal)])
    ended.set(database, Math.max(generation, ended.get(database) ?? 0))
  const unended = backups.filter((one) => one.generation > (ended.get(one.database) ?? 0))
  return new Map(unended.map((one) => [one.database, one]))
}

/** The names of these deletions, unless the store shows a later database. After a set-back of the disks, it may have the same generation. */
const stillDeleted = async (
  deletions: Recent['deleted'],
  {
    catalog,
    newest,
    signal,
  }: { readonly catalog: BackupCatalog; readonly newest: FoundNetwork; readonly signal: AbortSignal },
): Promise<ReadonlySet<string>> => {
  const lasts = new Map(deletions.map((one) => [one.name, one]))
  for (const { name } of newest.content.databases)
    if (newest.takenAtMs > (lasts.get(name)?.at_ms ?? 0)) lasts.delete(name)
  for (const { database, generation, takenAtMs, isFinal } of await catalog.list([...lasts.keys()], signal)) {
    const { generation: ended = 0, at_ms = 0 } = lasts.get(database) ?? {}
    if (generation > ended || (!isFinal && takenAtMs > at_ms + SPREAD_MAX_MS)) lasts.delete(database)
  }
  return new Set(lasts.keys())
}

/** For log lines: no database can have this name. */
const NETWORK = '(network)'

const severalNetworks = (networks: readonly SavedNetwork[]): DbClusterError => {
  const lines = networks.map(({ network, takenAtMs }) => `  ${network}  last seen ${new Date(takenAtMs).toISOString()}`)
  return new DbClusterError('CONFLICT', `the backup store has the records of ${networks.length} other networks`, {
    hint: `name the one to restore with --network:\n${lines.join('\n')}`,
  })
}
