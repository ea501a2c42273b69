import { isDeepStrictEqual } from 'node:util'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { type Chance, pick } from '../chance.js'
import { now } from '../history/moments.js'
import { chooseFault, heal, isWhole, sendWith } from './faults.js'
import { allowedStates, matchState } from './judge.js'
import { LiveViews } from './live-views.js'
import type { Machines } from './machines.js'
import { observe } from './observe.js'
import { Owners } from './owners.js'
import { isFilled, NO_SETTINGS, type State } from './state.js'
import { type Call, isOfOther, type Moment, type Source, type Subject } from './step.js'
import { STEPS } from './steps.js'

const NAMES_IN_USE = 3
/** The share of steps that a dangerous neighbour follows. */
const NEIGHBOUR_SHARE = 0.8
/** From this step on, a kind that has never succeeded comes as soon as a database allows it. */
const OVERDUE_AFTER = 35
/** The kinds of steps that need a reused name, and the step from which the model works towards one. */
const REUSE_KINDS = ['earlier', 'oldBranch']
const REUSE_AFTER = 20
/** How long a lost response waits for its job to end. The retry then meets a finished job, or a running one. */
const HOLD_MS = [0, 10_000, 10_000]

interface Tracked extends Subject {
  state: State | undefined
  life: number
  source?: Source | undefined
  isReused?: boolean
  resumed?: readonly number[]
  isSignUp?: boolean
  erased?: Subject['erased']
  wasConfigured?: boolean
  clusterId?: string | undefined
  readonly past: Moment[]
  /** A call with an unknown outcome may still give it one of these states. No further step uses it. */
  inDoubt?: readonly (State | undefined)[]
}

interface Choice {
  readonly kind: string
  readonly call: Call
  readonly subject: Tracked
  readonly target: Tracked
}

/** Plays random steps on a cluster, and compares the database of each with plain SQLite before and after it. */
export class FeaturesModel {
  /** Each step with its fault and its answer. */
  readonly log: string[] = []
  /** The kinds of steps that have not succeeded yet. */
  readonly unproven = new Set(Object.keys(STEPS))
  /** The test stops them. */
  readonly liveViews: LiveViews
  readonly owners: Owners
  readonly #cluster: TestCluster
  readonly #chance: Chance
  readonly #machines: Machines | undefined
  readonly #databases: Tracked[] = []
  /** The lives from which a life has got data, directly or not, by its number. */
  readonly #origins = new Map<number, readonly Source[]>()
  #last: Choice | undefined

  /** @param machines adds their faults */
  constructor(cluster: TestCluster, chance: Chance, machines?: Machines) {
    this.#machines = machines
    this.#cluster = cluster
    this.#chance = chance
    this.owners = new Owners(cluster)
    this.liveViews = new LiveViews(cluster.httpClient())
  }

