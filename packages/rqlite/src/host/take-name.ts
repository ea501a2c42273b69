import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { successorName } from '@dbcluster/protocol'
import { hasRaftState } from '../process/raft-state.js'
import { type QuarantinePlace, setAside } from './removal/quarantine.js'
import { type LaunchMark, launchedMember } from './start/launch-mark.js'

/** Whose directory is meant. */
export interface Owner extends Pick<LaunchMark, 'clusterId'> {
  /** @default any replica of its cluster */
  readonly raftId?: string
  /** It replaces another replica, and may have no directory yet. @default false */
  readonly isNewcomer?: boolean
}

/** Ends what runs under a name. */
type Stop = (name: string) => Promise<void>

/**
 * Gives a replica's directory the name of its database. A replica that was made beside the database that it replaces has its
 * directory under the successor's name until its first start under its own. Its cluster may be chosen before it has said that it
 * is a member of it.
 * @returns the name that it had, if it had another one
 */
export const takeName = async (
  dataDir: string,
  name: string,
  owner: Owner,
  stop: Stop,
): Promise<string | undefined> => {
  if (await hasRaftState(join(dataDir, name))) return undefined
  const before = successorName(name)
  if (!(await isOf(join(dataDir, before), owner))) return undefined
  await stop(before)
  await rename(join(dataDir, before), join(dataDir, name))
  return before
}

/**
 * The first start of a replica has a directory of its own: what another one has left under its name is set aside. A newcomer is a
 * member of nothing, so it never starts with what nobody has marked either.
 */
export const makeRoom = async (place: QuarantinePlace, name: string, owner: Owner, stop: Stop): Promise<void> => {
  const directory = join(place.dataDir, name)
  const isMarked = (await launchedMember(directory)) !== undefined
  if ((!isMarked && owner.isNewcomer !== true) || (await isOf(directory, owner))) return
  await stop(name)
  await setAside(place, name)
}

const isOf = async (directory: string, { clusterId, raftId }: Owner): Promise<boolean> => {
  const member = await launchedMember(directory)
  return member?.clusterId === clusterId && (raftId === undefined || member.raftId === raftId)
}
