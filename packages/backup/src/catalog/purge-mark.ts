import { compareHistoryPositions, type HistoryPosition, setBacksOf } from '@dbcluster/protocol'
import { type BackupName, folderOf } from './backup-name.js'
import { formatStamp, parseStamp } from './stamp.js'

/**
 * Says that the store must have nothing of a database from before a position. It stays for ever: a node that was away may bring an old
 * replica back at any time.
 */
export interface PurgeMark extends Pick<BackupName, 'network' | 'database'> {
  readonly position: HistoryPosition
  readonly purgedAtMs: number
}

/** `databases/NETWORK/myapp_users/20261217T163837123Z-g1-r0-i1234.purged` */
const PURGE = /^databases\/([^/]+)\/([^/]+)\/([^/-]+)-g([1-9]\d*)-r(\d+)-i(\d+)\.purged$/

/** The key of the mark of a purge. */
export const purgeKeyOf = (mark: PurgeMark): string => {
  const { generation, recovery, index } = mark.position
  return `${folderOf(mark)}/${formatStamp(mark.purgedAtMs)}-g${generation}-r${recovery}-i${index}.purged`
}

/** The mark that has this key; undefined for anything else. */
export const parsePurgeKey = (key: string): PurgeMark | undefined => {
  const [, network, database, stamp = '', generation, recovery, index] = PURGE.exec(key) ?? []
  const purgedAtMs = parseStamp(stamp)
  if (network === undefined || database === undefined || purgedAtMs === undefined) return undefined
  const position = { generation: Number(generation), recovery: Number(recovery), index: Number(index) }
  return { network, database, position, purgedAtMs }
}

/** Among the marks of one database, that which reaches furthest. */
export const lastPurgeOf = (marks: readonly PurgeMark[]): PurgeMark | undefined =>
  marks.toSorted((a, b) => compareHistoryPositions(a.position, b.position) || a.purgedAtMs - b.purgedAtMs).at(-1)

/** The index up to which the store must have nothing of a timeline. @param marks of any databases of its network */
export const purgedIndexOf = (
  timeline: Omit<HistoryPosition, 'index'> & Pick<PurgeMark, 'database'>,
  marks: readonly PurgeMark[],
): number => {
  const position = lastPurgeOf(marks.filter(({ database }) => database === timeline.database))?.position
  if (position === undefined) return 0
  const order = compareHistoryPositions({ ...timeline, index: position.index }, position)
  return order < 0 ? Number.MAX_SAFE_INTEGER : order === 0 ? position.index : 0
}

/** Whether a copy is of a state before a purge. Its time decides only where it has no position. */
export const isPurged = (
  copy: Pick<BackupName, 'generation' | 'takenAtMs'> & {
    readonly position?: Omit<HistoryPosition, 'generation'> | undefined
  },
  mark: PurgeMark | undefined,
): boolean => {
  if (mark === undefined) return false
  const { generation, position, takenAtMs } = copy
  const order =
    setBacksOf(position?.recovery) - setBacksOf(mark.position.recovery) || generation - mark.position.generation
  if (order !== 0) return order < 0
  if (position === undefined) return takenAtMs < mark.purgedAtMs && mark.position.index > 0
  return compareHistoryPositions({ generation, ...position }, mark.position) < 0
}
