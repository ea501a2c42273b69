import { describeBackup, hasHadTable, type Restorable, restorableFrom } from '@dbcluster/backup'
import {
  type BackupInfo,
  chooseBackup,
  DbClusterError,
  internalName,
  type Operation,
  type OperationResults,
} from '@dbcluster/protocol'
import { checkFreeSpace } from '../database/disk.js'
import { forward, peerAnswers } from '../routing/forwarder.js'
import type { RequestContext } from '../routing/request-context.js'
import type { AdminNode } from './components.js'
import { beginDatabase, type FetchSeed } from './transfers/begin-database.js'

/** Time limit for other nodes to list their quarantine. */
const ANSWER_WITHIN_MS = 5_000

/**
 * Begins to restore a database from a backup, or from a replica in quarantine. The node that has such a replica does the work.
 * @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_STORE_FAILED`, and what `beginDatabase` throws
 */
export const restore = async (
  node: AdminNode,
  context: RequestContext,
  operation: Extract<Operation, { op: 'restore' }>,
): Promise<OperationResults['restore']> => {
  const { database, as, atMs = Number.POSITIVE_INFINITY, replace = false, network } = operation
  const name = internalName(context.principal.app, database)
  const found =
    network === undefined
      ? await restorableOf(node, context, database)
      : await ofNetwork(node, context, { network, name })
  const infos = found.map(({ info }) => info)
  const info = chooseBackup(infos, atMs)
  const chosen = found.find((copy) => copy.info === info)
  if (chosen === undefined) throw noBackup(node, database, infos.map(({ taken_at }) => taken_at).sort()[0])
  const peerId = chosen.info.quarantine?.peer_id ?? node.network.peerId
  if (peerId !== node.network.peerId) {
    // The other node sees only its own quarantine. The exact time makes it take this very copy.
    const exact = { ...operation, atMs: Date.parse(chosen.info.taken_at) }
    const { result } = await forward(node.network, peerId, context, { readOnly: false, operation: exact })
    return result as OperationResults['restore']
  }
  return beginDatabase(node, context, {
    op: 'restore',
    database: as,
    replace,
    fetchSeed: fetchSeed(node, name, chosen),
  })
}

/** A network comes back as it was: a database that was empty stays empty, and does not get the rows of a deleted one. */
const ofNetwork = async (
  { backups }: AdminNode,
  { deadline }: RequestContext,
  { network, name }: { readonly network: string; readonly name: string },
): Promise<readonly Restorable[]> =>
  ((await backups?.listOf(network, name, deadline.signal)) ?? []).map((stored) => {
    const { empty: _, ...info } = describeBackup(stored)
    return { info, stored }
  })

const fetchSeed =
  (node: AdminNode, name: string, { info, stored }: Restorable): FetchSeed =>
  async (to, { directory, signal, report }) => {
    const { backups, copies, removedReplicas } = node
    report({ phase: 'fetching', bytes: info.stored_bytes })
    if (stored !== undefined && backups !== undefined) {
      const { bytes, settings } = await backups.fetch(stored, to, signal)
      return { bytes, settings, backup: info, ...(await copies.countCopy(to, { signal })) }
    }
    const removed = (await removedReplicas.list()).findLast(
      (replica) => replica.name === name && replica.removedAtMs === Date.parse(info.taken_at),
    )
    if (removed === undefined) throw noBackup(node, name)
    await checkFreeSpace(directory, removed.bytes)
    await copies.copyDatabase(removed.file, to, { signal })
    const { bytes, settings } = removed
    return { bytes, settings, backup: info, ...(await copies.countCopy(to, { signal })) }
  }

const noBackup = ({ backups }: AdminNode, database: string, first?: string): DbClusterError => {
  const before = first === undefined ? '' : ` from before ${first}`
  const hint =
    backups === undefined
      ? 'this node has no store for backups (`backup` in its configuration), and no node that answers has the database in quarantine'
      : '`dbcluster backup list` shows the databases that have backups, and with a name their times; `--network ID` restores from an earlier network'
  return new DbClusterError('BACKUP_NOT_FOUND', `there is no backup of ${database}${before}`, { hint })
}

/**
 * The copies that a database can be restored from, oldest first: backups in the store, and replicas in quarantine. For a forwarded
 * request, a node reports only its own quarantine.
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const restorableOf = async (
  node: AdminNode,
  context: RequestContext,
  database: string,
): Promise<readonly Restorable[]> => {
  const { backups, coordinator } = node
  const name = internalName(context.principal.app, database)
  const [own, stored = [], others] = await Promise.all([
    inQuarantine(node, name),
    context.hops > 0 ? [] : backups?.list(name, context.deadline.signal),
    inOtherQuarantines(node, context, database),
  ])
  return restorableFrom({ stored, quarantined: [...others, ...own], network: coordinator.roster?.networkId })
}

const inQuarantine = async ({ removedReplicas, network }: AdminNode, wanted: string): Promise<readonly BackupInfo[]> =>
  Promise.all(
    (await removedReplicas.list())
      .filter(({ name }) => name === wanted)
      .map(async ({ generation, rank, position, removedAtMs, bytes, file }) => ({
        taken_at: new Date(removedAtMs).toISOString(),
        stored_bytes: bytes,
        generation,
        ...(position && { position }),
        // A file that cannot be read must not hide the other copies.
        ...((await hasHadTable(file).catch(() => true)) ? {} : { empty: true as const }),
        quarantine: { peer_id: network.peerId, rank },
      })),
  )

const inOtherQuarantines = async (
  { coordinator, network }: AdminNode,
  context: RequestContext,
  database: string,
): Promise<readonly BackupInfo[]> => {
  const members = new Set((coordinator.roster?.members ?? []).map(({ peerId }) => peerId))
  const others = network.connectedPeers().filter((peerId) => members.has(peerId))
  const answers = await peerAnswers<OperationResults['backupsOf']>(network, others, context, {
    operation: { op: 'backupsOf', database },
    timeoutMs: ANSWER_WITHIN_MS,
  })
  return [...answers.values()].flatMap(({ backups }) => backups)
}
