import { randomBytes } from 'node:crypto'
import { monotonicMs } from '@dbcluster/base'
import { type DatabaseRecord, encodeMessage, isVoterOfLog, SHARED_LOG_PREFIX } from '@dbcluster/protocol'
import {
  type Outcome,
  type Proposal,
  SharedLogCore,
  type SharedLogEffect,
  type SharedLogEvent,
} from '@dbcluster/shared-log'
import type { DatabaseComponents } from '../components.js'
import { holdersOf, lineageKeyOf } from '../placement.js'
import { answerPeer } from './answer-peer.js'
import type { LogDatabaseComponents } from './log-database.js'
import { LogPeers } from './log-peers.js'
import { Mending } from './mending.js'
import { OpenLog, type StoredLog } from './open-log.js'
import { salvage } from './salvage.js'
import { SleeperHost, type SleeperHostComponents } from './sleeper-host.js'

/** What the shared logs of a node work with. */
export interface SharedLogsComponents
  extends LogDatabaseComponents,
    Pick<DatabaseComponents, 'network' | 'sharedLog'>,
    Omit<SleeperHostComponents, 'logOf'> {}

type LogEffect = Extract<SharedLogEffect, { readonly log: string }>

/** The shell around the core of shared logs: it performs the effects, and has no rules of its own. `packages/shared-log/SPEC.md` has those. */
export class SharedLogs {
  readonly sleepers: SleeperHost
  readonly #components: SharedLogsComponents
  readonly #core: SharedLogCore
  readonly #peers: LogPeers
  readonly #mending: Mending
  /** By name. A new log opens only when the lost one of that name has ended. */
  readonly #logs = new Map<string, OpenLog>()
  readonly #callers = new Map<string, (answer: never) => void>()
  #asks = 0
  #timer: { readonly atMs: number; readonly timeout: NodeJS.Timeout } | undefined
  #isStopped = false
  /** The store was lost, and the records have not shown yet which logs may have had a mark. */
  #lacksLogs = false

  constructor(components: SharedLogsComponents) {
    this.#components = components
    this.#peers = new LogPeers(components.network)
    this.sleepers = new SleeperHost({ ...components, logOf: (name) => this.#logs.get(name)?.id })
    this.#mending = new Mending({ ...components, sleepers: this.sleepers, peers: this.#peers })
    const { keptBytes } = components.sharedLog
    this.#core = new SharedLogCore(
      { peerId: components.network.peerId, run: randomBytes(8).toString('hex'), ...(keptBytes && { keptBytes }) },
      {
        sleeperOf: (name) => this.sleepers.sleeperOf(name),
        isPast: (delta) => this.sleepers.isPast(delta),
        bytesOf: (id) => this.#byId(id)?.bytes ?? 0,
        archivedOf: () => Number.POSITIVE_INFINITY,
      },
    )
  }

  /** Opens the stored logs. Call it before the coordinator starts a replica, because their marks guard that. */
  start(): void {
    const { replicas, logger } = this.#components
    const { state = {}, isLost } = replicas.sleepers.stored()
    if (isLost) logger.warn('The store of the writes to sleeping replicas is damaged, missing, or an older copy')
    this.#lacksLogs = isLost
    for (const [id, stored] of Object.entries(state as Record<string, StoredLog>)) this.#open(id, stored)
  }

  /** Ends all work. Pledges stand, as after a crash. */
  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer?.timeout)
    for (const log of this.#logs.values()) log.close()
  }

