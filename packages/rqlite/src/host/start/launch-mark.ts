import { join } from 'node:path'
import { makePrivateDirectory, removeFile, replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile, replaceMarkedFile, writeMarkedFile } from '../../process/marked-files.js'
import { readMember } from '../../process/raft-state.js'

/** The folder that stores a second copy of each replica's launch counter. No database's folder can have this name. */
const MARKS = 'marks'

/** Identifies the replica and the launch that last used a directory. */
export interface LaunchMark {
  readonly clusterId: string
  readonly raftId: string
  /** How many times this replica has been started. */
  readonly launch: number
}

type Member = Omit<LaunchMark, 'launch'>

/**
 * Detects that a replica's directory was emptied or restored from an old copy. Such a replica may lack acknowledged writes, so it must not start.
 * A launch counter is stored both inside and outside the directory. An old copy has a lower counter than the one outside.
 * A copy that was made after the last launch has the same counter, and so goes undetected.
 */
export class LaunchMarks {
  readonly #dataDir: string

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** Why the directory does not match the replica's last launch; undefined if it matches, or if no launch was counted. */
  async mismatch(name: string, member: Member): Promise<string | undefined> {
    const outside = asMark(await readMarkedFile(this.#outside(name)))
    if (outside === undefined || outside.clusterId !== member.clusterId || outside.raftId !== member.raftId)
      return undefined
    const inside = asMark(await readMarkedFile(this.#inside(name)))
    if (inside === undefined) return 'its directory was emptied, or is another one'
    if (inside.raftId !== member.raftId || inside.clusterId !== member.clusterId)
      return `its directory is of ${inside.raftId} of the cluster ${inside.clusterId}`
    // Accept a higher counter inside the directory. That counter is written first, so a crash can leave the outside counter behind.
    if (inside.launch >= outside.launch) return undefined
    return `its directory is a copy from its launch ${inside.launch}, before the last one, ${outside.launch}`
  }

  /** Increments the launch counters inside and outside the replica's directory. The outside counter is allowed to lag, so it needs no fsync. */
  async count(name: string, { clusterId, raftId }: Member): Promise<void> {
    const outside = asMark(await readMarkedFile(this.#outside(name)))
    const same = outside?.clusterId === clusterId && outside.raftId === raftId
    const mark: LaunchMark = { clusterId, raftId, launch: (same ? outside.launch : 0) + 1 }
    await makePrivateDirectory(join(this.#dataDir, MARKS))
    await makePrivateDirectory(join(this.#dataDir, name))
    await writeMarkedFile(this.#inside(name), mark)
    await replaceMarkedFile(this.#outside(name), mark)
  }

  /** Deletes the launch count that is kept outside the replica's directory. Call it after the replica is removed. */
  async forget(name: string): Promise<void> {
    await removeFile(this.#outside(name))
  }

  #inside(name: string): string {
    return replicaFiles(join(this.#dataDir, name)).launch
  }

  #outside(name: string): string {
    return join(this.#dataDir, MARKS, `${name}.json`)
  }
}

/** Returns the ids of the replica that owns a directory. Undefined if neither a launch nor a membership is recorded there. */
export const launchedMember = async (directory: string): Promise<Member | undefined> =>
  asMark(await readMarkedFile(replicaFiles(directory).launch)) ?? readMember(directory)

const asMark = (value: object = {}): LaunchMark | undefined => {
  const { clusterId, raftId, launch } = value as Partial<LaunchMark>
  const valid = typeof clusterId === 'string' && typeof raftId === 'string' && Number.isSafeInteger(launch)
  return valid ? (value as LaunchMark) : undefined
}
