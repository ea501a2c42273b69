import { type Backup, describeBackup } from '@dbcluster/backup'
import {
  type BackupSummary,
  type DatabaseRecord,
  DbClusterError,
  internalName,
  type OperationResults,
  type Principal,
  splitInternalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { atOneHolder } from '../routing/forwarder.js'
import type { RequestContext } from '../routing/request-context.js'
import { failingHere, failuresOf, nameOfNode } from './backup-failures.js'
import type { AdminNode } from './components.js'

/** @throws DbClusterError `BACKUPS_OFF` */
const backupsOf = ({ backups }: AdminNode): NonNullable<AdminNode['backups']> => {
  if (backups !== undefined) return backups
  throw new DbClusterError('BACKUPS_OFF', 'this node has no store for backups', {
    hint: 'set backup.directory or backup.s3_bucket in the configuration of every node',
  })
}

/**
 * One line for each database that exists or has a backup in the store, sorted by name. Another node that checks backups sends this
 * request too, and gets the databases that this node cannot back up.
 * @param app for operators: the only app whose databases they want to see
 * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_STORE_FAILED`
 */
export const listBackups = async (
  node: AdminNode,
  { principal, deadline, hops }: RequestContext,
  app: string | undefined,
): Promise<OperationResults['backups']> => {
  const isVisible = visibleTo(principal, app)
  if (hops > 0)
    return { databases: [], failing: (await failingHere(node)).filter(({ database }) => isVisible(database)) }
  const stored = await backupsOf(node).list(undefined, deadline.signal)
  const existing = node.coordinator.databases('').map(({ name }) => name)
  const byDatabase = new Map<string, Backup[]>(existing.map((name) => [name, []]))
  for (const backup of stored) {
    const known = byDatabase.get(backup.database)
    if (known === undefined) byDatabase.set(backup.database, [backup])
    else known.push(backup)
  }
  const databases = [...byDatabase]
    .filter(([database]) => isVisible(database))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([database, found]): BackupSummary => {
      const last = found.at(-1)
      return {
        database,
        exists: existing.includes(database),
        backups: found.length,
        stored_bytes: found.reduce((sum, { storedBytes }) => sum + storedBytes, 0),
        last: last === undefined ? null : describeBackup(last),
      }
    })
  return { databases }
}

/** Operators see the databases of every app, others those that their credential opens. */
const visibleTo = (principal: Principal, wanted: string | undefined): ((name: string) => boolean) => {
  const app = principal.operator === true ? wanted : principal.app
  return (name) => {
    const own = splitInternalName(name)
    return (app === undefined || own.app === app) && principal.databases?.includes(own.database) !== false
  }
}

/**
 * Has a database copied by the node whose replica has everything: the leader's, or any if it sleeps. It is not woken.
 * @throws DbClusterError `BACKUPS_OFF`, `DATABASE_UNAVAILABLE`; why it failed, if it did so within a second
 */
export const backUpNow = (node: AdminNode, context: RequestContext, record: DatabaseRecord): Promise<TransferStatus> =>
  atOneHolder(node.network, context, record, async () => {
    return node.transfers.begin(splitInternalName(record.name), async ({ signal, report }) => {
      const onStored = (bytes: number): void => report({ phase: 'storing', bytes })
      try {
        const { backup, isNew } = await backupsOf(node).backUpNow(record.name, { signal, onStored })
        return { phase: 'done', bytes: backup.storedBytes, is_new: isNew, backup: describeBackup(backup) }
      } catch (error) {
        throw onThisNode(node, error)
      }
    })
  })

/** The caller does not know which node makes a backup, and a store may fail on one node only. */
const onThisNode = (node: AdminNode, cause: unknown): DbClusterError => {
  const { code, message, hint, details } = toDbClusterError(cause)
  const { peerId } = node.network
  return new DbClusterError(code, `node ${nameOfNode(node, peerId)}: ${message}`, {
    hint,
    details: { ...details, peer_id: peerId },
    cause,
  })
}

/**
 * Begins to read all backups of a database, and to ask the nodes of its replicas whether they can make the next one.
 * @throws DbClusterError `BACKUPS_OFF`; `BACKUP_STORE_FAILED` if it failed within a second
 */
export const checkBackups = async (
  node: AdminNode,
  context: RequestContext,
  database: string,
): Promise<TransferStatus> => {
  const { app } = context.principal
  const name = internalName(app, database)
  const backups = backupsOf(node)
  return node.transfers.begin({ app, database }, async ({ signal, report }) => {
    const onProgress = (bytes: number): void => report({ phase: 'checking', bytes })
    const { backups: checked, damages } = await backups.check(name, { signal, onProgress })
    const damaged = damages.map(({ backup, reason }) => ({ taken_at: describeBackup(backup).taken_at, reason }))
    const last = checked.at(-1)
    return {
      phase: 'done',
      bytes: null,
      checked: checked.length,
      damaged,
      failures: await failuresOf(node, context, name),
      ...(last && { backup: describeBackup(last) }),
    }
  })
}

/**
 * Takes over the API keys of a network that is gone. It can be repeated: a key that is known here stays as it is.
 * @throws DbClusterError `BACKUPS_OFF`, `BACKUP_NOT_FOUND`, `CONFLICT` if the store has several other networks, `NOT_ADMITTED`
 */
export const restoreNetwork = async (
  node: AdminNode,
  { deadline }: RequestContext,
  wanted: string | undefined,
): Promise<OperationResults['restoreNetwork']> => {
  const { network, takenAtMs, content } = await backupsOf(node).networks.find(wanted, deadline.signal)
  for (const { id, grant, revoked } of content.keys) {
    deadline.check()
    // A revoked key must not be valid even for a moment, so it is restored without its permissions.
    await node.coordinator.ask({ kind: 'putKey', id, grant: revoked ? undefined : grant })
  }
  return {
    network,
    taken_at: new Date(takenAtMs).toISOString(),
    keys: content.keys.length,
    databases: content.databases.map(({ name, ...settings }) => ({ database: name, ...settings })),
  }
}
