/** A clock that differs more from the time of the network is wrong. */
export const CLOCK_TOLERANCE_MS = 1_000

/** Each request reads the time, so the clocks are compared only this often, and when the clock of this machine has moved so far. */
const COMPARE_EVERY_MS = 100
/** The periods with a wrong clock that are kept of each member. The oldest one goes first. */
const PERIODS_MAX = 16

/** The two times that a node works with, in milliseconds since 1970. */
export interface NetworkTime {
  /** The time to date things with: that of this machine, unless the other members show that it is wrong. */
  nowMs(): number
  /** The time to destroy things by: the clocks of a majority of the roster have reached it. 0 while fewer clocks are known. */
  reachedMs(): number
}

/** What a node tells another node about the time. */
export interface ClockReading {
  /** By the clock of its machine. */
  readonly machineMs: number
  /** The time of the network. Absent: the node has not learned that since its start. */
  readonly agreedMs?: number | undefined
}

/** What a {@link NetworkClock} works with. */
export interface NetworkClockInit {
  /** The peer id of this node. */
  readonly self: string
  /** The peer ids of the roster; none before this node knows it. */
  members(): readonly string[]
  /** How long the reading of a peer counts. */
  readonly freshMs: number
  /** The wall clock of this machine. */
  machineMs(): number
  /** A clock that never jumps. */
  steadyMs(): number
  /** Called when the wall clock has jumped. After a suspend all readings are stale, so the caller should get new ones. */
  onJump?(): void
  /** Waits for a short time at most until the test passes. @default does not wait */
  awaitReadings?(isKnown: () => boolean): Promise<void>
}

/** A clock minus the steady clock. It lies in a range, because a reading takes time to arrive. */
interface Offset {
  readonly least: number
  readonly most: number
}

interface PeerClock extends Offset {
  readonly agreed: number | undefined
  readonly heardMs: number
}

/** A span of the network's time in which a clock was ahead by `skewMs`. */
interface Period {
  readonly skewMs: number
  readonly fromMs: number
  toMs: number
  /** Whether the clock has been seen right since. */
  isOver: boolean
}

interface Comparison {
  readonly atMs: number
  readonly own: number
  /** The offset that a majority has reached. */
  readonly reached: number | undefined
  /** How far each known clock is ahead, or 0 if it is right. */
  readonly skews: readonly number[]
  readonly ownSkewMs: number
  readonly doubtMs: number
}

/**
 * The time of a network, from the clocks of its members (I18). Any majority has a right clock, so the true time is neither before the
 * time that a majority has reached, nor after the time that a majority has not passed. DESIGN.md has the rules.
 */
export class NetworkClock implements NetworkTime {
  readonly #init: NetworkClockInit
  readonly #startedMs: number
  readonly #peers = new Map<string, PeerClock>()
  readonly #periods = new Map<string, Period[]>()
  /** The offset of the network's time, as it was last known. */
  #agreed: number | undefined
  #last: Comparison | undefined
  #isStale = false
  #settling: Promise<void> | undefined

  constructor(init: NetworkClockInit) {
    this.#init = init
    this.#startedMs = init.steadyMs()
  }

  readonly nowMs = (): number => {
    const machineMs = this.#init.machineMs()
    return machineMs - this.#current(machineMs).ownSkewMs
  }

  readonly reachedMs = (): number => {
    const machineMs = this.#init.machineMs()
    const { reached, own, ownSkewMs } = this.#current(machineMs)
    return reached === undefined ? 0 : Math.floor(machineMs + Math.min(reached - own, -ownSkewMs))
  }

  /** How far {@link nowMs} may be ahead, because the clocks differ and no node has learned the time since its start. Otherwise 0. */
  readonly doubtMs = (): number => this.#current().doubtMs

  /** Whether this node has learned the time of the network since its start. Until then, {@link nowMs} is a guess. */
  get isKnown(): boolean {
    this.#current()
    return this.#agreed !== undefined
  }

