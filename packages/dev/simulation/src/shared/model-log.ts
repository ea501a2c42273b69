import type { Entry, SharedLogEvent } from '@dbcluster/shared-log'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'
import type { Duty } from './shared-sabotage.js'

type Result = Extract<SharedLogEvent, { type: 'entrySent' }>['result']

/** A log sleeps after this time without a request, whatever its nodes still want. */
const IDLE_MS = 3_000
/** An entry counts with this many bytes beside its deltas. */
const ENTRY_HEAD_BYTES = 20

/** One node's replica of a log. */
interface Member {
  readonly node: SimNode
  readonly incarnation: string
  /** The entries in its Raft log, and those in its SQLite file. */
  stored: number
  visible: number
  lagsUntilMs: number
  /** The leader, as far as its rqlited knows. */
  leader: string | undefined
}

/** What a log needs of the simulation. */
export interface ModelLogInit {
  readonly id: string
  readonly nodes: readonly { readonly node: SimNode; readonly incarnation: string }[]
  readonly world: World
  /** The share of requests that are late, repeated or without a response. It also makes leaders change and replicas lag. */
  readonly unrest: () => number
  readonly skips: Duty | undefined
  /** Gives the running process of a member its view of the log. */
  readonly show: (node: SimNode, log: ModelLog) => void
  readonly onCommitted: (log: ModelLog, entry: Entry) => void
}

/**
 * A shared log as one list, without Raft's terms. It commits while a leader reaches a majority. Each replica shows a prefix of the list,
 * which may lag, and goes back at a restart.
 */
export class ModelLog {
  readonly id: string
  readonly members: readonly Member[]
  readonly entries: Entry[] = []
  isLost = false
  isAwake = false
  /** If set, this node takes the lead as soon as it can. */
  favourite: SimNode | undefined
  /** If set, requests get no response, and arrive only when a scenario calls them. */
  stranded: (() => void)[] | undefined
  readonly #init: ModelLogInit
  #leader: Member | undefined
  #usedMs = 0

  constructor(init: ModelLogInit) {
    this.#init = init
    this.id = init.id
    this.members = init.nodes.map((one) => ({ ...one, stored: 0, visible: 0, lagsUntilMs: 0, leader: undefined }))
  }

  get trimmed(): number {
    return this.entries.at(-1)?.trimmed ?? 0
  }

  /** A node that has lost its disk is no member. */
  memberOf(node: SimNode): Member | undefined {
    return this.members.find((member) => member.node === node && member.incarnation === node.incarnation)
  }

  /** The entries in a replica that has applied the log up to `end`. */
  keptAt(end: number): readonly Entry[] {
    return this.entries.slice(this.entries[end - 1]?.trimmed ?? 0, end)
  }

  bytesAt(end: number): number {
    return this.keptAt(end).reduce((sum, entry) => sum + bytesOf(entry), 0)
  }

  /** At least one entry from the SQLite file of a node, if it has any after this number. */
  read(node: SimNode, after: number, maxBytes: number): readonly Entry[] {
    let leftBytes = maxBytes
    const later = this.keptAt(this.memberOf(node)?.visible ?? 0).filter(({ number }) => number > after)
    return later.filter((entry, at) => {
      leftBytes -= bytesOf(entry)
      return at === 0 || leftBytes >= 0
    })
  }

