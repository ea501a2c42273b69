import { successorName } from '@dbcluster/protocol'
import type { Directory } from './directory.js'
import type { StartReplica } from './start-replica.js'

/** Whether the directory of a member is still where it was made, under the name of its database's successor. */
export const isFirstUnderName = (
  { name, start, decree, assignment }: StartReplica,
  directories: ReadonlyMap<string, Directory>,
): boolean => {
  if (start.kind === 'bootstrap' || start.kind === 'join' || start.kind === 'warm') return false
  const former = directories.get(successorName(name))
  const isSame = former?.raftId === assignment.raftId && former.clusterId === decree.clusterId
  return isSame && !directories.has(name)
}

/** A member that never got as far as a log repeats its join, as the real host has it do. */
export const firstStart = ({ start, decree }: StartReplica, { log }: Directory): StartReplica['start'] => {
  const [first] = decree.replicas
  if (start.kind !== 'restart' || log.lastIndex > 0 || first === undefined) return start
  return { kind: 'join', addresses: [`${first.host}:${first.raftPort}`] }
}

/** Why this directory must not be started as this member, or nothing. @param launches as they are counted outside of the directory */
export const mismatchOf = (
  { start, decree, assignment }: StartReplica,
  directory: Directory | undefined,
  launches = 0,
): string | undefined => {
  if (start.kind === 'bootstrap' || start.kind === 'join' || start.kind === 'warm') return undefined
  const isSame = directory?.raftId === assignment.raftId && directory.clusterId === decree.clusterId
  if (directory === undefined || !isSame) return 'its directory was emptied, or is another one'
  return directory.launches < launches ? 'its directory is a copy from an earlier launch' : undefined
}

/** The first start after a copy writes the new voters and the term into the directory. */
export const takeCopiedVoters = (
  { copied }: { readonly copied?: StartReplica['copied'] | undefined },
  { log, recovery }: Directory,
): void => {
  if (copied?.recovery !== recovery || log.term >= copied.term) return
  log.recover(copied.voters)
  log.term = copied.term
}
