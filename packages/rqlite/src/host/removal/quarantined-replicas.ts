import { readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import pLimit from 'p-limit'
import { replicaFiles } from '../../internals/replica-files.js'
import { readMember } from '../../process/raft-state.js'
import { launchedMember } from '../start/launch-mark.js'
import { readLastState, wasReplaced } from './last-state.js'
import { quarantined } from './quarantine.js'

/** Describes a replica, based on the files in its directory. A field is absent if the files lack that information. */
export interface Remnant {
  /** The internal name of the database, or of a successor that is built to replace it (`myapp_users.next`). */
  readonly name: string
  readonly clusterId?: string | undefined
  /** The generation of the database that was deleted or replaced. */
  readonly generation?: number | undefined
  /** True if the cluster has replaced this replica with another one, and all of this replica's data is on a majority of the voters. */
  readonly isReplaced?: boolean | undefined
}

/** Lists and deletes the quarantined replicas of a node. Used to erase a database's data, and to drain a node. */
export class Remains {
  readonly #dataDir: string
  /** Keeps `list` from seeing a half-deleted directory, which would look like an unknown replica. */
  readonly #mutex = pLimit(1)

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** Describes a database's current replica on this node, ignoring the quarantine. Returns undefined if the replica has no data directory. */
  async present(name: string): Promise<Remnant | undefined> {
    const directory = join(this.#dataDir, name)
    const hasData = await stat(replicaFiles(directory).data).then(Boolean, () => false)
    return hasData ? { name, clusterId: await clusterOf(directory) } : undefined
  }

  /** The replicas in quarantine. */
  list(): Promise<readonly Remnant[]> {
    return this.#mutex(async () => {
      const remnants: Remnant[] = []
      for (const { name, directory } of await quarantined(this.#dataDir))
        remnants.push(await remnantIn(directory, name))
      return remnants
    })
  }

  /** Deletes the quarantined replicas that match both predicates. @returns the number of deleted replicas */
  async erase(mayBeErased: (name: string) => boolean, isErased: (remnant: Remnant) => boolean): Promise<number> {
    let count = 0
    for (const { name, directory } of await quarantined(this.#dataDir)) {
      if (!mayBeErased(name) || !isErased(await remnantIn(directory, name))) continue
      await this.#mutex(() => removeReplica(directory))
      count += 1
    }
    return count
  }
}

/** Deletes a replica's directory. The JSON files go last, because a retry after a crash needs them to identify the replica. */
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