  /** The node's rqlited has died with it, and will restart from its snapshot. */
  onCrashed(node: SimNode): void {
    const member = this.memberOf(node)
    if (member === undefined) return
    member.visible = Math.max(0, member.visible - this.#init.world.random.integer(0, 5))
    member.leader = undefined
    if (this.#leader === member) this.#leader = undefined
  }

  wake(): void {
    this.#usedMs = this.#init.world.nowMs
    if (this.isAwake || this.isLost) return
    this.isAwake = true
    this.#init.world.schedule.after(this.#init.world.random.between(30, 200), () => this.#beat())
  }

  /** One request with an entry. It may arrive seconds after its sender has given up, or twice. */
  send(node: SimNode, entry: Entry, done: (result: Result) => void): void {
    const { schedule, random } = this.#init.world
    const unrest = this.#init.unrest()
    this.wake()
    if (this.#leaderFor(node) === undefined) return void schedule.after(random.between(1, 50), () => done('unsent'))
    if (this.stranded?.push(() => this.#arrive(entry))) return void schedule.after(500, () => done('unknown'))
    const isLate = random.chance(unrest)
    if (isLate && random.chance(0.8)) schedule.after(random.between(0, 6_000), () => this.#arrive(entry))
    const isSilent = isLate || random.chance(unrest)
    schedule.after(random.between(1, 8), () => {
      const result = isLate && random.chance(0.7) ? 'unknown' : this.#arrive(entry)
      schedule.after(random.between(0, isSilent ? 1_000 : 3), () => done(isSilent ? 'unknown' : result))
    })
  }

  /** A read through Raft. */
  readEnd(node: SimNode, done: (number: number | undefined) => void): void {
    const { schedule, random } = this.#init.world
    this.wake()
    const number = this.#leaderFor(node) && this.entries.length
    schedule.after(random.between(1, random.chance(this.#init.unrest()) ? 500 : 8), () => done(number))
  }

  #arrive(entry: Entry): Result {
    const { skips, world, onCommitted } = this.#init
    const leader = this.#leader
    if (leader === undefined || !this.#hasQuorum(leader) || this.isLost) return 'unknown'
    const number = this.entries.length + 1
    const isFree = skips === 'check the number' || (skips === 'count deleted numbers' && entry.number <= this.trimmed)
    if (entry.number !== number && !isFree) return 'refused'
    this.entries.push({ ...entry, number })
    const others = world.random.shuffle(this.#reachedBy(leader).filter((member) => member !== leader))
    for (const member of [leader, ...others.slice(0, Math.floor(this.members.length / 2))]) member.stored = number
    leader.visible = number
    onCommitted(this, { ...entry, number })
    return 'committed'
  }

  #beat(): void {
    const { world, unrest, show } = this.#init
    const { random, nowMs } = world
    const sleeps = this.isLost || nowMs > this.#usedMs + IDLE_MS
    const before = this.#leader
    const yields = random.chance(unrest() / 10) || (before?.node.paused === true && random.chance(0.02))
    if (sleeps || yields || (before !== undefined && !this.#hasQuorum(before))) this.#leader = undefined
    else if (before === undefined && random.chance(0.4))
      [this.#leader] = random.shuffle(
        this.members.filter((one) => one.stored === this.entries.length && this.#hasQuorum(one)),
      )
    const favourite = this.favourite && this.memberOf(this.favourite)
    if (!sleeps && favourite?.stored === this.entries.length && this.#hasQuorum(favourite)) this.#leader = favourite
    const reached = this.#leader === undefined ? [] : this.#reachedBy(this.#leader)
    for (const member of this.members.filter(runs)) {
      if (random.chance(unrest() / 10)) member.lagsUntilMs = nowMs + random.between(100, 4_000)
      // A replica that hears nothing keeps its old leader for a while.
      if (reached.includes(member) && (member === this.#leader || nowMs >= member.lagsUntilMs))
        Object.assign(member, {
          stored: this.entries.length,
          visible: this.entries.length,
          leader: this.#leader?.node.peerId,
        })
      else if (sleeps || random.chance(0.1)) member.leader = undefined
      show(member.node, this)
    }
    this.isAwake = !sleeps
    if (!sleeps) world.schedule.after(random.between(10, 90), () => this.#beat())
  }

  #leaderFor(node: SimNode): Member | undefined {
    const [leader, own] = [this.#leader, this.memberOf(node)]
    const isReached = leader && own && this.#hasQuorum(leader) && this.#reachedBy(leader).includes(own)
    return isReached && !this.isLost ? leader : undefined
  }

  #reachedBy({ node }: Member): readonly Member[] {
    return this.members.filter((one) => runs(one) && this.#init.world.network.isReachable(node.peerId, one.node.peerId))
  }

  #hasQuorum(member: Member): boolean {
    return runs(member) && this.#reachedBy(member).length > this.members.length / 2
  }
}

const runs = ({ node, incarnation }: Member): boolean => node.alive && node.incarnation === incarnation

const bytesOf = ({ deltas }: Entry): number =>
  deltas.reduce((sum, { content }) => sum + content.length, ENTRY_HEAD_BYTES)
