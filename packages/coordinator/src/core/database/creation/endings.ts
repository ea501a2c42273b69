import { refusalIfProtected, settingsOf } from '@dbcluster/metadata'
import {
  type Ballot,
  type DatabaseRecord,
  DbClusterError,
  isSharedLog,
  lifeOf,
  type NodeMessageOf,
} from '@dbcluster/protocol'
import type { CallerRequest } from '../../caller-requests.js'
import { type CoreContext, Part } from '../../context.js'
import { isEnding, memoryOf } from '../../network/consensus/acceptor-memory.js'
import type { EndState } from '../../network/consensus/end-state.js'
import { type Deletions, mayBeDeleted } from './deletion.js'
import { EndRound } from './end-round.js'
import type { Tombstones } from './tombstones.js'

/**
 * An open decision on whether to delete a generation. If it has no callers and `expires` is false, this node only completes a
 * vote that another node began.
 */
interface Ending {
  readonly generation: number
  callers: ({ readonly askId: string; readonly untilMs: number } & Pick<CallerRequest<'delete'>, 'life' | 'erases'>)[]
  expires: boolean
  /** Whether this node has proposed the deletion, and no majority has voted to keep the database since. */
  isProposed: boolean
  round: EndRound | undefined
  /** The ballot that has overtaken the last round. */
  highest: Ballot | undefined
  nextRoundMs: number
}

/** Decides with a majority whether the settings of a database allow its deletion (DESIGN.md, "Guards"). `Deletions` carries it out. */
export class Endings extends Part {
  readonly #open = new Map<string, Ending>()
  readonly #deletions: Pick<Deletions, 'begin' | 'makeWay' | 'isOpen'>
  readonly #tombstones: Pick<Tombstones, 'spread'>

  constructor(
    context: CoreContext,
    deletions: Pick<Deletions, 'begin' | 'makeWay' | 'isOpen'>,
    tombstones: Pick<Tombstones, 'spread'>,
  ) {
    super(context)
    this.#deletions = deletions
    this.#tombstones = tombstones
  }

  ask(askId: string, { name, generation: sealed, life, erases = false }: CallerRequest<'delete'>): void {
    const { context } = this
    const record = context.usable(name)
    const isOther = record !== undefined && lifeOf(record) !== (life ?? lifeOf(record))
    if (record === undefined || isOther || record.decree.generation !== (sealed ?? record.decree.generation))
      return this.context.answer(askId, { ok: false, error: nothingToDelete(name) })
    const { generation } = record.decree
    if (sealed !== undefined) return this.#deletions.makeWay(name, generation, [askId])
    const untilMs = context.nowMs + context.config.creationTimeoutMs
    this.#want(name, generation).callers.push({ askId, untilMs, life, erases })
  }

  /** Ends a generation whose `expires_at` has come, unless the majority knows other settings. Also ends a shared log, unless a node objects. */
  expire(name: string, generation: number): void {
    this.#want(name, generation).expires = true
  }

  /** Whether this node takes part in an unfinished deletion. That deletion may succeed without seeing the current settings. */
  mayEnd({ name, decree }: DatabaseRecord): boolean {
    return this.#deletions.isOpen(name) || isEnding(this.context.acceptors.get(name), decree.generation)
  }

  onVote(from: string, message: NodeMessageOf<'DATABASE_END_VOTE'>): void {
    this.context.merge([message.record])
    const open = this.#open.get(message.name)
    if (open?.generation === message.generation) open.round?.onVote(from, message)
  }

  tick(): void {
    const { acceptors, table } = this.context
    for (const name of acceptors.unsettled) {
      const record = table.database(name)
      const entry = acceptors.get(name)
      const { generation = 0, ending } = (entry?.next?.ending ? entry.next : entry) ?? {}
      const known = record?.decree.generation ?? 0
      // A new member may get the vote before the record.
      if (ending?.settled !== false || known > generation || (known === generation && record?.deleted))
        acceptors.unsettled.delete(name)
      else if (known === generation && record?.established) this.#join(name, generation)
    }
    for (const [name, open] of [...this.#open]) this.#advance(name, open)
  }

  #join(name: string, generation: number): Ending {
    const open = this.#open.get(name) ?? {
      generation,
      callers: [],
      expires: false,
      isProposed: false,
      round: undefined,
      highest: undefined,
      nextRoundMs: this.#after(this.context.config.successorAfterMs),
    }
    this.#open.set(name, open)
    return open
  }

