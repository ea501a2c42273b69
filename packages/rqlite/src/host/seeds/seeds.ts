import { copyFile, link, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { DbClusterError, type Decree, type ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaSpec, ReplicaStart } from '../../arguments/replica-spec.js'
import { beginFirstSnapshot, completeFirstSnapshot } from '../../internals/first-snapshot.js'
import { hostAndPort } from '../../internals/raft-peer.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { recordMembership } from '../../process/raft-state.js'
import { isWrittenBy, type LoneStart, openAlone } from './open-alone.js'
import { receiveSeed, type SeedPace, sendSeed } from './send-seed.js'

/** The folder in the data directory for the initial files of new databases. Its name cannot collide with a database's folder. */
const SEEDS = 'seeds'

/** The options of {@link Seeds}. */
export interface SeedsInit extends Omit<LoneStart, 'signal'> {
  readonly dataDir: string
  /** Creates the throttle for sending or receiving one file. */
  readonly pace: () => SeedPace
}

/** What the caller of {@link Seeds.prepareReplica} supplies. */
export interface SeedPreparation {
  /** Stops any process that still uses the replica's directory. */
  readonly stopStrays: () => Promise<void>
  /** Called before the seed file is transferred. The transfer can last minutes, so the callback may let other replicas start meanwhile. */
  readonly onWait: () => void
  /** Aborts the preparation. The next attempt starts from the beginning. */
  readonly signal: AbortSignal
}

/**
 * Manages seeds, the SQLite files from which new databases are created. The first replica's node sends the seed to the other replicas.
 * The transfer is not left to rqlited, because rqlited would compress the whole file once for each replica.
 */
export class Seeds {
  readonly #init: SeedsInit
  /** How much of each seed this node has sent to each of the other replicas. */
  readonly #progress = new Map<string, readonly number[]>()

  constructor(init: SeedsInit) {
    this.#init = init
  }

  /** The size of a seed file. @throws DbClusterError `INVALID_REQUEST` if the file does not exist */
  async bytes(seed: string): Promise<number> {
    const file = this.#file(seed)
    try {
      return (await stat(file)).size
    } catch (cause) {
      throw new DbClusterError('INVALID_REQUEST', `there is no seed ${seed} on this node`, {
        hint: `write the database to ${file} first`,
        cause,
      })
    }
  }

  /**
   * Installs the seed file before a replica's first start, if the database is created from a file.
   * The replica is recorded as a member of its Raft cluster only after it has the whole file.
   * @returns how to start rqlited; undefined if the start was aborted
   */
  async prepareReplica(spec: ReplicaSpec, decree: Decree, how: SeedPreparation): Promise<ReplicaStart | undefined> {
    const { directory, start, raftId } = spec
    const { seed, replicas } = decree
    const isFirst = start.kind === 'bootstrap' || start.kind === 'join'
    if (seed === undefined || !isFirst || !replicas.some((replica) => replica.raftId === raftId)) return start
    const { stopStrays, onWait, signal } = how
    onWait()
    await stopStrays()
    await rm(replicaFiles(directory).data, { recursive: true, force: true })
    const keep = async (): Promise<void> => {
      await completeFirstSnapshot(directory, replicas)
      await recordMembership(spec)
    }
    try {
      if (start.kind === 'join') {
        const file = await beginFirstSnapshot(directory)
        await receiveSeed(spec, { file, keep, pace: this.#init.pace(), signal })
      } else {
        await this.bytes(seed)
        if (!(await isWrittenBy(this.#init.binary, this.#file(seed)))) {
          await this.#install(seed, directory)
          await openAlone(spec, { ...this.#init, signal })
        }
        await this.#install(seed, directory)
        const others = replicas.filter((replica) => replica.raftId !== raftId)
        await this.#send(seed, others, spec, signal)
        await keep()
      }
    } catch (error) {
      if (signal.aborted) return undefined
      await rm(replicaFiles(directory).data, { recursive: true, force: true })
      throw error
    }
    if (start.kind === 'join') return { kind: 'restart' }
    // Return the addresses of all voters. The first replica polls them, and starts an election as soon as a majority is up.
    const voters = replicas.map(({ raftId: id, host, raftPort }) => ({ id, address: hostAndPort(host, raftPort) }))
    return { kind: 'restart', voters }
  }

  /** The fraction of a seed file that this node has sent to the other replicas, from 0 to 1. Undefined if the file is not being sent. */
  progress(seed: string): number | undefined {
    const shares = this.#progress.get(seed)
    return shares && shares.reduce((sum, share) => sum + share, 0) / shares.length
  }

  /** Installs the file as the replica's first snapshot: with a hard link if possible, or else as a copy. */
  async #install(seed: string, directory: string): Promise<void> {
    const [from, to] = [this.#file(seed), await beginFirstSnapshot(directory)]
    await link(from, to).catch(() => copyFile(from, to))
  }

  async #send(
    seed: string,
    others: readonly ReplicaAssignment[],
    spec: ReplicaSpec,
    signal: AbortSignal,
  ): Promise<void> {
    const file = this.#file(seed)
    const pace = this.#init.pace()
    const shares = others.map(() => 0)
    if (others.length > 0) this.#progress.set(seed, shares)
    const sent = others.map((replica, index) => {
      const onProgress = (share: number): void => {
        shares[index] = share
      }
      return sendSeed(spec, { file, replica, pace, onProgress, signal })
    })
    await Promise.all(sent).finally(() => this.#progress.delete(seed))
  }

  #file(seed: string): string {
    return join(this.#init.dataDir, SEEDS, `${seed}.sqlite`)
  }
}
