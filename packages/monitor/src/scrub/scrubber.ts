import { backoffMs } from '@dbcluster/base'
import { OLDEST_LEVEL } from '@dbcluster/protocol'
import { type ScrubComponents, type Stored, VERDICTS, type Verdict } from './components.js'
import { newPass, Pass, type PassState } from './pass.js'

const MINUTE_MS = 60_000
/** A routine pass works for one part of the time in so many: 4 %. */
const THROTTLE = 25
/** A pass works this long between two pauses, so that its timers cost little. */
const BATCH_MS = 20
/** A SIGKILL repeats the visits of at most this time. */
const SAVE_EVERY_MS = 10_000
/** A node that has just started has other work. */
const START_DELAY_MS = 10 * MINUTE_MS
/** The routine retries begin with the first pause. The last is also how often an idle node stores its clock. */
const ROUTINE_RETRY = { firstMs: MINUTE_MS, maxMs: 60 * MINUTE_MS } as const
/** An operator waits for a requested scrub, so it gives up after 31 s of pauses. */
const REQUEST_RETRY = { firstMs: 1_000, maxMs: 16_000, rounds: 5 } as const
/** The requested scrubs that a node keeps. The oldest one that has ended goes first. */
export const REQUESTS_MAX = 16

/** A scrub that an operator has requested. All its nodes get the same order. */
export interface ScrubOrder {
  readonly id: string
  readonly startedAtMs: number
  /** The full name. Absent: all databases. */
  readonly database?: string
  /** Peer ids of the nodes that should take part. */
  readonly nodes: readonly string[]
}

/** This node's part in a requested scrub. */
export interface OwnRequest<P = Pass> {
  readonly order: ScrubOrder
  readonly pass: P
  state: 'running' | 'ended' | 'cancelled'
}

/** All that survives a restart. Times are on the scrubber's own clock, except `wallMs`. */
export interface ScrubberState {
  readonly savedMs: number
  readonly wallMs: number
  readonly since: Since | undefined
  readonly routine: PassState | undefined
  readonly requests: readonly OwnRequest<PassState>[]
}

/** The beginning of the last pass that has verified all replicas. Without one, the time at which the first could have begun. */
interface Since {
  readonly atMs: number
  readonly isVerified: boolean
}

/** Visits the replicas of one node: slowly all the time, and at full speed on request. DESIGN.md has the rules. */
export class Scrubber {
  /** Since the start of the node. */
  readonly visits = Object.fromEntries(VERDICTS.map((verdict) => [verdict, 0])) as Record<Verdict, number>
  readonly intervalMs: number
  readonly #components: ScrubComponents
  readonly #file: Stored<ScrubberState>
  readonly #timers = new Set<NodeJS.Timeout>()
  #isRunning = false
  /** The own clock minus `performance.now()`. */
  #offsetMs = 0
  #savedMs = 0
  #saved: Promise<void> | undefined
  #since: Since | undefined
  #routine: Pass | undefined
  #requests: OwnRequest[] = []

  /** @param intervalMs the longest time between two visits of a replica; 0 for no routine scrub */
  constructor(intervalMs: number, components: ScrubComponents, file: Stored<ScrubberState>) {
    this.intervalMs = intervalMs
    this.#components = components
    this.#file = file
  }

  /** The last routine pass, which may still go on. */
  get routine(): Pass | undefined {
    return this.#routine
  }

  /** The oldest first. */
  get requests(): readonly Readonly<OwnRequest>[] {
    return this.#requests
  }

  /** For how long some replica may not have been verified. Undefined before the node serves. */
  get age(): { readonly ms: number; readonly isVerified: boolean } | undefined {
    return this.#since && { ms: this.#nowMs() - this.#since.atMs, isVerified: this.#since.isVerified }
  }

