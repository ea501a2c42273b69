import type { RqliteParameter } from '@dbcluster/rqlite'
import type { CommitSlots } from './commit-slots.js'
import type { Member, Waiting } from './write.js'

/** A group is full at one of these sizes. Characters are those of SQL and arguments. */
const GROUP_MAX = { statements: 128, chars: 1024 * 1024 } as const
/** Below both sizes, the Raft entry of a group costs more than its statements. */
const SMALL_GROUP = { statements: 16, chars: 64 * 1024 } as const

/** The maximum time that a commit waits for more writes. The wait lets the callers of the previous commit add their next writes. */
const RETURN_LIMIT_MS = 10
/** Caps a backoff: each consecutive useless wait for more writes doubles the number of commits that skip the wait, up to 2^6. */
const USELESS_WAITS_MAX = 6
/** A database counts as having several writers for this long after two of its writes have overlapped. */
const OVERLAP_MS = 1_000

type Group = readonly Waiting<Member>[]

/** Collaborators of {@link Groups}. */
export interface GroupsComponents {
  readonly slots: Pick<CommitSlots, 'run'>
  /** Never rejects. */
  send(group: Group): Promise<void>
  onIdle(): void
}

/** Decides when the small writes of a database leave. Those that arrive during a commit form the next group. */
export class Groups {
  readonly #components: GroupsComponents
  #members: Waiting<Member>[] = []
  #isSending = false
  /** When a write last arrived while another one was in progress. */
  #overlappedAtMs = Number.NEGATIVE_INFINITY
  /** Set while the next commit waits for more writes. `length` is the number of members to wait for, and `end()` stops waiting. */
  #awaited: { readonly length: number; readonly end: () => void } | undefined
  /** How many times in a row waiting for more writes was useless, meaning that fewer than half of the expected writes arrived. */
  #uselessWaits = 0
  /** The number of upcoming groups to send immediately, without waiting for more writes. */
  #waitsToSkip = 0

  constructor(components: GroupsComponents) {
    this.#components = components
  }

  get isIdle(): boolean {
    return !this.#isSending
  }

  /** The members that have not been sent. */
  get length(): number {
    return this.#members.length
  }

  add(member: Waiting<Member>): void {
    this.#members.push(member)
    if (this.#awaited?.length === this.#members.length) this.#awaited.end()
    if (this.#isSending) this.#overlappedAtMs = performance.now()
    else void this.#sendAll()
  }

  /** Ends a wait for further members, because none can come. */
  hurry(): void {
    this.#awaited?.end()
  }

  async #sendAll(): Promise<void> {
    const { slots, onIdle } = this.#components
    this.#isSending = true
    // Wait for one turn of the event loop, so that all writes that arrive in this turn join the first group.
    await new Promise(setImmediate)
    while (this.#members.length > 0) {
      const { size, tookMs } = await (this.#gainsByWaiting() ? slots.run(() => this.#sendNext()) : this.#sendNext())
      if (this.#members.length > 0 && size > 0) await this.#awaitReturn(size, tookMs)
    }
    this.#isSending = false
    this.#uselessWaits = 0
    this.#waitsToSkip = 0
    onIdle()
  }

  /** The group of a single writer cannot grow, and a large group saves little by growing. Neither waits for other databases. */
  #gainsByWaiting(): boolean {
    if (performance.now() - this.#overlappedAtMs >= OVERLAP_MS || this.#members.length >= SMALL_GROUP.statements)
      return false
    return this.#members.reduce((chars, { write }) => chars + charsOf(write), 0) < SMALL_GROUP.chars
  }

  async #sendNext(): Promise<{ readonly size: number; readonly tookMs: number }> {
    const [{ group, rest }, sentAtMs] = [nextGroup(this.#members), performance.now()]
    this.#members = rest
    if (group.length > 0) await this.#components.send(group)
    return { size: group.length, tookMs: performance.now() - sentAtMs }
  }

  /**
   * Delays the next commit briefly, so that callers who just got a response can add their next writes.
   * Otherwise they would always just miss that commit, and busy callers would split into two groups that take turns.
   * @param answered the number of writes in the previous commit
   * @param tookMs the duration of the previous commit. This caps the delay, because waiting longer would cost more than an extra commit
   */
  async #awaitReturn(answered: number, tookMs: number): Promise<void> {
    if (this.#waitsToSkip > 0) {
      this.#waitsToSkip -= 1
      return
    }
    const before = this.#members.length
    let timer: NodeJS.Timeout | undefined
    await new Promise<void>((end) => {
      timer = setTimeout(end, Math.min(tookMs, RETURN_LIMIT_MS))
      this.#awaited = { length: before + answered, end }
    })
    clearTimeout(timer)
    this.#awaited = undefined
    const returned = this.#members.length - before
    // The wait was useless if fewer than half of the callers came back. Then skip it for the next few commits.
    this.#uselessWaits = 2 * returned < answered ? Math.min(this.#uselessWaits + 1, USELESS_WAITS_MAX) : 0
    if (this.#uselessWaits > 0) this.#waitsToSkip = 2 ** this.#uselessWaits
  }
}

/** Divides members into the next group and the rest. It drops those whose time is over. If some must stay, callers take turns (I10). */
export const nextGroup = (members: Group): { readonly group: Group; readonly rest: Waiting<Member>[] } => {
  const wanted = members.filter(({ write }) => write.deadline.error === undefined)
  if (countThatFits(wanted) === wanted.length) return { group: wanted, rest: [] }
  const counts = new Map<string, number>()
  const ranked = wanted.map((member) => {
    const rank = counts.get(member.write.caller) ?? 0
    counts.set(member.write.caller, rank + member.write.planned.length)
    return { member, rank }
  })
  const inTurns = ranked.sort((one, other) => one.rank - other.rank).map(({ member }) => member)
  const group = new Set(inTurns.slice(0, countThatFits(inTurns)))
  return { group: [...group], rest: wanted.filter((member) => !group.has(member)) }
}

const countThatFits = (members: Group): number => {
  let [count, statements, chars] = [0, 0, 0]
  for (const { write } of members) {
    if (statements >= GROUP_MAX.statements || chars >= GROUP_MAX.chars) break
    statements += write.planned.length
    chars += charsOf(write)
    count += 1
  }
  return count
}

const charsOfParam = (param: RqliteParameter): number => {
  if (param instanceof Uint8Array) return 2 * param.length
  return typeof param === 'string' ? param.length : 20
}

const charsOf = ({ planned }: Member): number => {
  let chars = 0
  for (const { bound, before } of planned) {
    chars += bound.sql.length
    if (before !== undefined) for (const sql of before) chars += sql.length
    for (const param of bound.params ?? []) chars += charsOfParam(param)
  }
  return chars
}
