import { rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { readMember } from '../process/raft-state.js'
import { replicaFiles } from '../process/replica-files.js'
import { readLastState } from './last-state.js'
import { launchedMember } from './launch-mark.js'
import { quarantined } from './quarantine.js'

/** What a directory says about its replica. Each field is absent if it does not say that. */
export interface Remnant {
  /** The internal name of its database, or that of a successor. */
  readonly name: string
  readonly clusterId?: string | undefined
  /** The generation that has ended. */
  readonly generation?: number | undefined
}

/** The directories of replicas on a node, for an erasure. */
export class Remains {
  readonly #dataDir: string

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** The replica that has this name now, outside the quarantine. Undefined if there is none with data. */
  async present(name: string): Promise<Remnant | undefined> {
    const directory = join(this.#dataDir, name)
    const hasData = await stat(replicaFiles(directory).data).then(Boolean, () => false)
    return hasData ? { name, clusterId: await clusterOf(directory) } : undefined
  }

  /**
   * Deletes replicas in quarantine.
   * @returns how many
   */
  async erase(mayBeErased: (name: string) => boolean, isErased: (remnant: Remnant) => boolean): Promise<number> {
    let count = 0
    for (const { name, directory } of await quarantined(this.#dataDir)) {
      if (!mayBeErased(name)) continue
      const last = await readLastState(directory).catch(() => undefined)
      if (!isErased({ name, clusterId: await clusterOf(directory), generation: last?.generation })) continue
      await rm(directory, { recursive: true, force: true })
      count += 1
    }
    return count
  }
}

const clusterOf = async (directory: string): Promise<string | undefined> => {
  const launched = await launchedMember(directory).catch(() => undefined)
  return (launched ?? (await readMember(directory).catch(() => undefined)))?.clusterId
}