  /** Plays one step. @throws Error if an answer or a database is wrong */
  async step(stamp: number): Promise<void> {
    const choice = this.#choose(stamp)
    this.#last = choice
    // The step could hide a late effect of an earlier one.
    await this.#check(choice.target)
    await this.#play(choice, stamp)
    if (this.#chance.happens(0.6)) await this.#heal()
  }

  /** Starts all nodes and wakes all databases, so that pending work shows. @throws Error if a database is wrong */
  async finish(): Promise<void> {
    await this.#heal()
    for (const { name, state } of this.#inUse())
      if (state) await eventually(`${name} wakes`, () => this.#cluster.ask(0, { op: 'wake', database: name }))
    for (const database of this.#databases) await this.#check(database)
  }

  #inUse(): readonly Tracked[] {
    return this.#databases.filter(({ inDoubt }) => inDoubt === undefined)
  }

  #choose(stamp: number): Choice {
    const [chance, last] = [this.#chance, this.#last]
    while (this.#inUse().length < NAMES_IN_USE)
      this.#databases.push({ name: `db${this.#databases.length}`, state: undefined, life: 0, past: [], backups: [] })
    const overdue = [...(stamp > OVERDUE_AFTER ? this.unproven : [])]
      .flatMap((kind) => this.#inUse().flatMap((subject) => this.#plan(kind, subject, stamp) ?? []))
      .filter(({ kind, call }) => kind !== last?.kind && !call.refusals?.some(Boolean))
    if (overdue.length > 0) return pick(chance, overdue)
    const lacksReuse = this.owners.unproven.size > 0 || REUSE_KINDS.some((kind) => this.unproven.has(kind))
    const towards = lacksReuse && stamp > REUSE_AFTER && chance.happens(0.7) && this.#towardsReuse(stamp)
    if (towards) return towards
    const neighbours = last && !last.target.inDoubt && STEPS[last.kind]?.next
    const lots = Object.entries(STEPS).flatMap(([kind, { weight }]) => Array<string>(weight).fill(kind))
    for (;;) {
      const choice =
        last && neighbours && chance.happens(NEIGHBOUR_SHARE)
          ? this.#plan(pick(chance, neighbours), last.target, stamp)
          : this.#plan(pick(chance, lots), pick(chance, this.#inUse()), stamp)
      if (choice !== undefined) return choice
    }
  }

  /** The next step towards a copy whose source's name has another owner. Chance alone would take hundreds of steps. */
  #towardsReuse(stamp: number): Choice | undefined {
    const all = this.#inUse()
    const copies = all.filter(({ state, source }) => state && source && !source.isTemplate)
    const original = all.find(({ name }) => copies.some(({ source }) => source?.name === name))
    if (original !== undefined) {
      if (original.state === undefined) return this.#plan('signUp', original, stamp)
      const copy = copies.find(({ source }) => source?.name === original.name && isOfOther(original, source.life))
      if (original.state.settings.protected || original.state.settings.read_only)
        return this.#plan('configure', original, stamp)
      if (copy === undefined || !(isFilled(original.state) || original.isSignUp))
        return this.#plan('delete', original, stamp)
      return this.#plan('oldBranch', copy, stamp) ?? this.#plan('earlier', original, stamp)
    }
    const filled = all.find(({ state }) => isFilled(state))
    if (filled === undefined) return undefined
    const others = all.filter((one) => one !== filled)
    if (others.every(({ state }) => state)) return this.#plan('delete', pick(this.#chance, others), stamp)
    return this.#plan('branch', filled, stamp)
  }

  /** Undefined if the database does not allow this kind of step now. */
  #plan(kind: string, subject: Tracked, stamp: number): Choice | undefined {
    const others = this.#inUse().filter((one) => one !== subject)
    const other = pick(this.#chance, others)
    const call = STEPS[kind]?.plan({ ...subject, other, chance: this.#chance, stamp })
    return call && { kind, call, subject, target: call.target === other.name ? other : subject }
  }

  async #play({ kind, call, subject, target }: Choice, stamp: number): Promise<void> {
    const cluster = this.#cluster
    const { name, state: before } = target
    const risk = riskOf(call, before)
    const way = chooseFault(cluster, this.#chance, risk)
    const fault = this.#machines?.disturb(cluster, way) ?? way
    const limitMs = pick(this.#chance, HOLD_MS)
    let installed: string | undefined
    const onFirstLoss = async (body: string): Promise<void> => {
      const willInstall = risk !== 'low' && isWhole(cluster) && !/"(error|receiving)"/.test(body)
      if (willInstall) installed = await this.#successorOf({ ...target }, limitMs)
    }
    this.#note(`${stamp}. ${kind} ${subject.name} (${fault.text}) ${call.text ?? ''}`)
    const failure = await sendWith(fault, call, { apiKey: cluster.key, database: subject.name, onFirstLoss })
    this.#note(`    ${failure === undefined ? 'ok' : `${failure.code}: ${failure.message}`}`)

    const allowed = allowedStates(
      { ...call, excuses: [...(call.excuses ?? []), ...(fault.excuses ?? [])] },
      before,
      failure,
    )
    const { lines, clusterId } = await observe(cluster, name)
    const state = await matchState(name, lines, allowed)
    if (installed !== undefined && installed !== clusterId) throw new Error(`one call has installed ${name} twice`)
    if (failure === undefined) this.unproven.delete(kind)
    else if (allowed.length > 1 && !call.after?.includes(state)) {
      // The call may also still read its source.
      subject.inDoubt = [subject.state]
      target.inDoubt = allowed
    }
    if (state === before || (state !== undefined && !call.installs)) checkIdentity(target, clusterId)
    const isNew = state !== undefined && clusterId !== target.clusterId
    if (isNew) await this.#noteNew(target, call, stamp)
    if (state !== undefined) target.erased = undefined
    else if (kind === 'erase') target.erased = failure === undefined ? 'yes' : (target.erased ?? 'perhaps')
    target.clusterId = clusterId
    target.state = state
    target.wasConfigured =
      state !== undefined && (target.wasConfigured || !isDeepStrictEqual(state.settings, NO_SETTINGS))
    if (state !== undefined) target.past.push({ at: await now(), state, life: target.life, clusterId })
    if (target.inDoubt) return
    await this.liveViews.match(name, state)
    await this.owners.match(target, isNew ? call : undefined)
    await this.owners.matchReferences(this.#inUse())
  }

  /** Another database has the name now. `target` still has the earlier state. */
  async #noteNew(target: Tracked, { source, signsUp = false, endsLife }: Call, stamp: number): Promise<void> {
    const isFirst = target.state === undefined
    const hasEnded = endsLife === 'must' || (endsLife === 'may' && (await this.owners.hasEnded(target)))
    // A new life has had only the settings that it begins with.
    if (hasEnded) target.wasConfigured = false
    const origins = source === undefined ? [] : [source, ...(this.#origins.get(source.life) ?? [])]
    const resumed = origins.filter(({ name }) => name === target.name).map(({ life }) => life)
    if (isFirst || hasEnded) Object.assign(target, { isReused: target.life > 0, life: stamp, resumed })
    this.#origins.set(target.life, [...new Set([...(this.#origins.get(target.life) ?? []), ...origins])])
    target.source = isFirst && source?.name !== target.name ? source : undefined
    target.isSignUp = signsUp
  }

  /** The id of the next database with this name, if one appears in time. */
  #successorOf({ name, clusterId }: Tracked, limitMs: number): Promise<string | undefined> {
    const look = async () => {
      const seen = await observe(this.#cluster, name)
      return seen.clusterId !== clusterId && seen.clusterId
    }
    return eventually(`${name} is installed`, look, { limitMs, everyMs: 200 }).catch(() => undefined)
  }

  async #heal(): Promise<void> {
    if (isWhole(this.#cluster)) return
    this.#note('the killed node starts')
    await heal(this.#cluster)
  }

  /** Nothing has changed since the last answer about this database. */
  async #check(database: Tracked): Promise<void> {
    const { lines, clusterId } = await observe(this.#cluster, database.name)
    await matchState(database.name, lines, database.inDoubt ?? [database.state])
    checkIdentity(database, clusterId)
  }

  #note(line: string): void {
    this.log.push(`${new Date().toISOString().slice(11)} ${line}`)
  }
}

/** Finds a replacement that has left the same rows. */
const checkIdentity = ({ name, state, clusterId, inDoubt }: Tracked, seen: string | undefined): void => {
  if (!inDoubt && isFilled(state) && seen !== clusterId) throw new Error(`${name} was replaced, and no answer said so`)
}

/** To fill an empty database takes the most stages, because the nodes must first prove that it stays empty. */
const riskOf = ({ installs, refusals }: Call, before: State | undefined) => {
  if (!installs || refusals?.some(Boolean)) return 'low'
  return before === undefined || isFilled(before) ? 'medium' : 'high'
}