  /** Opens the new logs of this node, and notes the lost ones. Call it when the record of a log has changed. */
  review(): void {
    const { coordinator, network } = this.#components
    for (const record of coordinator.records(SHARED_LOG_PREFIX)) {
      const [{ name, established, deleted }, open] = [record, this.#logs.get(record.name)]
      if (open !== undefined) {
        if (!open.isLost && hasEnded(record, open.id)) open.lose()
      } else if (established && !deleted && isVoterOfLog(name, network.peerId)) {
        // A voter may have left the roster, or have no replica yet.
        const known = [...(coordinator.roster?.members ?? []), ...record.decree.replicas].map(({ peerId }) => peerId)
        const voters = [...new Set([...known, ...holdersOf(record)])].filter((peerId) => isVoterOfLog(name, peerId))
        if (voters.length === record.decree.replicationFactor) this.#open(idOf(record), { name, voters })
      }
    }
    this.#lacksLogs = false
  }

  /** The open log with this name. */
  log(name: string): OpenLog | undefined {
    return this.#logs.get(name)
  }

  /** Whether this node has any log. Without one, no replica here has a pledge. */
  get isUsed(): boolean {
    return this.#logs.size > 0 || this.#lacksLogs
  }

  /** Whether a loaded sleeper has a pledge, and so probably takes writes now. No rule of safety may rely on this. */
  seemsBound(name: string): boolean {
    return this.#core.isBound(name)
  }

  /** Whether a sleeper is known to lack a committed delta. */
  isBehind(name: string): boolean {
    return this.#core.isBehind(name)
  }

  /** Whether a replica may be held for a copy: its deltas are folded, and no pledge binds it (S5). */
  mayHold(name: string): boolean {
    if (!this.isUsed) return true
    return this.sleepers.sleeperOf(name)?.files.frames === 0 && !this.#core.isBound(name) && !this.#lacksMark(name)
  }

  /** Takes the pledges of a replica back, before it starts or is held (S5). @returns whether it may go on */
  release(name: string): Promise<boolean> {
    return this.#ask('releaseAsked', name)
  }

  /** Takes the place of a release if an operator recovers the database from this replica. Never rejects. */
  async salvage(name: string): Promise<void> {
    const { sleep } = (await this.sleepers.standOf(name, true).catch(() => undefined)) ?? {}
    const log = sleep && this.#logs.get(sleep.log)
    if (log?.isLost === false) await salvage({ ...this.#components, sleepers: this.sleepers }, log, name)
  }

  /** Waits until a replica has all deltas that rest on its pledges (S8). @returns false if its file stays in doubt */
  makeCurrent(name: string): Promise<boolean> {
    return this.#ask('currentAsked', name)
  }

  /** Commits a write that the executor has run. */
  propose(proposal: Omit<Proposal, 'id'>): Promise<Outcome> {
    return this.#expect((id) => ({ type: 'writeProposed', proposal: { id, ...proposal } }))
  }

  /** Takes a packet on `SHARED_LOG_PROTOCOL`. Accept it from members only. @throws DbClusterError `INVALID_REQUEST` */
  async receive({ from, payload }: { readonly from: string; readonly payload: Uint8Array }): Promise<void> {
    const messages = this.#peers.read(payload)
    await Promise.allSettled(messages.flatMap((one) => (one.type === 'request' ? this.sleepers.load(one.name) : [])))
    this.#dispatch({ type: 'received', from, messages })
  }

  /** Handles a request on `SHARED_LOG_REQUEST_PROTOCOL`. Accept it from members only. @throws DbClusterError */
  async handle({ payload }: { readonly payload: Uint8Array }): Promise<Uint8Array> {
    const { coordinator, replicas } = this.#components
    const byId = (id: string): OpenLog | undefined => this.#byId(id)
    const hasStopped = (id: string): boolean =>
      byId(id) === undefined
        ? hasEnded(coordinator.record(nameOf(id)), id)
        : byId(id)?.isLost === true && this.#core.hasStopped(id)
    const components = { replicas, sleepers: this.sleepers, byId, hasStopped }
    return encodeMessage(await answerPeer(components, this.#peers.readRequest(payload)))
  }

  #open(id: string, stored: StoredLog): void {
    const own = { peers: this.#peers, dispatch: this.#dispatch.bind(this), isIdle: () => this.#core.isIdle(id) }
    const log = new OpenLog(
      { ...this.#components, ...own },
      { id, stored: this.#lacksLogs ? { ...stored, unknown: 'mark' } : stored },
    )
    this.#logs.set(stored.name, log)
    log.open()
  }

  /** Whether a loaded sleeper may have a pledge that the core does not know of (S6). */
  #lacksMark(name: string): boolean {
    const id = this.sleepers.sleeperOf(name)?.log
    return this.#lacksLogs || (id !== undefined && this.#byId(id)?.stored.unknown === 'mark')
  }

  #byId(id: string): OpenLog | undefined {
    const log = this.#logs.get(nameOf(id))
    return log?.id === id ? log : undefined
  }

  async #ask(type: 'releaseAsked' | 'currentAsked', name: string): Promise<boolean> {
    // A running replica has no pledge, and its restart must not wait for its other tasks.
    if (!this.isUsed || this.#components.replicas.get(name) !== undefined) return true
    const ask = async (refused: unknown): Promise<boolean> => {
      if (refused === 'notAsleep') return true
      if (refused === 'damage') this.sleepers.reportDamage(name)
      // The core would take such a replica for free, though it cannot append what it has pledged for. A start finds the damage too.
      if (refused !== undefined) return refused === 'damage' && type === 'releaseAsked'
      return !this.#lacksMark(name) && this.#expect<boolean>((id) => ({ type, id, name }))
    }
    return this.sleepers.whileLoaded(name, ask).catch(() => false)
  }

  #expect<Answer>(eventOf: (id: string) => SharedLogEvent): Promise<Answer> {
    this.#asks += 1
    const id = String(this.#asks)
    return new Promise((resolve) => {
      this.#callers.set(id, resolve)
      this.#dispatch(eventOf(id))
    })
  }

  #dispatch(event: SharedLogEvent): void {
    if (this.#isStopped) return
    for (const effect of this.#core.step(event, monotonicMs())) this.#perform(effect)
    const atMs = this.#core.nextMs
    if (atMs >= (this.#timer?.atMs ?? Number.POSITIVE_INFINITY)) return
    clearTimeout(this.#timer?.timeout)
    const tick = (): void => {
      this.#timer = undefined
      this.#dispatch({ type: 'ticked' })
    }
    this.#timer = { atMs, timeout: setTimeout(tick, Math.ceil(atMs - monotonicMs())).unref() }
  }

  #perform(effect: SharedLogEffect): void {
    if (effect.type === 'send') return this.#peers.send(effect.to, effect.message)
    if ('log' in effect) {
      const log = this.#byId(effect.log)
      return void (log && this.#performOn(log, effect).then((event) => event && this.#dispatch(event)))
    }
    this.#callers.get(effect.id)?.((effect.type === 'answer' ? effect.ok : effect.outcome) as never)
    this.#callers.delete(effect.id)
  }

  /** Never rejects. @returns the event that ends the effect */
  async #performOn(open: OpenLog, effect: LogEffect): Promise<SharedLogEvent | undefined> {
    const [{ database }, { log }] = [open, effect]
    switch (effect.type) {
      case 'sendEntry':
        return { type: 'entrySent', log, number: effect.entry.number, result: await database.send(effect.entry) }
      case 'readEntries': {
        const entries = await open.read(effect.after, effect.maxBytes)
        // At a start of the node, the replica of this name may be that of the next log.
        if (!open.isLost && hasEnded(this.#components.coordinator.record(database.name), log)) open.lose()
        return { type: 'entriesRead', log, entries }
      }
      case 'readEnd':
        return { type: 'endRead', log, number: await open.readEnd() }
      case 'appendDeltas':
        await this.sleepers.append(effect.deltas)
        return { type: 'deltasAppended', log }
      case 'storeMark':
        open.stored = { ...open.stored, mark: effect.shift }
        return { type: 'markStored', log, ok: await this.#sync() }
      case 'sync':
        open.stored = { ...open.stored, progress: effect.progress }
        return { type: 'synced', log, ok: await this.#sync() }
      case 'mendReplicas':
        await this.#mending.mend(open, effect.replicas)
        return { type: 'replicasMended', log }
      case 'catchUp': {
        const ok = await this.#mending.catchUp(open, effect.isFinal)
        if (ok) open.stored = { ...open.stored, unknown: undefined }
        return { type: 'caughtUp', log, ok }
      }
      case 'wakeLog':
        return void database.wake()
      case 'logEnded':
        this.#logs.delete(database.name)
        await this.#sync()
        return void this.review()
    }
  }

  /** Makes all appended deltas durable, and then the marks and the progress of all logs. */
  async #sync(): Promise<boolean> {
    const { replicas, logger } = this.#components
    const state = Object.fromEntries([...this.#logs.values()].map(({ id, stored }) => [id, stored]))
    try {
      for (const name of (await replicas.sleepers.sync(state)).failed) this.sleepers.reportDamage(name)
      return true
    } catch (error) {
      logger.warn('The writes to sleeping replicas could not be synced; it is tried again', { error: String(error) })
      return false
    }
  }
}

const idOf = (record: DatabaseRecord): string => `${record.name}/${record.decree.generation}/${lineageKeyOf(record)}`

const nameOf = (id: string): string => id.slice(0, id.indexOf('/'))

/** Whether a record shows the end of a log. An older record shows nothing. */
const hasEnded = (record: DatabaseRecord | undefined, id: string): boolean => {
  if (record === undefined) return false
  const [generation, own] = [record.decree.generation, Number(id.split('/')[1])]
  return generation > own || (generation === own && (record.deleted || (record.established && idOf(record) !== id)))
}
