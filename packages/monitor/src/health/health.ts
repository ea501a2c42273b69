import {
  type DatabaseRecord,
  isSharedLog,
  type ListRequest,
  type MetadataRecord,
  type OverviewResult,
  type Principal,
  type ReplicaMap,
} from '@dbcluster/protocol'
import type { Answers } from '../answers.js'
import { Census } from '../census.js'
import { narrowed, Selection } from '../selection.js'
import { type View, viewOf } from '../view.js'
import { Alerts, isCaller } from './alerts.js'
import { Changes } from './changes.js'
import type { HealthComponents } from './components.js'
import { EventLog, type Happening } from './event-log.js'
import { overviewOf, warningsOf } from './overview.js'
import { forApp, ProblemFinder } from './problems.js'
import { hasActiveReplica, replicaMapOf } from './replica-map.js'
import { restoreTestOf } from './restore-tests.js'
import { membersUp } from './situation.js'
import { Survey } from './survey.js'
import { Webhook } from './webhook.js'

/** Pause between two rounds on a node that has a webhook. */
const ROUND_MS = 2_500
/** Without a webhook, rounds only note when problems begin. */
const QUIET_ROUND_MS = 10_000
/** In a large network the pause grows, so that a node sends at most five requests a second. */
const ROUND_MS_PER_MEMBER = 200

/** Answers `overview` and `replicaMap`, records events, and calls the webhook. */
export class Health {
  readonly answers: Answers<'overview' | 'replicaMap'> = {
    overview: ({ app }, { principal }) => this.#overview(principal, app),
    replicaMap: (request, { principal }) => this.#replicaMap(viewOf(principal, request.app), request),
  }
  /** All databases, from {@link start} on. */
  readonly census = new Census()
  readonly #components: HealthComponents
  readonly #survey: Survey
  readonly #webhook: Webhook | undefined
  readonly #alerts = new Alerts()
  readonly #finder = new ProblemFinder()
  readonly #events = new EventLog()
  readonly #ending = new AbortController()
  #unsubscribe: readonly (() => void)[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(components: HealthComponents) {
    this.#components = components
    this.#webhook = components.post && new Webhook(components.post, components)
    this.#survey = new Survey(components, {
      alerts: this.#alerts,
      caller: () => ({
        isCandidate: this.#webhook?.isCandidate === true && !this.#ending.signal.aborted,
        isCalling: this.#webhook?.isCalling === true,
      }),
    })
  }

  /** Call it once, when the coordinator has read its store. */
  start(): void {
    const { coordinator, network, nowMs } = this.#components
    const changes = new Changes(network.peerId)
    const onRecord = (record: MetadataRecord): readonly Happening[] => {
      if (record.kind === 'database' && isSharedLog(record.name)) return []
      if (record.kind === 'database') this.census.observe(record)
      return changes.onRecord(record)
    }
    // What exists at the start is no event.
    for (const record of [...coordinator.nodes(), ...coordinator.databases('')]) onRecord(record)
    changes.onRoster(this.#survey.members)
    const note = (happenings: readonly Happening[]): void => {
      for (const happening of happenings) this.#events.add(happening, nowMs())
    }
    const noteReached = (): void => note(changes.onReached(this.#survey.reached()))
    noteReached()
    this.#unsubscribe = [
      coordinator.onChanged((change) => {
        if (change.type === 'recordChanged') return note(onRecord(change.record))
        note(changes.onRoster(change.roster.members.map(({ peerId }) => peerId)))
        noteReached()
      }),
      network.onHealthChanged(noteReached),
      network.onPeerDisconnected(noteReached),
    ]
    this.#scheduleRound()
  }

  /** Cancels a call of the webhook that is in progress. Another node repeats it. */
  stop(): void {
    this.#ending.abort()
    clearTimeout(this.#timer)
    for (const unsubscribe of this.#unsubscribe) unsubscribe()
  }

  /** Counts requests that clients sent to this node. @param code `ok`, or the code of the error */
  countRequest(code: string, count = 1): void {
    this.#survey.requests.add(code, count, this.#components.nowMs())
  }

  /** How many replicas of a database were stuck in a write in the last round. */
  stuckReplicas(name: string): number {
    return this.#survey.stuck.get(name)?.length ?? 0
  }

  /** The databases whose health passes a test, and those with a stuck write; undefined if they are many. */
  candidates(passes: (sample: DatabaseRecord) => boolean): readonly string[] | undefined {
    return this.census.fewWith(passes)?.concat([...this.#survey.stuck.keys()])
  }

  /** Evaluates all conditions, and calls the webhook if that is due and this node's job. {@link start} repeats it. */
  async round(): Promise<void> {
    const { nowMs } = this.#components
    const { signal } = this.#ending
    const reports = await this.#survey.gather()
    const ofRecords = { behind: this.census.stamps.behind(), damaged: this.census.damaged() }
    const situation = { ...ofRecords, ...this.#survey.situation(reports, this.census.groups()) }
    const found = this.#finder.findAll(situation, nowMs())
    if (this.#webhook === undefined) return
    const due = this.#alerts.due(situation, found, nowMs())
    if (due === undefined || signal.aborted || !this.#webhook.isReady || !isCaller(situation.self, reports)) return
    if (!(await this.#webhook.call(due, situation.names.label(situation.self), signal))) return
    this.#alerts.delivered(due, nowMs())
    // The others learn of the call at once, in case this node is the next to fail.
    await this.#survey.gather()
  }

  #scheduleRound(): void {
    if (this.#ending.signal.aborted) return
    const leastMs = this.#webhook === undefined ? QUIET_ROUND_MS : ROUND_MS
    const pauseMs = Math.max(leastMs, ROUND_MS_PER_MEMBER * this.#survey.members.length)
    this.#timer = setTimeout(() => {
      void this.round()
        .catch((error: unknown) => {
          if (!this.#ending.signal.aborted)
            this.#components.logger.warn('The check for problems failed', { error: String(error) })
        })
        .finally(() => this.#scheduleRound())
    }, pauseMs).unref()
  }

  async #overview(principal: Principal, app: string | undefined): Promise<OverviewResult> {
    const view = viewOf(principal, app)
    const reports = await this.#survey.recent()
    const behind = this.census.stamps.behind().filter(view.sees)
    const damaged = this.census.damaged().filter(({ database }) => view.sees(database))
    const situation = { behind, damaged, ...this.#survey.situation(reports, this.census.groupsIn(view)) }
    const found = this.#finder.find(situation, this.#components.nowMs())
    const overview = overviewOf(situation, principal.operator === true ? found : forApp(found))
    const forOperator = principal.operator === true && {
      ...warningsOf(situation),
      ...restoreTestOf(situation, this.#components.nowMs()),
    }
    return { ...overview, ...forOperator, events: this.#events.recent(view, situation.names) }
  }

  async #replicaMap(view: View, request: ListRequest): Promise<ReplicaMap> {
    const up = membersUp(await this.#survey.recent())
    const { coordinator } = this.#components
    const selection = new Selection(view, request, up)
    const names = selection.dependsOnOthers ? undefined : this.census.fewWith((sample) => selection.hasStatus(sample))
    const { items, paged } = await selection.read(narrowed(coordinator, names))
    const leading = await this.#survey.leaders(items.filter(hasActiveReplica).map(({ name }) => name))
    return { ...replicaMapOf(items, { members: this.#survey.members, up, leading }), ...paged }
  }
}
