import { LruMap } from '@dbcluster/base'
import { isSleepOf, isSleepOver, peerOfRaftId } from '@dbcluster/coordinator'
import { type Logger, sharedLogName } from '@dbcluster/protocol'
import type { SleeperPosition } from '@dbcluster/rqlite'
import { type Delta, type DeltaKey, follows, reaches, type Sleeper } from '@dbcluster/shared-log'
import pLimit from 'p-limit'
import type { DatabaseComponents } from '../components.js'
import { decodeContent } from './codec.js'

/** An append may have to read the sleeper's files first. */
const APPENDS_AT_ONCE = 16

/** More replicas than a node runs at once. */
const COMMITTED_MAX = 1_000

type Committed = Pick<SleeperPosition, 'clusterId' | 'recovery' | 'lastTerm' | 'lastIndex'>

/** What a {@link SleeperHost} works with. */
export interface SleeperHostComponents extends Pick<DatabaseComponents, 'coordinator' | 'replicas'> {
  readonly logger: Logger
  /** The id of the open log with this name. */
  logOf(logName: string): string | undefined
  /** Called after each delta that a replica has taken. */
  onAppended(name: string, position: SleeperPosition): void
}

/** The sleeping replicas of this node, as the core of shared logs sees them. */
export class SleeperHost {
  readonly #components: SleeperHostComponents
  /** The sleepers that callers wait for. The host may drop a position from its memory, but the core must still find it. */
  readonly #pinned = new Map<string, { callers: number; readonly position: SleeperPosition }>()
  /** How far running replicas are known to have committed their own logs. */
  readonly #committed = new LruMap<Committed>(COMMITTED_MAX)
  readonly #logNames = new WeakMap<readonly string[], string>()

  constructor(components: SleeperHostComponents) {
    this.#components = components
  }

  /** Undefined unless the replica sleeps, and is loaded. */
  sleeperOf(name: string): (Sleeper & { readonly files: SleeperPosition }) | undefined {
    const { coordinator, replicas, logOf } = this.#components
    const known = replicas.sleepers.knownPosition(name)
    const files = known ?? this.#pinned.get(name)?.position
    const own = files && coordinator.ownSleep(name, { ...files, voters: files.voters.map((id) => ({ id })) })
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
    const { logs, view } = this.#components.replicas
    const [origin, raft] = [await logs.read(name, range), await view(name)]
    if (origin === undefined || raft === undefined || raft.commitIndex < raft.lastLogIndex) return
    const { clusterId, recovery } = origin
    this.#committed.set(name, { clusterId, recovery, lastTerm: raft.lastLogTerm, lastIndex: raft.lastLogIndex })
  }

  /** Keeps a sleeper in memory during `work`. @throws the system's error */
  async whileLoaded<T>(name: string, work: () => Promise<T>): Promise<T> {
    const position = await this.load(name)
    if (position === undefined) return work()
    const pin = this.#pinned.get(name) ?? { callers: 0, position }
    this.#pinned.set(name, pin)
    pin.callers += 1
    return work().finally(() => {
      pin.callers -= 1
      if (pin.callers === 0) this.#pinned.delete(name)
    })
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
    const { coordinator, replicas, logger, onAppended } = this.#components
    const { name } = delta
    await this.load(name)
    const sleeper = this.sleeperOf(name)
    if (sleeper === undefined || !follows(delta, sleeper)) return
    const from = await this.#withCopiedVoters(name, sleeper.files)
    const outcome = await replicas.sleepers.append(name, {
      from,
      term: delta.position.term,
      ...decodeContent(delta.content),
    })
    if (outcome.refused === undefined) return onAppended(name, outcome.position)
    logger.warn(NOT_APPENDED, { database: name, error: outcome.refused })
    if (outcome.refused === 'damage') void coordinator.ask({ kind: 'verify', name }).catch(() => undefined)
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

const NOT_APPENDED = 'A sleeping replica could not take a write'
