import { readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { Mutex } from '@dbcluster/base'
import { replicaFiles } from '../../internals/replica-files.js'
import { readMember } from '../../process/raft-state.js'
import { launchedMember } from '../start/launch-mark.js'
import { readLastState, wasReplaced } from './last-state.js'
import { quarantined } from './quarantine.js'

/** What the files in a directory record about its replica. A field is absent if they do not record it. */
export interface Remnant {
  /** The internal name of its database, or that of a successor. */
  readonly name: string
  readonly clusterId?: string | undefined
  /** The generation that has ended. */
  readonly generation?: number | undefined
  /** Whether the cluster has replaced this replica, and a majority has all its data. */
  readonly isReplaced?: boolean | undefined
}

/** Lists and deletes the quarantined replicas of a node, for an erasure or a drain. */
export class Remains {
  readonly #dataDir: string
  /** Keeps `list` from seeing a half-deleted directory, which would look like an unknown replica. */
  readonly #mutex = new Mutex()

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** The replica that has this name now, outside the quarantine. Undefined if there is none with data. */
  async present(name: string): Promise<Remnant | undefined> {
    const directory = join(this.#dataDir, name)
    const hasData = await stat(replicaFiles(directory).data).then(Boolean, () => false)
    return hasData ? { name, clusterId: await clusterOf(directory) } : undefined
  }

  /** The replicas in quarantine. */
  list(): Promise<readonly Remnant[]> {
    return this.#mutex.run(async () => {
      const remnants: Remnant[] = []
      for (const { name, directory } of await quarantined(this.#dataDir))
        remnants.push(await remnantIn(directory, name))
      return remnants
    })
  }

  /**
   * Deletes replicas in quarantine.
   * @returns how many
   */
  async erase(mayBeErased: (name: string) => boolean, isErased: (remnant: Remnant) => boolean): Promise<number> {
    let count = 0
    for (const { name, directory } of await quarantined(this.#dataDir)) {
      if (!mayBeErased(name) || !isErased(await remnantIn(directory, name))) continue
      await this.#mutex.run(() => removeReplica(directory))
      count += 1
    }
    return count
  }
}

/** Deletes the JSON files last. After a crash, they still identify the directory as one to erase. */
const removeReplica = async (directory: string): Promise<void> => {
  const entries = await readdir(directory).catch(() => [])
  const contents = entries.filter((entry) => !entry.endsWith('.json')).map((entry) => join(directory, entry))
  for (const path of [...contents, directory]) await rm(path, { recursive: true, force: true })
}

const remnantIn = async (directory: string, name: string): Promise<Remnant> => ({
  name,
  clusterId: await clusterOf(directory),
  generation: (await readLastState(directory).catch(() => undefined))?.generation,
  isReplaced: await wasReplaced(directory).catch(() => false),
})

const clusterOf = async (directory: string): Promise<string | undefined> => {
  const launched = await launchedMember(directory).catch(() => undefined)
  return (launched ?? (await readMember(directory).catch(() => undefined)))?.clusterId
}