  /** Resolves when the time is known, or the first wait for it has ended. Await it before dating what is stored. */
  async settled(): Promise<void> {
    this.#settling ??= this.#init.awaitReadings?.(() => this.isKnown)
    await this.#settling
  }

  /**
   * How far the clock of this machine is ahead of the network's time; 0 within the tolerance. If no majority confirms this clock, it is
   * the difference to another member's.
   */
  get skewMs(): number {
    const { ownSkewMs, skews } = this.#current()
    const wrong = skews.filter((skewMs) => skewMs !== 0)
    const isConfirmed = skews.length - wrong.length > this.#init.members().length / 2
    return ownSkewMs || (isConfirmed || wrong[0] === undefined ? 0 : -wrong[0])
  }

  /** The reading for a peer. */
  reading(): ClockReading {
    return { machineMs: this.#init.machineMs(), ...(this.isKnown && { agreedMs: this.nowMs() }) }
  }

  /** Takes the reading of a peer. @param tookMs the time from the request to this response */
  onReading(peerId: string, { machineMs, agreedMs }: ClockReading, tookMs: number): void {
    const heardMs = this.#init.steadyMs()
    const least = machineMs - heardMs
    const agreed = agreedMs === undefined ? undefined : agreedMs - heardMs
    this.#peers.set(peerId, { least, most: least + tookMs, agreed, heardMs })
    this.#isStale = true
    this.#current()
  }

  /**
   * The times of the network at which a member's machine may have shown this time, the earliest first. None is in the future.
   * @param isOwn whether it was this machine, since the start of this node
   */
  timesOf(machineMs: number, isOwn: boolean): readonly number[] {
    const { self, freshMs, steadyMs } = this.#init
    const nowMs = this.nowMs()
    const isPast = (atMs: number): boolean => atMs <= nowMs + CLOCK_TOLERANCE_MS
    const { doubtMs, ownSkewMs, skews } = this.#current()
    if (doubtMs > 0) {
      const guesses = (isOwn ? [ownSkewMs] : skews).map((skewMs) => machineMs - skewMs).filter(isPast)
      return guesses.flatMap((atMs) => [atMs - doubtMs, atMs]).sort((a, b) => a - b)
    }
    const periods = isOwn ? (this.#periods.get(self) ?? []) : [...this.#periods.values()].flat()
    const corrected = periods.flatMap(({ skewMs, fromMs, toMs }) => {
      const atMs = machineMs - skewMs
      return atMs >= fromMs - freshMs && atMs <= toMs + freshMs ? atMs : []
    })
    const startedMs = nowMs - (steadyMs() - this.#startedMs)
    const wasWrong =
      machineMs < startedMs || periods.some(({ fromMs, toMs }) => machineMs > fromMs && machineMs <= toMs)
    const times = isOwn && wasWrong && corrected.length > 0 ? corrected : [machineMs, ...corrected]
    return times.filter(isPast).sort((a, b) => a - b)
  }

  #current(machineMs = this.#init.machineMs()): Comparison {
    const atMs = this.#init.steadyMs()
    const own = machineMs - atMs
    const last = this.#last
    const movedMs = Math.abs(own - (last?.own ?? own))
    if (last && !this.#isStale && atMs - last.atMs < COMPARE_EVERY_MS && movedMs < COMPARE_EVERY_MS) return last
    this.#isStale = false
    const next = this.#compare(atMs, own)
    this.#last = next
    if (movedMs > CLOCK_TOLERANCE_MS) this.#init.onJump?.()
    return next
  }

  #compare(atMs: number, own: number): Comparison {
    const { self, members, freshMs } = this.#init
    const roster = members()
    for (const [peerId, { heardMs }] of this.#peers) if (atMs - heardMs > freshMs) this.#peers.delete(peerId)
    for (const peerId of this.#periods.keys()) if (!roster.includes(peerId)) this.#periods.delete(peerId)
    const clocks = new Map<string, Offset>()
    for (const peerId of roster) {
      const clock = peerId === self ? { least: own, most: own } : this.#peers.get(peerId)
      if (clock !== undefined) clocks.set(peerId, clock)
    }
    const bounds = boundsOf([...clocks.values()], Math.floor(roster.length / 2) + 1)
    const time = this.#choose(own, bounds)
    const skews = new Map([...clocks].map(([peerId, clock]) => [peerId, skewOf(clock, time)]))
    const reached = bounds?.least
    const doubtMs = this.#agreed === undefined ? Math.round(time - (reached ?? time)) : 0
    // Periods that were measured against a guess hold only while that guess does.
    const last = this.#last
    if (last && last.doubtMs > 0 && Math.abs(last.own - last.ownSkewMs - time) > CLOCK_TOLERANCE_MS)
      this.#periods.clear()
    if (this.#agreed !== undefined || doubtMs > 0)
      for (const [peerId, skewMs] of skews) this.#remember(peerId, skewMs, atMs + time)
    return { atMs, own, reached, skews: [...skews.values()], ownSkewMs: Math.round(own - time), doubtMs }
  }

  /** The offset of the network's time. Where the clocks leave a choice, the time goes on as it was last known. */
  #choose(own: number, bounds: Bounds | undefined): number {
    const within = (offset: number): number =>
      Math.min(Math.max(offset, bounds?.least ?? offset), bounds?.most ?? offset)
    const ofPeers = [...this.#peers.values()].flatMap(({ agreed }) => agreed ?? [])
    const last = this.#agreed ?? (ofPeers.length > 0 ? Math.max(...ofPeers) : undefined)
    const isConfirmed = bounds?.agree && (last === undefined || Math.abs(own - within(own)) <= CLOCK_TOLERANCE_MS)
    const known = isConfirmed ? own : last
    // What is dated too late stays too long, but what is dated too early is deleted early.
    const best = within(known ?? bounds?.latest ?? own)
    const time = Math.abs(own - best) <= CLOCK_TOLERANCE_MS ? own : best
    if (known !== undefined) this.#agreed = time
    return time
  }

  #remember(peerId: string, skewMs: number, nowMs: number): void {
    // A clock that is slow at its first reading may have been so for long. For a fast one, that would put all earlier entries in doubt.
    const fromMs = this.#periods.has(peerId) || skewMs > 0 ? nowMs : 0
    const periods = this.#periods.get(peerId) ?? []
    const last = periods.at(-1)
    if (last?.isOver === false && Math.abs(last.skewMs - skewMs) < CLOCK_TOLERANCE_MS) last.toMs = nowMs
    else {
      if (last !== undefined) last.isOver = true
      const next = { skewMs, fromMs, toMs: nowMs, isOver: false }
      this.#periods.set(peerId, skewMs === 0 ? periods : [...periods, next].slice(-PERIODS_MAX))
    }
  }
}

/** A majority has reached `least`, and a majority has not passed `most`. */
interface Bounds extends Offset {
  /** `most`, without the time that readings took. */
  readonly latest: number
  /** Whether the bounds leave no choice beyond the tolerance. */
  readonly agree: boolean
}

/** @returns undefined if fewer than a majority of the clocks are known */
const boundsOf = (clocks: readonly Offset[], majority: number): Bounds | undefined => {
  if (clocks.length < majority) return undefined
  const sorted = (end: keyof Offset): number[] => clocks.map((clock) => clock[end]).sort((a, b) => a - b)
  const [leasts, mosts] = [sorted('least'), sorted('most')]
  const [low, high] = [clocks.length - majority, majority - 1]
  const latest = leasts[high] as number
  const agree = latest - (mosts[low] as number) <= CLOCK_TOLERANCE_MS
  return { least: leasts[low] as number, most: mosts[high] as number, latest, agree }
}

const skewOf = ({ least, most }: Offset, time: number): number =>
  least - time > CLOCK_TOLERANCE_MS || time - most > CLOCK_TOLERANCE_MS ? Math.round((least + most) / 2 - time) : 0
