import { LruMap } from '@dbcluster/base'
import { isSleepOf, isSleepOver, peerOfRaftId } from '@dbcluster/coordinator'
import { type Logger, type StopRecord, sharedLogName } from '@dbcluster/protocol'
import type { FileOffer, SleeperOutcome, SleeperPosition, SleeperState } from '@dbcluster/rqlite'
import { type Delta, type DeltaKey, follows, reaches, type Sleeper } from '@dbcluster/shared-log'
import pLimit from 'p-limit'
import type { DatabaseComponents } from '../components.js'
import { decodeContent } from './codec.js'

/** An append may have to read the sleeper's files first. */
const APPENDS_AT_ONCE = 16

/** More replicas than a node runs at once. */
const COMMITTED_MAX = 1_000

type Committed = Pick<SleeperPosition, 'clusterId' | 'recovery' | 'lastTerm' | 'lastIndex'>

/** Where a replica stands, for a comparison between nodes. */
export interface Stand {
  /** Of its last delta or entry. */
  readonly index: number
  /** Absent if it has started. `index` is then that of the snapshot with which it has. */
  readonly sleep?: {
    readonly id: string
    readonly run: number
    /** The name of the log of its voters. */
    readonly log: string
    readonly mayPledge: boolean
    /** It may also be true for a sleeper that only lacks its checksum. */
    readonly isWritten: boolean
  }
}

/** The requests to the node that has a newer file. */
interface FileSource {
  offer(to: Omit<SleeperState, 'voters'> & { readonly voters: string[] }): Promise<FileOffer | undefined>
  piece(id: string, offset: number): Promise<Uint8Array>
}

/** What a {@link SleeperHost} works with. */
export interface SleeperHostComponents extends Pick<DatabaseComponents, 'coordinator' | 'replicas'> {
  readonly logger: Logger
  /** The id of the open log with this name. */
  logOf(logName: string): string | undefined
  /** Called after each delta or newer file that a replica has taken. */
  onAppended(name: string, position: SleeperPosition): void
}

/** The sleeping replicas of this node, as the core of shared logs sees them. */
export class SleeperHost {
  readonly #components: SleeperHostComponents
  /** The sleepers that callers wait for. The host may drop a position from its memory, but the core must still find it. */
  readonly #pinned = new Map<string, { callers: number; position: SleeperPosition }>()
  /** How far running replicas are known to have committed their own logs. */
  readonly #committed = new LruMap<Committed>(COMMITTED_MAX)
  /** At most one for each replica of this node. */
  readonly #verifying = new Set<string>()
  readonly #logNames = new WeakMap<readonly string[], string>()

  constructor(components: SleeperHostComponents) {
    this.#components = components
  }

