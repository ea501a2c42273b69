import { closeSync, openSync, readFileSync, statSync, writeFileSync, writeSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { DATABASE_HEADER, emptyDatabase, journalModeBytes } from '@dbcluster/base'
import {
  DbClusterError,
  type Decree,
  FETCHED_SEED_MAX_BYTES,
  type FileRequest,
  type ReplicaAssignment,
} from '@dbcluster/protocol'
import type { ReplicaSpec } from '../../arguments/replica-spec.js'
import { beginFirstSnapshot } from '../../internals/first-snapshot.js'
import { linkOrCopy } from '../../internals/replica-files.js'
import { type LoneStart, openAlone } from './open-alone.js'
import { receiveSeed, type SeedPace, sendSeed } from './send-seed.js'

/** The folder in the data directory for the initial files of new databases. Its name cannot collide with a database's folder. */
const SEEDS = 'seeds'

/** Requests a file from the host of another node. */
export type FetchFile = (peerId: string, request: FileRequest, signal: AbortSignal) => Promise<Uint8Array>

/** The options of {@link Seeds}. */
export interface SeedsInit extends Omit<LoneStart, 'signal'> {
  readonly dataDir: string
  /** Creates the throttle for sending or receiving one file. */
  readonly pace: () => SeedPace
  readonly fetchFile: FetchFile
}

interface Installation {
  /** Gets the path of the complete file, and makes the replica durable. */
  readonly keep: (file: string) => Promise<void>
  readonly signal: AbortSignal
}

/**
 * Manages seeds, the SQLite files from which new databases are created. The first replica's node has the seed.
 * The other nodes fetch a small one. A large one is sent to their Raft ports. That is not left to rqlited, which would compress it for each replica.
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

  /** The content of a small seed. */
  read(seed: string): Buffer {
    const file = this.#inWalMode(seed)
    if (statSync(file).size <= FETCHED_SEED_MAX_BYTES) return readFileSync(file)
    throw new DbClusterError('REQUEST_TOO_LARGE', `the seed ${seed} has more than ${FETCHED_SEED_MAX_BYTES} bytes`)
  }

  /** On the node with the seed, checks that rqlited can open it. @throws DbClusterError `RQLITED_REFUSED`, `INVALID_REQUEST` */
  async check(spec: ReplicaSpec, { seed, replicas }: Decree, signal: AbortSignal): Promise<void> {
    if (seed === undefined || replicas[0]?.raftId !== spec.raftId) return
    await this.bytes(seed)
    await openAlone(this.#inWalMode(seed), spec, { ...this.#init, signal })
  }

  /** Brings the first content of a database into a replica's first snapshot. */
  async install(spec: ReplicaSpec, { seed, replicas }: Decree, { keep, signal }: Installation): Promise<void> {
    const [first, ...others] = replicas
    const file = beginFirstSnapshot(spec.directory)
    const write = (content: Uint8Array): void => writeFileSync(file, content, { mode: 0o600 })
    const isFirst = first?.raftId === spec.raftId
    if (seed === undefined || first === undefined) write(emptyDatabase())
    else if (spec.raftPort === 0)
      write(isFirst ? this.read(seed) : await this.#init.fetchFile(first.peerId, { seed }, signal))
    else if (isFirst) {
      await linkOrCopy(this.#inWalMode(seed), file)
      await this.#send(seed, others, spec, signal)
    } else return receiveSeed(spec, { file, keep: () => keep(file), pace: this.#init.pace(), signal })
    await keep(file)
  }

  /** The fraction of a seed file that this node has sent to the other replicas, from 0 to 1. Undefined if the file is not being sent. */
  progress(seed: string): number | undefined {
    const shares = this.#progress.get(seed)
    return shares && shares.reduce((sum, share) => sum + share, 0) / shares.length
  }

  /**
   * Marks a seed as a database in WAL mode, which rqlited needs.
   * @returns its path
   */
  #inWalMode(seed: string): string {
    const file = openSync(this.#file(seed), 'r+')
    try {
      writeSync(file, journalModeBytes('wal'), 0, 2, DATABASE_HEADER.journalModeAt)
    } finally {
      closeSync(file)
    }
    return this.#file(seed)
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
