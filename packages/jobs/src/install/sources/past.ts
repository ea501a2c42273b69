import { stat } from 'node:fs/promises'
import {
  type AdminComponents,
  backupsOf,
  describeEntry,
  firstGenerationOf,
  notOwnPast,
  type RebuildComponents,
  type RestorableComponents,
  rebuild,
  restorableOnceRemoved,
  type StoreComponents,
  shipLastWrites,
  shipQuarantined,
} from '@dbcluster/admin'
import { describeBackup, lastWriteOf, planWithoutHistory, type Restorable, type RestorePlan } from '@dbcluster/backup'
import {
  type BackupInfo,
  DbClusterError,
  formatPosition,
  type HistoryPosition,
  type HistoryRecord,
  internalName,
  type Moment,
  type Operation,
  parsePosition,
  type RestorePreview,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { forward, type RequestContext } from '@dbcluster/replica'
import type { TargetComponents } from '../empty-target.js'
import { lifeOfBackup, withinLife } from '../other-life.js'
import { fetchRemoved, noBackup, requireSound } from './quarantine.js'
import type { Source } from './source.js'

/** What a node needs to find and rebuild a past state of a database. */
export type PastComponents = StoreComponents &
  TargetComponents &
  RestorableComponents &
  RebuildComponents &
  Pick<AdminComponents, 'nowMs'>

const UNCHANGED = 'this was the present state, so no write is undone: give a time or a position to go further back'

type PastOperation = Extract<Operation, { op: 'restore' | 'branch' }>
type Begin = (source: Source, network: string | undefined) => Promise<TransferStatus>

/** The plan for restoring a past state. */
interface Past extends RestorePlan {
  /** True if nothing was written after the requested moment, so the restored state equals the current state. */
  readonly isPresent: boolean
}

/**
 * Finds a past state of a database, and starts a job that restores or branches from that state.
 * If the state is in another node's quarantine folder, the operation is forwarded to that node instead.
 * @param begin the function that starts the job. It receives the state as `source`, and the id of the network that made the backup
 * @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_DAMAGED`, `HISTORY_GAP`, `BACKUPS_OFF`, `BACKUP_STORE_FAILED`
 */
export const fromPast = async (
  node: PastComponents,
  context: RequestContext,
  operation: PastOperation,
  begin: Begin,
): Promise<TransferStatus> => {
  for (let plan = await findPast(node, context, operation); ; ) {
    try {
      return await startFrom(node, context, { operation, plan }, begin)
    } catch (error) {
      if (context.hops > 0 || toDbClusterError(error).details?.quarantine === undefined) throw error
      // The node of the damaged replica lists it no longer.
      const next = await findPast(node, context, operation).catch(() => undefined)
      if (next === undefined || !isAsGood(next.copy.info, plan.copy.info)) throw error
      plan = next
    }
  }
}

/** Whether another copy can stand in for a damaged one unnoticed. The plan of a stored backup has notes for what it lacks. */
const isAsGood = ({ generation, position, quarantine }: BackupInfo, damaged: BackupInfo): boolean =>
  generation === damaged.generation &&
  quarantine?.peer_id !== damaged.quarantine?.peer_id &&
  (quarantine === undefined || (position?.index ?? 0) >= (damaged.position?.index ?? 0))

const startFrom = async (
  node: PastComponents,
  context: RequestContext,
  { operation, plan }: { readonly operation: PastOperation; readonly plan: Past },
  begin: Begin,
): Promise<TransferStatus> => {
  const name = internalName(context.principal.app, operation.database)
  const { quarantine, taken_at } = plan.copy.info
  if (quarantine === undefined || quarantine.peer_id === node.network.peerId) {
    if (quarantine !== undefined) await requireSound(node, name, plan.copy.info)
    const { stored: backup, info } = plan.copy
    const past = backup ? await lifeOfBackup(node, context, { ...operation, backup }) : { generation: info.generation }
    const notes = operation.as === operation.database && plan.isPresent ? [UNCHANGED] : []
    const source = fetchPast(node, name, { ...plan, notes: [...plan.notes, ...notes] })
    return begin(withinLife(node, context, { ...operation, past }, source), backup?.network)
  }
  // Send the chosen copy's timestamp, so that the other node picks the same copy. That node makes a new plan from its own quarantine only.
  // If our plan has warnings (`notes`), add 1 ms. The other node would omit the warnings if the time matched the copy exactly.
  const exact = { ...operation, atMs: Date.parse(taken_at) + (plan.notes.length > 0 ? 1 : 0) }
  return (await forward(node.network, quarantine.peer_id, context, { readOnly: false, operation: exact }))
    .result as TransferStatus
}

/** Describes the state that a restore would produce. @throws DbClusterError the same errors as {@link fromPast} */
export const previewRestore = async (
  node: PastComponents,
  context: RequestContext,
  operation: Extract<Operation, { op: 'previewRestore' }>,
): Promise<RestorePreview> => {
  const { copy, timeMs = node.nowMs(), isPresent, notes } = await findPast(node, context, operation)
  const { coordinator } = node
  if (copy.stored !== undefined) await backupsOf(node).catalog().read(copy.stored, context.deadline.signal)
  const { generation } = copy.info
  const living = coordinator.database(internalName(context.principal.app, operation.database))
  const has_ended = living?.decree.generation !== generation || copy.stored?.network !== coordinator.roster?.networkId
  return { time: new Date(timeMs).toISOString(), generation, has_ended, is_present: isPresent, notes }
}

const findPast = async (
  node: PastComponents,
  context: RequestContext,
  operation: Moment & { readonly database: string; readonly network?: string },
): Promise<Past> => {
  const { database, atMs, network } = operation
  const name = internalName(context.principal.app, database)
  const before = positionOf(node, operation)
  if (network !== undefined && firstGenerationOf(context.principal, database) !== undefined)
    throw notOwnPast(database, 'read the backups of a network')
  // Upload the latest writes to the history before listing the backups. Otherwise the list could include a new backup
  // whose writes are not in the history yet, and the history would seem to have a gap.
  const shipped = network === undefined ? await shipLastWrites(node, context, database) : undefined
  const copies =
    network === undefined
      ? await restorableOnceRemoved(node, context, operation)
      : await ofNetwork(node, context, { network, name })
  await shipQuarantined(node, context, database, copies)
  const wanted = {
    database: name,
    network: node.coordinator.roster?.networkId ?? '',
    copies,
    atMs,
    before,
    shipped,
    skipsEmpty: network === undefined,
    createsTable,
  }
  const plan =
    node.backups === undefined || context.hops > 0
      ? planWithoutHistory(wanted)
      : await node.backups.historyReader.plan(wanted, context.deadline.signal)
  if (plan === undefined) throw noBackup(node, database, copies.map(({ info }) => info.taken_at).sort()[0])
  return { ...plan, isPresent: shipped !== undefined && reaches(plan, shipped, operation) }
}

/** Whether the restored state would contain every write up to `end`, the current end of the Raft log. */
const reaches = ({ copy, replay, notes }: RestorePlan, end: HistoryPosition, { atMs, before }: Moment): boolean => {
  const { generation, position, image } = copy.info
  if (before !== undefined || generation !== end.generation || position?.recovery !== end.recovery) return false
  // Without a replay, the backup itself must have every write. Either it reaches `end.index`, or the later log entries are all reads.
  // A plan for the latest state (no `atMs`) warns of missing writes in `notes`, so empty `notes` mean that only reads followed.
  if (replay === undefined)
    return position.index >= end.index || (image === true && atMs === undefined && notes.length === 0)
  const { segments, lastIndex } = replay.chain
  const untilMs = replay.end.atMs ?? Number.POSITIVE_INFINITY
  return lastIndex >= end.index && segments.every((segment) => (lastWriteOf(segment)?.throughMs ?? 0) <= untilMs)
}

/** Parses and checks the history position in `before`, if there is one. @throws DbClusterError `INVALID_VALUE`, `INVALID_REQUEST`, `BACKUPS_OFF` */
const positionOf = (node: PastComponents, { atMs, before }: Moment): HistoryPosition | undefined => {
  if (before === undefined) return undefined
  const position = parsePosition(before, 'before')
  if (atMs !== undefined)
    throw new DbClusterError('INVALID_REQUEST', `both a time and the position ${before} are given`, {
      hint: 'give only one of at and before',
    })
  backupsOf(node)
  return position
}

const createsTable = (record: HistoryRecord): boolean =>
  describeEntry(record, { values: false, match: 'CREATE ' }).some(
    ({ outcome }) => outcome === 'applied' || outcome === 'unknown',
  )

/** Lists the backups that `network` made of a database. */
const ofNetwork = async (
  { backups }: PastComponents,
  { deadline }: RequestContext,
  { network, name }: { readonly network: string; readonly name: string },
): Promise<readonly Restorable[]> =>
  ((await backups?.listOf(network, name, deadline.signal)) ?? []).map((stored) => {
    // Drop the flag `empty`. A restore would skip a backup with that flag, and could then bring back an older, deleted database of the same name.
    const { empty: _, ...info } = describeBackup(stored)
    return { info, stored }
  })

const fetchPast =
  (node: PastComponents, name: string, plan: RestorePlan): Source =>
  async (to, work) => {
    const { info, stored } = plan.copy
    const { signal, report } = work
    report({ phase: 'fetching', bytes: info.stored_bytes })
    const onProgress = (progress: number): void => report({ phase: 'loading', bytes: null, progress })
    const { settings, foreignKeys, reached, notes, isChecked } =
      stored === undefined
        ? await fetchRemoved(node, { name, info, to }, work)
        : await rebuild(node, { from: stored, ...plan.replay }, { to, signal, onProgress })
    const position = info.position && {
      generation: info.generation,
      ...info.position,
      ...(reached && { index: reached.index }),
    }
    const timeMs = plan.timeMs ?? (reached?.nextAtMs ?? node.nowMs()) - 1
    const allNotes = [...plan.notes, ...notes]
    const found = {
      bytes: (await stat(to)).size,
      backup: info,
      reached: { ...(position && { position: formatPosition(position) }), time: new Date(timeMs).toISOString() },
      ...(await node.copies.countCopy(to, { signal })),
      ...(allNotes.length > 0 && { notes: allNotes }),
    }
    const isOwn = stored === undefined || stored.network === node.coordinator.roster?.networkId
    return { report: found, settings, foreignKeys, isChecked, generation: isOwn ? info.generation : 0 }
  }
