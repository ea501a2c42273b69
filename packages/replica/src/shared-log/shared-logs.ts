import { randomBytes } from 'node:crypto'
import { monotonicMs } from '@dbcluster/base'
import { type DatabaseRecord, decodeMessage, encodeMessage, isVoterOfLog, SHARED_LOG_PREFIX } from '@dbcluster/protocol'
import {
  type Outcome,
  type Proposal,
  SharedLogCore,
  type SharedLogEffect,
  type SharedLogEvent,
} from '@dbcluster/shared-log'
import type { DatabaseComponents } from '../components.js'
import { notLeader } from '../failures.js'
import { lineageKeyOf } from '../placement.js'
import type { LogDatabaseComponents } from './log-database.js'
import { LogPeers } from './log-peers.js'
import { Mending } from './mending.js'
import { OpenLog, type StoredLog } from './open-log.js'
import { SleeperHost, type SleeperHostComponents } from './sleeper-host.js'

/** What the shared logs of a node work with. */
export interface SharedLogsComponents
  extends LogDatabaseComponents,
    Pick<DatabaseComponents, 'network'>,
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

  constructor(components: SharedLogsComponents) {
    this.#components = components
    this.#peers = new LogPeers(components.network)
    this.sleepers = new SleeperHost({ ...components, logOf: (name) => this.#logs.get(name)?.id })
    this.#mending = new Mending({ ...components, sleepers: this.sleepers })
    this.#core = new SharedLogCore(
      { peerId: components.network.peerId, run: randomBytes(8).toString('hex') },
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
    const { state = {} } = this.#components.replicas.sleepers.stored()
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
        if (!open.isLost && hasEnded(record, open)) open.lose()
      } else if (established && !deleted && isVoterOfLog(name, network.peerId)) {
        const voters = (coordinator.roster?.members ?? []).map(({ peerId }) => peerId)
        const stored = { name, voters: voters.filter((peerId) => isVoterOfLog(name, peerId)) }
        if (stored.voters.length === record.decree.replicationFactor) this.#open(idOf(record), stored)
      }
    }
  }

  /** The open log with this name. */
  log(name: string): OpenLog | undefined {
    return this.#logs.get(name)
  }

  /** Whether this node has any log. Without one, no replica here has a pledge. */
  get isUsed(): boolean {
    return this.#logs.size > 0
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
    return !this.isUsed || (this.sleepers.sleeperOf(name)?.files.frames === 0 && !this.#core.isBound(name))
  }

  /** Takes the pledges of a replica back, before it starts or is held (S5). @returns whether it may go on */
  release(name: string): Promise<boolean> {
    return this.#ask('releaseAsked', name)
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

  /** Handles a request on `SHARED_LOG_END_PROTOCOL`. Accept it from members only. @throws DbClusterError `NOT_LEADER` */
  async handleEnd({ payload }: { readonly payload: Uint8Array }): Promise<Uint8Array> {
    const id = String(decodeMessage(payload))
    const log = this.#byId(id)
    if (log === undefined || log.isLost) throw notLeader(id)
    return encodeMessage(await log.database.provenEnd())
  }

  #open(id: string, stored: StoredLog): void {
    const log = new OpenLog(this.#components, { id, stored }, (event) => this.#dispatch(event))
    this.#logs.set(stored.name, log)
    log.open()
  }

  #byId(id: string): OpenLog | undefined {
    const log = this.#logs.get(id.slice(0, id.indexOf('/')))
    return log?.id === id ? log : undefined
  }

  async #ask(type: 'releaseAsked' | 'currentAsked', name: string): Promise<boolean> {
    if (!this.isUsed) return true
    const ask = (): Promise<boolean> => this.#expect((id) => ({ type, id, name }))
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
        const entries = await database.read(effect.after, effect.maxBytes).catch((error: unknown) => {
          this.#components.logger.debug('A shared log was not read', { log, error: String(error) })
          return []
        })
        return { type: 'entriesRead', log, entries }
      }
      case 'readEnd':
        return { type: 'endRead', log, number: await this.#readEnd(open).catch(() => undefined) }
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
        await this.#mending.mend(effect.replicas)
        return { type: 'replicasMended', log }
      case 'catchUp':
        return { type: 'caughtUp', log, ok: await this.#mending.catchUp(open, effect.isFinal) }
      case 'wakeLog':
        return void database.wake()
      case 'logEnded':
        this.#logs.delete(database.name)
        await this.#sync()
        return void this.review()
    }
  }

  async #readEnd({ id, writer, database }: OpenLog): Promise<number | undefined> {
    if (writer === undefined) return void database.wake()
    return writer === this.#components.network.peerId ? database.provenEnd() : this.#peers.endAt(writer, id)
  }

  /** Makes all appended deltas durable, and then the marks and the progress of all logs. */
  async #sync(): Promise<boolean> {
    const { replicas, logger } = this.#components
    const state = Object.fromEntries([...this.#logs.values()].map(({ id, stored }) => [id, stored]))
    try {
      await replicas.sleepers.sync(state)
      return true
    } catch (error) {
      logger.warn('The writes to sleeping replicas could not be synced; it is tried again', { error: String(error) })
      return false
    }
  }
}

const idOf = (record: DatabaseRecord): string => `${record.name}/${record.decree.generation}/${lineageKeyOf(record)}`

/** Whether a record shows the end of an open log. An older record shows nothing. */
const hasEnded = (record: DatabaseRecord, { id }: OpenLog): boolean => {
  const [generation, own] = [record.decree.generation, Number(id.split('/')[1])]
  return generation > own || (generation === own && (record.deleted || (record.established && idOf(record) !== id)))
}
