/**
 * All that this package knows about the directories and databases of earlier releases. It converts in memory and on demand, so
 * the way back stays open, and a start visits no sleeping replica.
 */
import { type Decree, FIRST_LEVEL } from '@dbcluster/protocol'
import { readCommitted } from './history/read-committed.js'

/** The level from which a sleeping replica has checksums. */
const CHECKSUMS_LEVEL = 6

/** The level from which a sleeping replica takes deltas, and `stopped.json` has their fields. */
const DELTAS_LEVEL = 7

/**
 * The `user_version` with which an import below level 4 sealed an empty database. Raft logs may still have that write. Nothing
 * lifts this seal, and a node that finds it deletes the database.
 */
export const FINAL_SEAL_VERSION = -1_684_169_587

/** The level of a file or a data directory, from its mark. Level 1 wrote no marks. */
export const levelOfMark = (mark: unknown): number => (typeof mark === 'number' ? mark : FIRST_LEVEL)

/** Whether the replicas in a data directory of this level get checksums. An older sleeper gets them at its first verification. */
export const levelHasChecksums = (level: number): boolean => level >= CHECKSUMS_LEVEL

/** Whether the replicas in a data directory of this level take deltas. An older sleeper has its `CurrentTerm` only in its Raft log. */
export const levelHasDeltas = (level: number): boolean => level >= DELTAS_LEVEL

/** Whether a sleeper has stopped with writes after its snapshot, as earlier releases could. Its two files then differ without damage. */
export const hasWritesAfterSnapshot = async (
  directory: string,
  { snapshotIndex, lastIndex }: Record<'snapshotIndex' | 'lastIndex', number>,
): Promise<boolean> => {
  const range = { afterIndex: snapshotIndex, maxBytes: 0 }
  const { entries } = await readCommitted({ directory, appliedIndex: lastIndex }, range)
  return entries.length > 0
}

/** Whether a replica has never had to join its cluster. Below level 5, all replicas of a decree joined the first one. */
export const beganAsMember = ({ byFiles, replicas }: Decree, raftId: string): boolean =>
  (byFiles ? replicas : replicas.slice(0, 1)).some((replica) => replica.raftId === raftId)

/** Whether the log of a database follows the snapshot of an empty file. Below level 5, a database without a seed had no such snapshot. */
export const beganFromEmptyFile = ({ byFiles, seed }: Decree): boolean => byFiles === true && seed === undefined

/**
 * The content of `member.json` in today's form. Below level 6, only the record of the last process had `foreignKeys`.
 * @param readStarted reads that record
 */
export const upgradeMember = async <Member extends WithForeignKeys>(
  member: Member,
  readStarted: () => Promise<WithForeignKeys | undefined>,
): Promise<Member> =>
  member.foreignKeys === undefined
    ? { ...member, foreignKeys: (await readStarted().catch(() => undefined))?.foreignKeys }
    : member

interface WithForeignKeys {
  readonly foreignKeys?: boolean | undefined
}
