import { setTimeout as pause } from 'node:timers/promises'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import type { Chance } from './chance.js'
import { type CounterAt, READS, type Reading, WRITES } from './counter.js'
import { nodeAt } from './placement.js'
import { raftStateOf, replicasOf } from './rqlite-view.js'

const READ_EVERY_MS = 30
/** Only a busy database gets leases, so reads come in bursts of this size. */
const BURST = 4
/** No lease is granted so soon after a write. */
const QUIET_MS = 160
/** A round goes on without a lease after this time. */
const LEASE_WAIT_MS = 2_000
/** So that writes also meet leases that a serving process has renewed. */
const HOLD_MAX_MS = 130
/** The Raft term is checked before so many rounds. */
const ROUNDS_IN_A_ROW = 8

type ReadWay = keyof typeof READS
type WriteWay = keyof typeof WRITES
const READ_WAYS = Object.keys(READS) as readonly ReadWay[]
const WRITE_WAYS = Object.keys(WRITES) as readonly WriteWay[]

/** What the rounds of all databases found. */
export class Tally {
  /** Rounds whose write was acknowledged and read. */
  rounds = 0
  /** Those of them in which the follower's node served the last read before the write. */
  leased = 0
  termChanges = 0
  /** Requests that failed, by their message. */
  readonly errors: Record<string, number> = {}
  readonly stale: string[] = []
}

/** Reads one counter at a follower's node, writes it at another node, and checks every value that is read. */
export class CounterRounds {
  readonly database: string
  /** The nodes of the current round. */
  leader: TestNode
  follower: TestNode
  readonly #cluster: TestCluster
  readonly #tally: Tally
  readonly #places: readonly CounterAt[]
  /** The highest number that was acknowledged or read. Later reads must not be lower. */
  #floor = 0
  #written = 0
  #term = 0
  #stale: string[] = []

  constructor(cluster: TestCluster, database: string, tally: Tally) {
    this.database = database
    this.#cluster = cluster
    this.#tally = tally
    this.#places = cluster.nodes.map((node) => ({ cluster, node, url: node.url, database }))
    this.leader = nodeAt(cluster, 0)
    this.follower = nodeAt(cluster, 1)
  }

