import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { removeFile, replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile, replaceMarkedFile, writeMarkedFile } from '../../process/marked-files.js'

/** Where the marks are kept that directories are compared with. No database can have this name. */
const MARKS = 'marks'

/** Which launch of which member a directory is of. */
export interface LaunchMark {
  readonly clusterId: string
  readonly raftId: string
  /** Counts the launches of this member. */
  readonly launch: number
}

type Member = Omit<LaunchMark, 'launch'>

/**
 * Tells a replica's directory from an older copy of it, and from an empty one: each launch is counted in the directory
 * and outside of it. A member that lost what it had acknowledged must not vote as if it had it, so such a directory is
 * never started; it counts as lost. A copy that was taken since the last launch is not told.
 */
export class LaunchMarks {
  readonly #dataDir: string

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** Why this directory is not the one of the member's last launch; undefined when it is, or when none was counted. */
  async mismatch(name: string, member: Member): Promise<string | undefined> {
    const outside = asMark(await readMarkedFile(this.#outside(name)))
    if (outside === undefined || outside.clusterId !== member.clusterId || outside.raftId !== member.raftId)
      return undefined
    const inside = asMark(await readMarkedFile(this.#inside(name)))
    if (inside === undefined) return 'its directory was emptied, or is another one'
    if (inside.raftId !== member.raftId || inside.clusterId !== member.clusterId)
      return `its directory is of ${inside.raftId} of the cluster ${inside.clusterId}`
    // The directory is marked first, so a crash in between leaves it one ahead.
    if (inside.launch >= outside.launch) return undefined
    return `its directory is a copy from its launch ${inside.launch}, before the last one, ${outside.launch}`
  }

  /** Counts a launch. The directory is on disk when this resolves; the mark outside may come later, since a lower one is no harm. */
  async count(name: string, { clusterId, raftId }: Member): Promise<void> {
    const outside = asMark(await readMarkedFile(this.#outside(name)))
    const same = outside?.clusterId === clusterId && outside.raftId === raftId
    const mark: LaunchMark = { clusterId, raftId, launch: (same ? outside.launch : 0) + 1 }
    await mkdir(join(this.#dataDir, MARKS), { recursive: true, mode: 0o700 })
    await mkdir(join(this.#dataDir, name), { recursive: true, mode: 0o700 })
    await writeMarkedFile(this.#inside(name), mark)
    await replaceMarkedFile(this.#outside(name), mark)
  }

  /** Removes the mark of a member that was removed. */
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

/** Whose directory this is, from before its first launch on. */
export const launchedMember = async (directory: string): Promise<Member | undefined> =>
  asMark(await readMarkedFile(replicaFiles(directory).launch))

const asMark = (value: unknown): LaunchMark | undefined => {
  if (typeof value !== 'object' || value === null) return undefined
  const { clusterId, raftId, launch } = value as Partial<LaunchMark>
  const valid = typeof clusterId === 'string' && typeof raftId === 'string' && Number.isSafeInteger(launch)
  return valid ? (value as LaunchMark) : undefined
}
