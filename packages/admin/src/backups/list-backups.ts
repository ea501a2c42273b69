import { type Backup, type Backups, describeBackup } from '@dbcluster/backup'
import {
  type BackupInfo,
  type BackupSummary,
  compareText,
  LIMITS,
  type Operation,
  type OperationResults,
  selects,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { StoreComponents } from '../components.js'
import { selectionFor } from '../lists.js'
import { failingHere } from './backup-failures.js'
import { backupsOf } from './backups.js'
import { ownPastOf } from './own-past.js'
import { type RestorableComponents, restorableOf } from './restorable.js'

/** The number of databases whose backups are listed concurrently. */
const LISTED_AT_ONCE = 16

/**
 * Returns a backup summary for each database that exists or has a backup in the store, sorted by name.
 * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_STORE_FAILED`, `INVALID_VALUE`
 */
export const listBackups = async (
  node: StoreComponents,
  { principal, deadline, hops }: RequestContext,
  request: Extract<Operation, { op: 'backups' }>,
): Promise<OperationResults['backups']> => {
  const { coordinator } = node
  const selection = selectionFor(node.network, principal, request)
  // A forwarded request comes from a node that runs a backup check. That node only needs the databases that this node cannot back up.
  if (hops > 0) {
    const failing = (await failingHere(node)).filter(({ database }) => selection.includes(database, undefined))
    return { databases: [], failing }
  }
  const stored = await (selects(request) ? readEach : readAll)(backupsOf(node), deadline.signal)
  const existing = request.exists === false ? [] : (await selection.find(coordinator)).map(({ name }) => name)
  const isDeleted = (name: string): boolean => selection.includes(name, undefined) && !coordinator.database(name)
  const deleted = request.exists === true ? [] : [...stored.names].filter(isDeleted)
  const lasts = new Map<string, Backup>()
  const summarize = async (database: string): Promise<BackupSummary> => {
    const isOwn = ownPastOf(node, principal, database.slice(principal.app.length + 1))
    const found = stored.names.has(database) ? (await stored.of(database)).filter(isOwn) : []
    const last = found.at(-1)
    if (last !== undefined) lasts.set(database, last)
    return {
      database,
      exists: coordinator.database(database) !== undefined,
      backups: found.length,
      stored_bytes: found.reduce((sum, { storedBytes }) => sum + storedBytes, 0),
      last: last === undefined ? null : describeBackup(last),
    }
  }
  const { limit = Number.POSITIVE_INFINITY } = request
  const names = [...new Set([...existing, ...deleted])].sort(compareText)
  const found: BackupSummary[] = []
  for (let at = 0; at < names.length && found.length <= limit; at += LISTED_AT_ONCE) {
    const summaries = await Promise.all(names.slice(at, at + LISTED_AT_ONCE).map(summarize))
    // Omit deleted databases without backups. They are in `names` because their folder stays in the store after the last backup expires.
    found.push(...summaries.filter(({ exists, backups }) => exists || backups > 0))
  }
  const { items, paged } = selection.cut(found, ({ database }) => database)
  // Look for damaged backups only in the first `databasesPerPage` databases. Checking more would take too many requests to the store.
  const checked = items.slice(0, LIMITS.databasesPerPage).flatMap(({ database }) => lasts.get(database) ?? [])
  const damaged = await backupsOf(node).catalog().damagedAmong(checked, deadline.signal)
  const databases = items.map((item) => ({
    ...item,
    last: item.last && marked(item.last, lasts.get(item.database), damaged),
  }))
  return { databases, ...paged }
}

/** Lists the restorable copies of a database, from the store and from quarantine, oldest state first. @throws DbClusterError `BACKUP_STORE_FAILED` */
export const listBackupsOf = async (
  node: RestorableComponents,
  context: RequestContext,
  database: string,
): Promise<OperationResults['backupsOf']> => {
  const copies = await restorableOf(node, context, database)
  const inStore = copies.flatMap(({ stored }) => stored ?? [])
  const damaged =
    inStore.length === 0 ? undefined : await backupsOf(node).catalog().damagedAmong(inStore, context.deadline.signal)
  return { backups: copies.map(({ info, stored }) => marked(info, stored, damaged)) }
}

const marked = (info: BackupInfo, stored: Backup | undefined, damaged: ReadonlySet<Backup> | undefined): BackupInfo =>
  stored !== undefined && damaged?.has(stored) === true ? { ...info, damaged: true } : info

/** The backups in the store, by the full name of their database. */
interface Stored {
  readonly names: ReadonlySet<string>
  of(database: string): Promise<readonly Backup[]>
}

/** Lists the database names in the store, and fetches each database's backups on demand. Used when a request selects a subset of the databases. */
const readEach = async (backups: Backups, signal: AbortSignal): Promise<Stored> => ({
  names: new Set(await backups.catalog().databases(signal)),
  of: (database) => backups.list(database, signal),
})

/** Lists all backups in the store at once. If all databases are wanted, this takes far fewer requests than one listing for each database. */
const readAll = async (backups: Backups, signal: AbortSignal): Promise<Stored> => {
  const byDatabase = new Map<string, Backup[]>()
  for (const backup of await backups.list(undefined, signal)) {
    const known = byDatabase.get(backup.database)
    if (known === undefined) byDatabase.set(backup.database, [backup])
    else known.push(backup)
  }
  return { names: new Set(byDatabase.keys()), of: async (database) => byDatabase.get(database) ?? [] }
}
