import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { removeFile, replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile, replaceMarkedFile, writeMarkedFile } from '../../process/marked-files.js'

/** The folder with a second copy of each replica's launch counter. No database can have this name. */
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
 * Detects that a replica's directory was emptied, or replaced by a copy from before its last launch. A newer copy is not detected.
 * Each launch is counted both inside and outside the directory. If the inside count is lower, the replica is treated as lost and never started.
 * Such a replica must not vote, because it may lack acknowledged writes.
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
    // Accept a higher count inside the directory. That count is written first, so it can be one ahead after a crash.
    if (inside.launch >= outside.launch) return undefined
    return `its directory is a copy from its launch ${inside.launch}, before the last one, ${outside.launch}`
  }

  /** Increments the launch count inside and outside the replica's directory. The outside copy needs no fsync, because it is allowed to lag. */
  async count(name: string, { clusterId, raftId }: Member): Promise<void> {
    const outside = asMark(await readMarkedFile(this.#outside(name)))
    const same = outside?.clusterId === clusterId && outside.raftId === raftId
    const mark: LaunchMark = { clusterId, raftId, launch: (same ? outside.launch : 0) + 1 }
    await mkdir(join(this.#dataDir, MARKS), { recursive: true, mode: 0o700 })
    await mkdir(join(this.#dataDir, name), { recursive: true, mode: 0o700 })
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

/** Reads which replica a directory belongs to. Undefined until the launch mark is written, just before the first launch. */
export const launchedMember = async (directory: string): Promise<Member | undefined> =>
  asMark(await readMarkedFile(replicaFiles(directory).launch))

const asMark = (value: unknown): LaunchMark | undefined => {
  if (typeof value !== 'object' || value === null) return undefined
  const { clusterId, raftId, launch } = value as Partial<LaunchMark>
  const valid = typeof clusterId === 'string' && typeof raftId === 'string' && Number.isSafeInteger(launch)
  return valid ? (value as LaunchMark) : undefined
}