  #want(name: string, generation: number): Ending {
    const open = this.#join(name, generation)
    if (open.callers.length === 0) open.nextRoundMs = 0
    this.context.isDue(0)
    return open
  }

  #advance(name: string, open: Ending): void {
    const { context } = this
    const record = context.usable(name)
    if (record?.decree.generation !== open.generation) return this.#onGone(name, open)
    if (this.#deletions.isOpen(name)) return this.#carryOut(name, open)
    const own = memoryOf(context.acceptors.get(name), open.generation)?.ending
    this.#answerLate(name, open, own)
    const isWanted = open.callers.length > 0 || open.expires
    if (!isWanted && own?.settled !== false) return void this.#open.delete(name)
    if (open.round === undefined) {
      if (!context.mayVote || !context.isMajorityWithUs(context.connected) || !context.isDue(open.nextRoundMs)) return
      open.round = new EndRound(context, [own?.promised, open.highest])
    }
    const guarded = refusalIfProtected(record)
    const { expiresAtMs = Number.POSITIVE_INFINITY } = settingsOf(record)
    const hasExpired = open.expires && (isSharedLog(name) || expiresAtMs <= context.reachedMs)
    const outcome = open.round.advance(record, guarded === undefined && (open.callers.length > 0 || hasExpired))
    open.isProposed ||= open.round.step === 'end'
    if (outcome === undefined) return
    if (outcome === 'end') return this.#carryOut(name, open)
    const error = guarded ?? open.round.refusal
    open.highest = open.round.seen?.promised
    open.round = undefined
    open.nextRoundMs = this.#after(isWanted ? context.config.retryMs : context.config.successorAfterMs)
    context.isDue(open.nextRoundMs)
    if (outcome === 'lost') return
    open.isProposed = false
    open.expires = false
    if (error !== undefined)
      for (const { askId } of open.callers.splice(0)) this.context.answer(askId, { ok: false, error })
  }

  #carryOut(name: string, { generation, callers }: Ending): void {
    this.#open.delete(name)
    this.#deletions.begin(name, generation, callers)
  }

  /** Answers the callers when the generation is gone: another node has deleted it, or a later generation has replaced it. */
  #onGone(name: string, { generation, callers, isProposed }: Ending): void {
    this.#open.delete(name)
    const record = this.context.table.database(name)
    for (const { askId, life, erases = false } of callers) {
      if (record?.deleted && record.decree.generation >= generation) this.#tombstones.spread(record, [askId])
      else if (isProposed)
        this.context.answer(askId, { ok: false, error: mayBeDeleted(name, 'another database took its name') })
      else this.ask(askId, { kind: 'delete', name, life, erases })
    }
  }

  #answerLate(name: string, open: Ending, own: EndState | undefined): void {
    const { context } = this
    const late = open.callers.filter(({ untilMs }) => context.isDue(untilMs))
    if (late.length === 0) return
    open.callers = open.callers.filter((caller) => !late.includes(caller))
    const why = `no majority of the ${context.members.length} nodes voted within ${context.config.creationTimeoutMs} ms`
    const error = open.isProposed || own?.accepted?.ends ? mayBeDeleted(name, why) : notDeleted(name, why)
    for (const { askId } of late) this.context.answer(askId, { ok: false, error })
  }

  /** Gives another proposer time. The wait differs from node to node. */
  #after(waitMs: number): number {
    return this.context.nowMs + waitMs * (1 + this.context.stagger)
  }
}

const nothingToDelete = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${name} to delete`, {
    hint: 'GET /v1/database/list shows the databases of this app',
  })

const notDeleted = (name: string, why: string): DbClusterError =>
  new DbClusterError('TIMEOUT', `${name} was not deleted: ${why}`, {
    hint: 'nothing has changed: start the missing nodes, then delete the database again',
  })
