/** Compares the directory of a stopped replica with the node's store, and repairs what a kill or a power cut has left. */
import { truncate } from 'node:fs/promises'
import { syncLocalPath, walBytes } from '@dbcluster/base'
import { readStopFile, type StopFile } from '../integrity/stop-file.js'
import type { Damage } from '../integrity/verified.js'
import { hasOwnWal, readWalHeader, type WalEnd } from '../internals/delta-wal.js'
import { FIRST_DELTA_INDEX } from '../internals/first-snapshot.js'
import { bytesOf, replicaFiles } from '../internals/replica-files.js'
import { snapshotIdOf } from '../internals/snapshot-store.js'
import { readMember } from '../process/raft-state.js'
import { type FoldTools, finishFold, removeWal } from './fold.js'
import type { LastDelta, StoredPosition } from './position-store.js'
import type { Positions } from './positions.js'
import { readWitness } from './witness.js'

/** A sleeper whose WAL ends with its last delta. Its frames are not verified. */
export interface Settled {
  readonly damage?: undefined
  readonly stop: StopFile
  readonly recovery: number
  readonly raftId: string
  /** Absent without a WAL. */
  readonly last?: (LastDelta & { readonly wal: WalEnd; readonly pageBytes: number }) | undefined
}

/** A replica that may lack a delta that it has had. */
export interface Unsettled {
  readonly damage: Damage
  /** The index that it had at least, if only the store is at fault. */
  readonly atLeastIndex?: number
}

/** What {@link settle} needs from the host. */
export interface SettleTools extends FoldTools {
  readonly recoveryOf: (directory: string) => Promise<number>
}

export const LOST_DELTAS: Damage = { kind: 'rows', finding: 'its WAL lacks deltas, or has a damaged frame' }
const LOST_STOP: Damage = { kind: 'rows', finding: 'it took deltas, and stopped.json is missing, damaged or older' }
const LOST_STORE: Damage = {
  kind: 'state',
  finding: "the node's store of positions is damaged, lost, or older than this replica",
}

/** Whether a fold has made the snapshot with this id, which ends with this entry. */
export const isOfFold = (id: string | undefined, last: Readonly<Record<'term' | 'index', number>>): boolean =>
  last.index >= FIRST_DELTA_INDEX && id === snapshotIdOf(last)

/** Whether a fold has written this stop record, or has begun to. */
export const isFolded = ({ snapshot, record }: StopFile): boolean =>
  isOfFold(snapshot, { term: record.lastTerm, index: record.lastIndex })

/** Whether a replica has nothing to settle, because it has taken no delta. */
export const isUnwritten = (directory: string, positions: Positions, stop: StopFile | undefined): boolean => {
  const { wal, witness } = replicaFiles(directory)
  if (stop === undefined) return positions.storeId === undefined && !hasOwnWal(directory)
  const isKnown = isFolded(stop) || positions.get(stop.record.clusterId) !== undefined
  return !isKnown && bytesOf(wal) === 0 && bytesOf(witness) === 0
}

/**
 * Finishes a fold, and cuts the WAL to the last delta that the node knows of. The caller has the replica's turn, and it does not run.
 * @returns undefined if it has no stop record, and needs none
 * @throws the system's error
 */
export const settle = async (
  directory: string,
  positions: Positions,
  tools: SettleTools,
): Promise<Settled | Unsettled | undefined> => {
  let stop = await readStopFile(directory)
  if (stop?.folding !== undefined) {
    // A killed process may have left that stop record without a sync.
    await syncLocalPath(directory)
    await finishFold(directory, stop, tools)
    stop = await readStopFile(directory)
  }
  const member = await readMember(directory)
  const stored = positions.get((stop?.record ?? member)?.clusterId ?? '')
  // A replica that has replaced another one inherits nothing.
  const claim = stored?.last.raftId === (member ?? stored?.last)?.raftId ? stored?.last : undefined
  if (stop === undefined) return claim !== undefined || hasOwnWal(directory) ? { damage: LOST_STOP } : undefined

  const { clusterId, run, lastIndex, checksum } = stop.record
  const recovery = await tools.recoveryOf(directory)
  const compare = (other: StoredPosition | undefined): number =>
    other ? other.recovery - recovery || other.run - run : -1
  if (claim !== undefined && compare(stored) > 0) return { damage: LOST_STOP }
  const last = compare(stored) === 0 && claim !== undefined && claim.index > lastIndex ? claim : undefined
  const header = readWalHeader(directory)
  const own = header === 'torn' ? undefined : header
  const witness = readWitness<StoredPosition & { readonly clusterId: string }>(replicaFiles(directory).witness)
  const seenIndex = witness?.clusterId === clusterId && compare(witness) === 0 ? witness.last.index : 0
  const isOfOtherStore = last === undefined && own !== undefined && own.salts.slice(0, 8) !== positions.storeId
  if (isOfOtherStore || seenIndex > (last?.index ?? lastIndex))
    return { damage: LOST_STORE, atLeastIndex: Math.max(lastIndex, last?.index ?? 0, seenIndex) }

  const settled = { stop, recovery, raftId: member?.raftId ?? '' }
  const { wal, database } = replicaFiles(directory)
  if (last === undefined) {
    // No sync has covered this WAL. A replica without checksums may have one of rqlited.
    if (header !== undefined && checksum !== undefined)
      await tools.releaseFile(database).then(() => removeWal(directory))
    return settled
  }
  if (own === undefined || last.wal?.salts !== own.salts) return { damage: LOST_DELTAS }
  const bytes = walBytes(own, last.wal.frames)
  if (bytesOf(wal) < bytes) return { damage: LOST_DELTAS }
  if (bytesOf(wal) > bytes) await tools.releaseFile(database).then(() => truncate(wal, bytes))
  return { ...settled, last: { ...last, wal: last.wal, pageBytes: own.pageBytes } }
}