  /** Undefined unless the replica sleeps, and is loaded. */
  sleeperOf(name: string): (Sleeper & { readonly files: SleeperPosition }) | undefined {
    const { coordinator, replicas, logOf } = this.#components
    const known = replicas.sleepers.knownPosition(name)
    const files = known ?? this.#pinned.get(name)?.position
    const own = files && coordinator.ownSleep(name, withRaftIds(files))
    if (files === undefined || own === undefined || !isSleepOf(own.id, files)) return undefined
    return {
      files,
      log: logOf(this.#logNameOf(files.voters.join() === own.voters.join() ? files.voters : own.voters)),
      sleep: own.id,
      position: { term: files.lastTerm, index: files.lastIndex },
      term: Math.max(files.currentTerm, own.copied?.term ?? 0),
      mayPledge: own.mayPledge && known?.takesDeltas === true,
    }
  }

  /** See `Host.isPast`. */
  isPast({ name, sleep, position }: DeltaKey): boolean {
    const { coordinator, replicas } = this.#components
    if (isSleepOver(coordinator.record(name), sleep, position.index)) return true
    const files = replicas.sleepers.knownPosition(name) ?? this.#committed.get(name)
    return (
      files !== undefined &&
      isSleepOf(sleep, files) &&
      reaches({ term: files.lastTerm, index: files.lastIndex }, position)
    )
  }

  /** Reads where a replica stands into memory. @returns undefined if it is awake or damaged @throws the system's error */
  async load(name: string): Promise<SleeperPosition | undefined> {
    const outcome = await this.#components.replicas.sleepers.position(name)
    return outcome.refused === undefined ? outcome.position : undefined
  }

  /** As {@link load}, but it also asks a running replica how far it has committed. */
  async loadAnyState(name: string): Promise<void> {
    if ((await this.load(name)) !== undefined) return
    const range = { afterIndex: Number.MAX_SAFE_INTEGER, maxBytes: 0 }
    const { replicas } = this.#components
    const [origin, raft] = [await replicas.logs.read(name, range), await replicas.view(name)]
    const isCommitted = raft !== undefined && raft.commitIndex >= raft.lastLogIndex
    const last = isCommitted
      ? { term: raft.lastLogTerm, index: raft.lastLogIndex }
      : await replicas.sleepers.foldedAt(name)
    if (origin === undefined || last === undefined) return
    const { clusterId, recovery } = origin
    this.#committed.set(name, { clusterId, recovery, lastTerm: last.term, lastIndex: last.index })
  }

  /** Keeps a sleeper in memory during `work`, which learns why if there is none. @throws the system's error */
  async whileLoaded<T>(name: string, work: (refused?: SleeperOutcome['refused']) => Promise<T>): Promise<T> {
    const outcome = await this.#components.replicas.sleepers.position(name)
    if (outcome.refused !== undefined) return work(outcome.refused)
    const { position } = outcome
    const pin = this.#pinned.get(name) ?? { callers: 0, position }
    pin.position = position
    this.#pinned.set(name, pin)
    pin.callers += 1
    return work().finally(() => {
      pin.callers -= 1
      if (pin.callers === 0) this.#pinned.delete(name)
    })
  }

  /**
   * Undefined if the replica is absent or damaged, or has started and has no deltas to give.
   * @param readsFiles otherwise it answers from memory if it can. That can be too low after a crash
   * @throws the system's error
   */
  async standOf(name: string, readsFiles: boolean): Promise<Stand | undefined> {
    const { coordinator, replicas } = this.#components
    const standAt = (files: Omit<StopRecord, 'voters'> & StoppedFiles): Stand | undefined => {
      const [own, { stopped }] = [coordinator.ownSleep(name, files), coordinator.ownReplica(name)]
      if (own === undefined) return undefined
      const [{ id, voters, mayPledge }, isWritten] = [own, stopped?.checksum === undefined]
      return {
        index: files.lastIndex,
        sleep: { id, run: files.run, log: this.#logNameOf(voters), mayPledge, isWritten },
      }
    }
    const stopped = readsFiles ? undefined : coordinator.ownReplica(name).stopped
    if (stopped !== undefined) return standAt(stopped)
    const outcome = await replicas.sleepers.position(name)
    if (outcome.refused === undefined) return standAt(withRaftIds(outcome.position))
    if (outcome.refused === 'noRoom') throw new Error(`the disk has no room to finish the fold of ${name}`)
    if (outcome.refused === 'damage') return this.reportDamage(name)
    const { index } = (await replicas.sleepers.foldedAt(name)) ?? {}
    return index === undefined ? undefined : { index }
  }

  /** Offers the rows of a replica to another node. @throws as `Sleepers.offer` */
  async offer(name: string, to: SleeperState): Promise<FileOffer | undefined> {
    const offer = await this.#components.replicas.sleepers.offer(name, to)
    return offer !== undefined && 'kind' in offer ? this.reportDamage(name) : offer
  }

  /** Gives a sleeper the file of another node. @returns `unfit` if only a wake helps it @throws why a newer file has not arrived */
  async takeNewer(name: string, source: FileSource): Promise<'unfit' | undefined> {
    const { logger, replicas, onAppended } = this.#components
    const files = await this.load(name)
    if (files === undefined) return undefined
    if (!files.takesDeltas) return 'unfit'
    const { clusterId, recovery, run, voters, lastTerm, lastIndex } = await this.#withCopiedVoters(name, files)
    const of = { clusterId, recovery, run, voters: [...voters], lastTerm, lastIndex }
    const offer = await source.offer(of)
    if (offer === undefined) return undefined
    const fetchPiece = (offset: number): Promise<Uint8Array> => source.piece(offer.id, offset)
    const outcome = await replicas.sleepers.takeNewer(name, { of, offer, fetchPiece })
    if (outcome.refused === 'noRoom') throw new Error('the disk has no room for it')
    if (outcome.refused === 'damage') this.reportDamage(name)
    if (outcome.refused !== undefined) return undefined
    logger.debug('A sleeping replica has got a newer file', { database: name, index: offer.index })
    onAppended(name, outcome.position)
    return undefined
  }

  /** Lets the coordinator find the damage of a replica, and repair it. */
  reportDamage(name: string): undefined {
    if (this.#verifying.has(name)) return
    this.#verifying.add(name)
    const end = (): void => void this.#verifying.delete(name)
    this.#components.coordinator.ask({ kind: 'verify', name }).then(end, end)
  }

  /** Appends each delta that follows its sleeper. Never rejects: the core finds the replicas that lack one. */
  async append(deltas: readonly Delta[]): Promise<void> {
    const byName = new Map<string, Delta[]>()
    for (const delta of deltas) if (!byName.get(delta.name)?.push(delta)) byName.set(delta.name, [delta])
    await pLimit(APPENDS_AT_ONCE).map(byName, async ([name, own]) => {
      try {
        for (const delta of own) await this.#append(delta)
      } catch (error) {
        this.#components.logger.warn(NOT_APPENDED, { database: name, error: String(error) })
      }
    })
  }

  async #append(delta: Delta): Promise<void> {
    const { replicas, logger, onAppended } = this.#components
    const { name } = delta
    const sleeper = await this.whileLoaded(name, async (refused) =>
      refused === 'damage' ? this.reportDamage(name) : this.sleeperOf(name),
    )
    if (sleeper === undefined || !follows(delta, sleeper)) return
    const from = await this.#withCopiedVoters(name, sleeper.files)
    const outcome = await replicas.sleepers.append(name, {
      from,
      term: delta.position.term,
      ...decodeContent(delta.content),
    })
    if (outcome.refused === undefined) return onAppended(name, outcome.position)
    logger.warn(NOT_APPENDED, { database: name, error: outcome.refused })
    if (outcome.refused === 'damage') this.reportDamage(name)
  }

  /** A fold raises the Raft term, which would otherwise show that the files have the voters of a copy. */
  async #withCopiedVoters(name: string, files: SleeperPosition): Promise<SleeperPosition> {
    const { coordinator, replicas } = this.#components
    const { copied } = coordinator.ownSleep(name, { ...files, voters: [] }) ?? {}
    if (copied === undefined || copied.term <= files.currentTerm) return files
    const outcome = await replicas.sleepers.takeVoters(name, copied)
    if (outcome.refused !== undefined) throw new Error(`the voters of a copy were not written: ${outcome.refused}`)
    return outcome.position
  }

  #logNameOf(raftIds: readonly string[]): string {
    const name = this.#logNames.get(raftIds) ?? sharedLogName(raftIds.map(peerOfRaftId))
    this.#logNames.set(raftIds, name)
    return name
  }
}

type StoppedFiles = { readonly voters: readonly { readonly id: string }[] }

const withRaftIds = (files: SleeperPosition): Omit<SleeperPosition, 'voters'> & StoppedFiles => ({
  ...files,
  voters: files.voters.map((id) => ({ id })),
})

const NOT_APPENDED = 'A sleeping replica could not take a write'