  /** Plays some rounds in a row, unless `isOver`. @param describeFaults for the report of a stale read */
  async play(chance: Chance, isOver: () => boolean, describeFaults: () => string): Promise<void> {
    const first = chance.integer(0, 1_000)
    await this.findLeader()
    for (let count = 0; count < ROUNDS_IN_A_ROW && !isOver(); count += 1) {
      const at = first + count
      // The two lengths have no common divisor, so each way to read meets each way to write.
      const read = READ_WAYS[at % READ_WAYS.length] ?? 'query'
      const write = WRITE_WAYS[at % WRITE_WAYS.length] ?? 'single'
      const follower = (this.leader.index + chance.integer(1, 2)) % 3
      const third = 3 - this.leader.index - follower
      this.follower = nodeAt(this.#cluster, follower)
      const writer = chance.happens(0.5) ? this.leader : nodeAt(this.#cluster, third)
      const roles = `leader ${this.leader.index}, follower ${follower}, ${write} at node ${writer.index}`
      await this.#round({ read, write, writer, holdMs: chance.happens(0.3) ? chance.integer(0, HOLD_MAX_MS) : 0 })
      const stale = this.#stale.splice(0)
      if (stale.length === 0) continue
      const report = `${this.database} (${roles}): ${stale.join('; ')}. Last faults: ${describeFaults()}`
      this.#tally.stale.push(report)
    }
  }

  async findLeader(): Promise<void> {
    const { term, node } = await eventually(`the replicas of ${this.database} agree on a leader`, async () => {
      const replicas = replicasOf(this.#cluster, this.database)
      const states = await Promise.all(replicas.map(async (one) => ({ node: one.node, ...(await raftStateOf(one)) })))
      const leader = states.find(({ leads }) => leads)
      return states.length === 3 && states.every(({ term }) => term === leader?.term) && leader
    })
    const changed = this.#term !== 0 && term !== this.#term
    this.#tally.termChanges += Number(changed)
    this.#term = term
    this.leader = nodeAt(this.#cluster, node)
    this.follower = nodeAt(this.#cluster, this.follower === this.leader ? (node + 1) % 3 : this.follower.index)
  }

  /** Reads at the follower's node. @returns whether that node served the read from its own file */
  async isLeased(way: ReadWay): Promise<boolean> {
    const ways = Array.from({ length: BURST }, (_, at) => (at === 0 ? way : 'query'))
    const readings = await Promise.all(ways.map((one) => this.read(one, this.follower, 'before the write')))
    return readings.some((reading) => reading?.servedBy === this.follower.peerId)
  }

  /** Raises the number. @returns the new number; undefined if the write failed */
  async write(way: WriteWay, node: TestNode): Promise<number | undefined> {
    this.#written += 1
    const n = this.#written
    if ((await this.#attempt(WRITES[way](this.#at(node), n).then(() => true))) === undefined) return undefined
    this.#floor = Math.max(this.#floor, n)
    return n
  }

  /** @returns undefined if the read failed */
  async read(way: ReadWay, node: TestNode, when: string): Promise<Reading | undefined> {
    const floor = this.#floor
    const reading = await this.#attempt<Reading>(READS[way](this.#at(node)))
    if (reading === undefined) return undefined
    if (!(reading.n >= floor)) {
      const server = this.#cluster.nodes.find(({ peerId }) => peerId === reading.servedBy)?.index ?? 'unknown'
      this.#stale.push(`${way} at node ${node.index} ${when} read ${reading.n} after ${floor}, served by ${server}`)
    } else this.#floor = Math.max(this.#floor, reading.n)
    return reading
  }

  async #round(plan: { read: ReadWay; write: WriteWay; writer: TestNode; holdMs: number }): Promise<void> {
    const hadLease = await this.#holdLease(plan.read, plan.holdMs)
    const writing = { isOver: false }
    // A node that shows the new number must not be followed by one that shows the old number.
    const watch = async (): Promise<void> => {
      while (!writing.isOver) {
        await this.read('query', this.leader, 'during the write')
        await this.read(plan.read, this.follower, 'during the write')
        await pause(READ_EVERY_MS / 3)
      }
    }
    const written = this.write(plan.write, plan.writer)
    const watching = watch()
    const n = await written
    writing.isOver = true
    const reading = await this.read(plan.read, this.follower, 'after the write')
    await watching
    if (n === undefined || reading === undefined) return
    this.#tally.rounds += 1
    this.#tally.leased += Number(hadLease)
  }

  /** Reads until the follower's node serves by itself, and then for `holdMs`. @returns whether it served the last read */
  async #holdLease(way: ReadWay, holdMs: number): Promise<boolean> {
    await pause(QUIET_MS)
    const limitMs = performance.now() + LEASE_WAIT_MS
    let sinceMs: number | undefined
    while (performance.now() < limitMs) {
      if (await this.isLeased(way)) {
        sinceMs ??= performance.now()
        if (performance.now() - sinceMs >= holdMs) return true
      }
      await pause(READ_EVERY_MS)
    }
    return false
  }

  /** Faults make requests fail, which breaks no promise. */
  async #attempt<Result>(request: Promise<Result>): Promise<Result | undefined> {
    try {
      return await request
    } catch (error) {
      const message = /"code":"(\w+)"/.exec(String(error))?.[1] ?? String(error).slice(0, 80)
      this.#tally.errors[message] = (this.#tally.errors[message] ?? 0) + 1
      return undefined
    }
  }

  #at(node: TestNode): CounterAt {
    return this.#places[node.index] as CounterAt
  }
}
