import { effectiveReplicas, LABEL_PREFIX, settingsOf, settingValuesOf } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, LIMITS, lifeOf, type NodeMessageOf } from '@dbcluster/protocol'
import type { CallerRequest, CallerResult } from '../caller-requests.js'
import { type CoreContext, Part } from '../context.js'
import { lineageOf } from '../network/roster/next-roster.js'
import type { Creations } from './creation/creations.js'
import type { Endings } from './creation/endings.js'
import { refusalToReplace } from './creation/seeding.js'
import { notFound } from './operating.js'
import { refusalToStayAwake } from './place-shortage.js'

/** How long a change waits for connected members that hold no replica of the database. */
const OTHERS_MS = 2_000
/** How long a change waits for a majority, and for the connected nodes of the replicas. */
const LIMIT_MS = 15_000
/** Concurrent changes. Each one holds a caller's request open. */
const CHANGES_MAX = 2_000

type Request = CallerRequest<'changeSettings'>

/** A change that this node has written, and that others have yet to confirm. */
interface Exchange {
  readonly answer: (result: CallerResult<'changeSettings'>) => void
  readonly request: Request
  /** The record without the change. */
  readonly before: DatabaseRecord
  readonly beganAtMs: number
  /** The change was written a second time. */
  readonly isRepeat: boolean
  /** Whether it ends without waiting for the members beyond a majority. */
  readonly endsAtMajority?: true
  /** The cluster for which the change was written. Another cluster may take the name meanwhile. */
  readonly clusterId: string | undefined
  readonly confirmed: Set<string>
  againMs: number
}

interface SettingsComponents {
  readonly endings: Pick<Endings, 'mayEnd'>
  readonly creations: Pick<Creations, 'awaitsOutcome'>
}

/**
 * Changes the settings of databases. This node writes a change into the record, and exchanges the record with the connected members.
 * Their responses confirm that it is in force there. They also bring earlier changes that this node has missed. If one of those
 * contradicts the change, this node writes it once more, so the later call wins.
 */
export class Settings extends Part {
  readonly #exchanges = new Map<string, Exchange>()
  readonly #components: SettingsComponents

  constructor(context: CoreContext, components: SettingsComponents) {
    super(context)
    this.#components = components
  }

  change(askId: string, request: Request): void {
    this.#begin(request, (result) => this.context.answer(askId, result))
  }

  /** Gives the record once it has every change that was confirmed before this call. */
  read(name: string, answer: Exchange['answer']): void {
    this.#begin({ kind: 'changeSettings', name, change: {} }, answer)
  }

  /** Claims for embedded replicas need the same exchange. A sync waits for it, so a silent member must not delay it. */
  confirmSync(askId: string, { name, claim }: CallerRequest<'confirmSync'>): void {
    const { context } = this
    const answer: Exchange['answer'] = (result) => context.answer(askId, result)
    const request = { kind: 'changeSettings', name, change: {} } as const
    const before = this.#check(request)
    if (before instanceof DbClusterError) return answer({ ok: false, error: before })
    if (claim !== undefined) {
      const [source, lineage] = [{ peerId: context.self.peerId, log: claim.log }, lineageOf(context.roster?.epoch ?? 0)]
      context.share(context.table.claimSync(name, { source, lineage, seed: claim.seed, marks: claim.marks }))
    }
    this.#write({ answer, request, before, isRepeat: false, endsAtMajority: true })
  }