  /** Call it once, when the coordinator has read its store. */
  start(): void {
    const stored = this.#file.read()
    // Only the downtime comes from the wall clock. If that is wrong, a pass begins early, or late by at most the true downtime.
    const downMs = stored ? Math.max(0, this.#components.nowMs() - stored.wallMs) : 0
    this.#offsetMs = (stored?.savedMs ?? 0) + downMs - performance.now()
    this.#since = stored?.since
    this.#routine = stored?.routine && new Pass(stored.routine, this.#components)
    this.#requests = (stored?.requests ?? []).map((one) => ({ ...one, pass: new Pass(one.pass, this.#components) }))
    this.#isRunning = true
    for (const request of this.#requests) if (request.state === 'running') this.#detach(this.#runRequest(request))
    this.#detach(this.#runRoutine())
  }

  /** Does not wait for a visit in progress. The next start repeats it. */
  async stop(): Promise<void> {
    if (!this.#isRunning) return
    // A dormant node must leave its directory as it was.
    if (this.#since !== undefined || this.#requests.length > 0) this.#detach(this.#save())
    this.#isRunning = false
    for (const timer of this.#timers) clearTimeout(timer)
    await this.#saved
  }

  /** Begins this node's part of a scrub, unless it has that one already. Resolves when a restart would continue it. */
  async request(order: ScrubOrder): Promise<void> {
    if (!this.#isRunning || this.#requests.some((one) => one.order.id === order.id)) return
    if (this.#requests.length >= REQUESTS_MAX) {
      const oldest = this.#requests.findIndex(({ state }) => state !== 'running')
      if (oldest < 0) return
      this.#requests.splice(oldest, 1)
    }
    const pass = new Pass(newPass(this.#nowMs(), order.database), this.#components)
    const request: OwnRequest = { order, pass, state: 'running' }
    this.#requests.push(request)
    await this.#save()
    this.#detach(this.#runRequest(request))
  }

  /** Ends all requested scrubs after their present visit. */
  async cancel(): Promise<void> {
    for (const request of this.#requests) if (request.state === 'running') request.state = 'cancelled'
    await this.#save()
  }

  /** Drops the name of an erased database from the requests and the retries. */
  forget(name: string): void {
    const others = this.#requests.filter(({ order, state }) => order.database !== name || state === 'running')
    const passes = [this.#routine, ...others.map(({ pass }) => pass)].filter((pass) => pass?.pending.delete(name))
    if (others.length === this.#requests.length && passes.length === 0) return
    this.#requests = others
    this.#detach(this.#save())
  }

  async #runRoutine(): Promise<void> {
    const { coordinator } = this.#components
    // A short interval shortens the waits too.
    const within = (ms: number): number => Math.min(ms, this.intervalMs / 8 || ms)
    await this.#pause(within(START_DELAY_MS))
    while (coordinator.level < OLDEST_LEVEL || !coordinator.admitted) await this.#pause(within(MINUTE_MS))
    this.#since ??= { atMs: this.#nowMs(), isVerified: false }
    for (let retries = 0; ; retries += 1) {
      if (this.#dueInMs() <= 0) {
        this.#routine = new Pass(newPass(this.#nowMs()), this.#components)
        retries = 0
      }
      const pass = this.#routine
      if (this.intervalMs > 0 && pass?.isComplete === false) {
        await this.#round(pass, 'routine', () => pass === this.#routine)
        if (pass === this.#routine) this.#conclude(pass, retries === 0)
      }
      await this.#save()
      const waitMs = this.#routine?.isComplete === false ? backoffMs(retries, ROUTINE_RETRY) : ROUTINE_RETRY.maxMs
      await this.#pause(Math.min(within(waitMs), this.#dueInMs()))
    }
  }

  /** The next pass must end within the interval after the last one began. It may take twice as long, and may need retries. */
  #dueInMs(): number {
    const pass = this.#routine
    if (this.intervalMs === 0 || pass?.isWalked === false) return Number.POSITIVE_INFINITY
    if (pass === undefined) return 0
    const marginMs = Math.max(this.intervalMs / 4, 2 * THROTTLE * pass.state.workMs)
    return pass.state.beganMs + this.intervalMs - marginMs - this.#nowMs()
  }

  async #runRequest(request: OwnRequest): Promise<void> {
    const { pass } = request
    const goesOn = (): boolean => request.state === 'running'
    for (let retries = 0; goesOn(); retries += 1) {
      await this.#round(pass, 'now', goesOn)
      if (pass.isComplete || retries === REQUEST_RETRY.rounds) break
      await this.#pause(backoffMs(retries, REQUEST_RETRY))
    }
    if (!goesOn()) return
    request.state = 'ended'
    if (pass.state.only === undefined && pass.state.beganMs >= (this.#routine?.state.beganMs ?? 0)) {
      // It counts as the routine pass, which takes its retries over.
      this.#routine = new Pass(pass.stored(), this.#components)
      this.#conclude(pass, true)
    }
    await this.#save()
  }

  #conclude(pass: Pass, isFirst: boolean): void {
    const { logger } = this.#components
    const fields = { ...pass.state.counts, unverified: pass.pending.size }
    if (pass.isComplete) {
      this.#since = { atMs: pass.state.beganMs, isVerified: true }
      logger.info('The scrub has verified all replicas', fields)
    } else if (isFirst)
      logger.info('The scrub could not verify some replicas yet', { ...fields, database: [...pass.pending][0] })
  }

  async #round(pass: Pass, scrub: 'routine' | 'now', goesOn: () => boolean): Promise<void> {
    // Retries may wait for silent nodes. They say nothing of how long the next walk takes.
    const isWalk = !pass.isWalked
    let sinceMs = this.#nowMs()
    const rest = async (): Promise<boolean> => {
      if (this.#nowMs() - this.#savedMs >= SAVE_EVERY_MS) await this.#save()
      const tookMs = this.#nowMs() - sinceMs
      if (isWalk) pass.state.workMs += tookMs
      await this.#pause(scrub === 'routine' ? (THROTTLE - 1) * tookMs : 0)
      sinceMs = this.#nowMs()
      return goesOn()
    }
    const turn = (): boolean | Promise<boolean> =>
      this.#isRunning && this.#nowMs() - sinceMs < BATCH_MS ? goesOn() : rest()
    await pass.round({ visit: (name) => this.#visit(name, scrub), turn })
    await rest()
  }

  async #visit(name: string, scrub: 'routine' | 'now'): Promise<Verdict> {
    const { coordinator, logger } = this.#components
    const { verdict } = await coordinator.ask({ kind: 'verify', name, scrub }).catch((error: unknown) => {
      logger.debug('The scrub could not verify a replica', { database: name, error: String(error) })
      return { verdict: 'unknown' } as const
    })
    this.visits[verdict] += 1
    return verdict
  }

  async #save(): Promise<void> {
    if (!this.#isRunning) return
    this.#savedMs = this.#nowMs()
    this.#saved = this.#file.write({
      savedMs: this.#savedMs,
      wallMs: this.#components.nowMs(),
      since: this.#since,
      routine: this.#routine?.stored(),
      requests: this.#requests.map((one) => ({ ...one, pass: one.pass.stored() })),
    })
    await this.#saved
  }

  /** The scrubber's own clock never jumps, and goes on across restarts. */
  #nowMs(): number {
    return this.#offsetMs + performance.now()
  }

  /** After {@link stop} it never resolves, which ends the loops. */
  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#isRunning) return
      const timer = setTimeout(() => resolve(void this.#timers.delete(timer)), Math.max(0, Math.ceil(ms)))
      this.#timers.add(timer.unref())
    })
  }

  #detach(work: Promise<void>): void {
    work.catch((error: unknown) => this.#components.logger.error('The scrub has failed', { error: String(error) }))
  }
}
