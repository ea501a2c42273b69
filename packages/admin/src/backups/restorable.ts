import { type Backup, hasHadTable, type Restorable, restorableFrom } from '@dbcluster/backup'
import {
  type BackupInfo,
  chooseBackup,
  type DatabaseRecord,
  internalName,
  type Moment,
  type OperationResults,
} from '@dbcluster/protocol'
import { holdersOf, peerAnswers, type RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import { checkedOwnPastOf, firstGenerationOf, ownPastOf } from './own-past.js'
import { refuseStaleCopy } from './stale-copy.js'

/** What a node needs to find the copies of a database. */
export type RestorableComponents = Pick<AdminComponents, 'backups' | 'coordinator' | 'network' | 'removedReplicas'>

/** Time limit for other nodes to list their quarantine. */
const ANSWER_WITHIN_MS = 5_000
/** How long to wait for the replicas of a deleted database to reach the quarantine. The wait needs a limit, because a lost replica never arrives. */
const REMOVAL_WITHIN_MS = 10_000
const REMOVAL_POLL_MS = 200

interface Found {
  readonly name: string
  readonly stored: readonly Backup[]
  readonly quarantined: readonly BackupInfo[]
}

/**
 * Lists the backups and quarantined replicas that a database can be restored from, oldest first.
 * The node that the client reached forwards the request to its peers, and builds the list. Each peer returns only its own quarantined replicas.
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const restorableOf = async (
  node: RestorableComponents,
  context: RequestContext,
  database: string,
): Promise<readonly Restorable[]> => usable(node, context, await find(node, context, database))

/**
 * Like {@link restorableOf}, but first waits until the replicas of a deleted or replaced database are in quarantine.
 * Without the wait, the list would omit replicas that are still stopping, which may hold the only copy of the latest writes.
 * @throws DbClusterError `CONFLICT` if the moment leads to a replica that may be out of date, and is not that replica's own time
 */
export const restorableOnceRemoved = async (
  node: RestorableComponents,
  context: RequestContext,
  { database, atMs = Number.POSITIVE_INFINITY, before }: Moment & { readonly database: string },
): Promise<readonly Restorable[]> => {
  const { deadline, hops } = context
  const spareMs = Math.max(deadline.leftMs() - REMOVAL_WITHIN_MS, deadline.leftMs() / 2)
  for (;;) {
    // Read the record first. Otherwise a replica could reach the quarantine just after `find`: it would be neither listed nor waited for.
    const record = node.coordinator.record(internalName(context.principal.app, database))
    const found = await find(node, context, database)
    const isFirstOwn = record?.decree.generation === firstGenerationOf(context.principal, database) && !record?.deleted
    if (hops > 0 || isFirstOwn || !isBeingRemoved(node, record, found) || deadline.leftMs() <= spareMs) {
      const copies = await usable(node, context, found)
      const infos = copies.map(({ info }) => info)
      const copy = hops === 0 && before === undefined ? chooseBackup(infos, atMs) : undefined
      if (record !== undefined && copy?.quarantine !== undefined && Date.parse(copy.taken_at) !== atMs)
        refuseStaleCopy(node, record, { ...found, copy })
      return copies
    }
    await deadline.pause(REMOVAL_POLL_MS)
  }
}

const isBeingRemoved = (
  { coordinator, network }: RestorableComponents,
  record: DatabaseRecord | undefined,
  { stored, quarantined }: Found,
): boolean => {
  if (record?.established !== true) return false
  const ended = record.decree.generation - (record.deleted ? 0 : 1)
  const backups = stored.filter((one) => one.generation === ended && one.network === coordinator.roster?.networkId)
  if (ended === 0 || backups.some(({ isFinal }) => isFinal)) return false
  const done = new Set(quarantined.filter((one) => one.generation === ended).map((one) => one.quarantine?.peer_id))
  const reached = new Set([network.peerId, ...network.connectedPeers()])
  const awaited = record.deleted ? holdersOf(record) : formerHolders(record, backups.length > 0)
  return awaited.some((peerId) => reached.has(peerId) && !done.has(peerId))
}

/**
 * After a database was replaced, returns the nodes that may still have to move their old replica to the quarantine.
 * @param awaitsLastCopy whether the old database's final backup is still expected
 */
const formerHolders = (record: DatabaseRecord, awaitsLastCopy: boolean): readonly string[] =>
  Object.entries(record.replicas)
    .filter(([, { value }]) => value.clusterId !== record.decree.clusterId && value.status !== 'lost')
    .map(([peerId]) => peerId)
    // Only the new database's nodes update their entries in `record.replicas`, so the entries of other nodes may be stale.
    // Count those other nodes only while the old database's final backup is still expected.
    .filter((peerId) => awaitsLastCopy || holdersOf(record).includes(peerId))

const find = async (node: RestorableComponents, context: RequestContext, database: string): Promise<Found> => {
  const name = internalName(context.principal.app, database)
  const [own, stored = [], others] = await Promise.all([
    inQuarantine(node, name),
    context.hops > 0 ? [] : node.backups?.list(name, context.deadline.signal),
    inOtherQuarantines(node, context, database),
  ])
  const isOwn =
    context.hops > 0 ? ownPastOf(node, context.principal, database) : await checkedOwnPastOf(node, context, database)
  return { name, stored: stored.filter(isOwn), quarantined: [...others, ...own].filter(isOwn) }
}

const usable = async (
  { backups, coordinator }: RestorableComponents,
  { deadline, hops }: RequestContext,
  { name, stored, quarantined: all }: Found,
): Promise<readonly Restorable[]> => {
  const quarantined = backups === undefined || hops > 0 ? all : await backups.unpurged(name, all, deadline.signal)
  return restorableFrom({ stored, quarantined, network: coordinator.roster?.networkId })
}

const inQuarantine = async (
  { removedReplicas, network }: RestorableComponents,
  wanted: string,
): Promise<readonly BackupInfo[]> =>
  Promise.all(
    (await removedReplicas.list())
      .filter(({ name }) => name === wanted)
      .map(async ({ generation, rank, position, removedAtMs, bytes, file }) => ({
        taken_at: new Date(removedAtMs).toISOString(),
        stored_bytes: bytes,
        generation,
        ...(position && { position }),
        // If the file is unreadable, assume that it has tables. One bad file must not fail the whole listing.
        ...((await hasHadTable(file).catch(() => true)) ? {} : { empty: true as const }),
        quarantine: { peer_id: network.peerId, rank },
      })),
  )

const inOtherQuarantines = async (
  { coordinator, network }: RestorableComponents,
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