  onRequest(from: string, { exchangeId, record: theirs }: NodeMessageOf<'DATABASE_SETTINGS_REQUEST'>): void {
    this.context.merge([theirs])
    if (this.#mayComeTooLate(theirs.name)) return
    const record = this.context.table.database(theirs.name) ?? theirs
    const { roster } = this.context
    const epoch = roster && { epoch: roster.epoch }
    this.context.send(from, { type: 'DATABASE_SETTINGS_RESPONSE', exchangeId, record, ...epoch })
  }

  onResponse(from: string, { exchangeId, record, epoch = 0 }: NodeMessageOf<'DATABASE_SETTINGS_RESPONSE'>): void {
    this.context.merge([record])
    const { roster } = this.context
    // The sender has a newer roster, so our count of a majority may be wrong. Send our roster, and the sender responds with its own.
    if (roster !== undefined && epoch > roster.epoch) return this.context.send(from, { type: 'NODE_ROSTER', roster })
    this.#exchanges.get(exchangeId)?.confirmed.add(from)
  }

  tick(): void {
    for (const [exchangeId, exchange] of this.#exchanges) {
      const result = this.#advance(exchangeId, exchange)
      if (result === undefined) continue
      this.#exchanges.delete(exchangeId)
      if (result === 'repeat') this.#write({ ...exchange, isRepeat: true })
      else exchange.answer(result)
    }
  }

  /**
   * Whether this node has voted on a deletion or replacement that may not have seen the new settings. If so, the node confirms
   * the settings only after that vote has an outcome.
   */
  #mayComeTooLate(name: string): boolean {
    const { endings, creations } = this.#components
    const record = this.context.usable(name)
    if (record === undefined) return false
    return (
      endings.mayEnd(record) ||
      creations.awaitsOutcome(name, ({ decree }) => refusalToReplace(record, decree) !== undefined)
    )
  }

  #begin(request: Request, answer: Exchange['answer']): void {
    const before = this.#check(request)
    if (before instanceof DbClusterError) answer({ ok: false, error: before })
    else this.#write({ answer, request, before, isRepeat: false })
  }

  #write(exchange: Pick<Exchange, 'answer' | 'request' | 'before' | 'isRepeat' | 'endsAtMajority'>): void {
    const { request } = exchange
    const { table, nowMs, self } = this.context
    this.context.share(table.putSettings(request.name, request.change))
    const clusterId = table.database(request.name)?.decree.clusterId
    const progress = { clusterId, beganAtMs: nowMs, confirmed: new Set([self.peerId]), againMs: 0 }
    this.#exchanges.set(this.context.freshId(), { ...exchange, ...progress })
  }

  /** @returns undefined while the exchange goes on */
  #advance(exchangeId: string, exchange: Exchange): CallerResult<'changeSettings'> | 'repeat' | undefined {
    const { context } = this
    const { request, confirmed, beganAtMs } = exchange
    const record = context.usable(request.name)
    if (record === undefined || lifeOf(record) !== (request.life ?? lifeOf(record)))
      return { ok: false, error: notFound(request.name) }
    if (exchange.endsAtMajority && context.isMajorityWithUs(confirmed)) return { ok: true, record }
    const silent = context.liveMembers().filter((peerId) => !confirmed.has(peerId))
    const holders = effectiveReplicas(record).map(({ peerId }) => peerId)
    const isInForce = context.isMajorityWithUs(confirmed) && !silent.some((peerId) => holders.includes(peerId))
    const isFinal = exchange.isRepeat && record.decree.clusterId === exchange.clusterId
    if (
      isInForce &&
      !this.#mayComeTooLate(request.name) &&
      (silent.length === 0 || context.isDue(beganAtMs + OTHERS_MS))
    )
      return isFinal || hasChange(record, request) ? this.#finish(exchange, record) : 'repeat'
    if (context.isDue(beganAtMs + LIMIT_MS)) return { ok: false, error: unconfirmed(context, exchange) }
    if (context.isDue(exchange.againMs)) {
      exchange.againMs = context.nowMs + context.config.retryMs
      for (const peerId of silent) context.send(peerId, { type: 'DATABASE_SETTINGS_REQUEST', exchangeId, record })
    }
    return undefined
  }

  /**
   * Checks the limit of places again, and undoes the change if it exceeds the limit. Concurrent changes on other nodes may have
   * taken the last places. This node knows those changes now, because the other nodes sent them before their confirmations.
   */
  #finish({ request, before }: Exchange, record: DatabaseRecord): CallerResult<'changeSettings'> {
    const { context } = this
    const error = lackOfPlaces(context, before, request)
    if (error === undefined) return { ok: true, record }
    const values = settingValuesOf(before) ?? {}
    const undone = Object.fromEntries(Object.keys(request.change).map((key) => [key, values[key] ?? null]))
    context.share(context.table.putSettings(request.name, undone))
    return { ok: false, error }
  }

  /** @returns the record to change, or why the change is refused */
  #check(request: Request): DatabaseRecord | DbClusterError {
    const { context } = this
    if (!context.admitted) return context.notAdmitted('change settings')
    const record = context.usable(request.name)
    if (record === undefined) return notFound(request.name)
    if (!context.isMajorityWithUs(context.connected)) return noMajority(context)
    if (this.#exchanges.size >= CHANGES_MAX)
      return new DbClusterError('OVERLOADED', `${CHANGES_MAX} changes of settings are in progress already`, {
        hint: 'try again in a moment',
      })
    return (
      lackOfPlaces(context, record, request) ??
      tooManyLabels(record, request) ??
      wouldExpire(context, record, request) ??
      record
    )
  }
}

const hasChange = (record: DatabaseRecord, { change }: Request): boolean => {
  const values = settingValuesOf(record) ?? {}
  return Object.entries(change).every(([key, value]) => (values[key] ?? null) === value)
}

const lackOfPlaces = (context: CoreContext, record: DatabaseRecord, { change }: Request): DbClusterError | undefined =>
  change.hibernation_timeout === 0 ? refusalToStayAwake(context, record) : undefined

/** Enforces the limit of labels. Concurrent changes can leave a database above the limit; then the count must only not grow. */
const tooManyLabels = (record: DatabaseRecord, { change }: Request): DbClusterError | undefined => {
  const countOf = (values: Request['change']): number =>
    Object.entries(values).filter(([key, value]) => key.startsWith(LABEL_PREFIX) && value !== null).length
  const before = settingValuesOf(record) ?? {}
  const count = countOf({ ...before, ...change })
  if (count <= Math.max(LIMITS.labels, countOf(before))) return undefined
  return new DbClusterError(
    'INVALID_VALUE',
    `the database would have ${count} labels, and the limit is ${LIMITS.labels}`,
    {
      hint: 'remove others with null, in the same request or before it',
    },
  )
}

/** Refuses to unprotect a database that has expired. It would be deleted at once, and its admin may have forgotten the expiry. */
const wouldExpire = (
  { wallMs }: CoreContext,
  record: DatabaseRecord,
  { change }: Request,
): DbClusterError | undefined => {
  const { expiresAtMs = Number.POSITIVE_INFINITY, protected: isProtected } = settingsOf(record)
  if (!isProtected || change.protected !== null || 'expires_at' in change || expiresAtMs > wallMs) return undefined
  const message = `${record.name} expired at ${new Date(expiresAtMs).toISOString()}, and would be deleted without its protection`
  return new DbClusterError('CONFLICT', message, {
    hint: 'nothing has changed: unset expires_at, or set a new one, in the same request',
  })
}

const noMajority = (context: CoreContext): DbClusterError =>
  new DbClusterError(
    'INSUFFICIENT_NODES',
    `a change of settings needs a majority of the nodes, and ${context.liveMembers().length} of ${context.members.length} are up`,
    { hint: 'nothing has changed: start the missing nodes, and try again' },
  )

const unconfirmed = (context: CoreContext, { request, confirmed }: Exchange): DbClusterError => {
  const nodes = context.members.flatMap(({ peerId }) => (confirmed.has(peerId) ? [] : context.labelOf(peerId)))
  const message = `${nodes.join(', ') || 'this node'} did not confirm the settings of ${request.name} within ${LIMIT_MS} ms`
  return new DbClusterError('OUTCOME_UNKNOWN', message, {
    hint: 'the change is in force on the other nodes, and reaches these when they respond. Repeat it to be certain',
  })
}
