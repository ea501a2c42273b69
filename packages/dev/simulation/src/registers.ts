import { finalName } from '@dbcluster/protocol'
import { hasLostMajority } from './checks/quiet.js'
import type { Write } from './model/raft/entry.js'
import type { Query, Reply } from './query.js'
import { historyOf, Serving } from './serving.js'
import type { SimNode } from './sim-node.js'
import type { World } from './world.js'

/** How long an application waits for one query. */
const QUERY_MS = 12_000
/** An answer that a dead node owes comes never: the application's own limit. */
const GRACE_MS = 300

/** Registers of each database. */
const REGISTERS = ['r0', 'r1', 'r2']
/** What they hold in a database that began from a file. An empty one reads as 0. */
const CONTENT = 0.5

interface Register {
  readonly name: string
  readonly key: string
  /** The newest value whose write was acknowledged, or that a read saw. */
  acknowledged: number
  /** The newest value that anybody tried to write. */
  attempted: number
  busy: boolean
}

/**
 * Applications that query. Each register has one writer, which writes rising numbers one after the other: so a read must
 * give at least what was acknowledged before it began, and at most what was tried before it ended.
 */
export class Registers {
  readonly #world: World
  readonly #serving: Serving
  readonly #registers = new Map<string, Register>()
  readonly #open = new Map<string, { readonly query: Query; readonly sinceMs: number }>()
  readonly failures: { readonly query: Query; readonly why: string; readonly atMs: number }[] = []
  answered = 0
  slowestReadMs = 0
  /** The history of each database that counts, where it was recovered or replaced. */
  readonly #histories = new Map<string, string>()
  #count = 0

  constructor(world: World) {
    this.#world = world
    this.#serving = new Serving(world)
    world.monitor.onRecovered = (record, log) =>
      this.#begin(finalName(record.name), historyOf(record), (key) => log.valueAt(key, log.lastIndex))
    world.monitor.onSeeded = (name, clusterId, content) =>
      this.#begin(
        name,
        historyOf({ clusterId, recovery: 0 }),
        (key) => content.find((write) => write.key === key)?.value,
      )
  }

  /** The registers of this database begin anew with each empty cluster of its name. */
  followDeletions(deleted: string): void {
    this.#world.monitor.onChosen = ({ name, clusterId }) => {
      if (name === deleted) this.#begin(name, historyOf({ clusterId, recovery: 0 }), () => undefined)
    }
  }

  /** Queries under way. */
  get open(): number {
    return this.#open.size
  }

  /** The longest wait among them, milliseconds. */
  get oldestMs(): number {
    return Math.max(0, ...[...this.#open.values()].map(({ sinceMs }) => this.#world.nowMs - sinceMs))
  }

  /** When this database was last asked for anything, virtual milliseconds. */
  readonly lastAskedMs = new Map<string, number>()

  /** One query at one of these nodes: a write where the register's writer is free, else a read. */
  query(name: string, kind: 'read' | 'write' | 'any' = 'any', nodes = this.#world.nodes): void {
    const { random, plan } = this.#world
    if (!plan.admits('query')) return
    const register = this.#register(name, random.pick(REGISTERS))
    const writes = !register.busy && (kind === 'write' || (kind === 'any' && random.chance(0.5)))
    if (writes) this.#write(register, nodes)
    else this.#read(register, nodes)
  }

  /** Queries of these databases at random moments. */
  load(names: readonly string[], durationMs: number, everyMs: number): void {
    const { schedule, random } = this.#world
    const untilMs = schedule.nowMs + durationMs
    const next = (): void => {
      schedule.after(random.between(0.1, 1.9) * everyMs, () => {
        if (schedule.nowMs >= untilMs) return
        this.query(random.pick(names))
        next()
      })
    }
    next()
  }

  /** What a file holds that is to take a database's place: less than any write, which may still come after it. */
  contentFor(name: string): readonly Write[] {
    return REGISTERS.map((key) => {
      const register = this.#register(name, key)
      register.attempted = Math.max(1, register.attempted)
      return { id: `content-${key}`, key, value: CONTENT }
    })
  }

  /** Every register is read once more, but for those of databases that lost a majority of their disks. */
  readAll(): void {
    for (const register of this.#registers.values()) {
      const record = this.#world.working()[0]?.core?.table.database(register.name)
      if (record !== undefined && !hasLostMajority(this.#world, record)) this.#read(register)
    }
  }

  /** What fails from now on counts. */
  forgetFailures(): void {
    this.failures.length = 0
  }

  /** Every query so far was answered, of those that were asked from then on. */
  expectNoFailure(since: string, fromMs = 0): void {
    const failure = this.failures.find(({ query }) => query.deadlineMs >= fromMs + QUERY_MS)
    if (failure === undefined) return
    const { query, why, atMs } = failure
    this.#world.monitor.fail(
      'queries',
      `${query.id} on ${query.name} failed at ${atMs.toFixed(0)} ms (${why}), though ${since}`,
    )
  }

  /** What was acknowledged is in what the clusters committed. */
  checkKept(): void {
    for (const { name, key, acknowledged } of this.#registers.values()) {
      const clusterId = this.#world.clusterIdOf(name)
      const record = clusterId === undefined ? undefined : this.#world.fabric.record(clusterId)
      const kept = record?.valueOf(key) ?? 0
      if (clusterId !== undefined && kept < acknowledged)
        this.#world.monitor.fail('I4 lost write', `${name}: ${key} = ${acknowledged} was acknowledged, ${kept} is kept`)
    }
  }

  #write(register: Register, nodes: readonly SimNode[]): void {
    register.busy = true
    register.attempted += 1
    const value = register.attempted
    this.#ask(register, { value, nodes }, (reply) => {
      register.busy = false
      if (reply.ok && this.#counts(register.name, reply.history))
        register.acknowledged = Math.max(register.acknowledged, value)
    })
  }

  #read(register: Register, nodes = this.#world.nodes): void {
    const { name, key, acknowledged: atLeast } = register
    const history = this.#histories.get(name)
    this.#ask(register, { nodes }, (reply) => {
      if (!reply.ok) return
      const got = reply.value ?? 0
      const isOne = this.#counts(name, reply.history) && this.#histories.get(name) === history
      // What one read saw, later ones see too.
      if (isOne) register.acknowledged = Math.max(register.acknowledged, got)
      if (isOne && got < atLeast)
        this.#world.monitor.fail('I4 lost write', `${name}: ${key} reads ${got}, after ${atLeast} was acknowledged`)
      if (got > register.attempted)
        this.#world.monitor.fail('I4 invented', `${name}: ${key} reads ${got}, which nobody wrote`)
    })
  }

  /** What was acknowledged before, and is not in what goes on, was given up by somebody's word. */
  #begin(name: string, history: string, valueIn: (key: string) => number | undefined): void {
    this.#histories.set(name, history)
    for (const register of this.#registers.values())
      if (register.name === name) register.acknowledged = valueIn(register.key) ?? 0
  }

  #counts(name: string, history: string): boolean {
    return (this.#histories.get(name) ?? history) === history
  }

  #ask(
    register: Register,
    { value, nodes }: { readonly value?: number; readonly nodes: readonly SimNode[] },
    then: (reply: Reply) => void,
  ): void {
    const { schedule, random, nowMs } = this.#world
    const { name, key } = register
    this.#count += 1
    const id = `q${this.#count}`
    const deadlineMs = nowMs + QUERY_MS
    const query: Query = { id, name, key, deadlineMs, ...(value === undefined ? {} : { value }) }
    this.#open.set(id, { query, sinceMs: nowMs })
    this.lastAskedMs.set(name, nowMs)
    const end = (reply: Reply): void => {
      if (!this.#open.delete(id)) return
      then(reply)
      this.lastAskedMs.set(name, schedule.nowMs)
      if (value === undefined) this.slowestReadMs = Math.max(this.slowestReadMs, schedule.nowMs - nowMs)
      if (reply.ok) this.answered += 1
      else this.failures.push({ query, why: reply.why, atMs: schedule.nowMs })
    }
    this.#world.monitor.trace(
      () => `client ${value === undefined ? 'reads' : `writes ${value} to`} ${name} ${key} (${id})`,
    )
    const tryOne = (): void => {
      if (schedule.nowMs >= deadlineMs) return end({ ok: false, sure: true, why: 'nobody answered' })
      const node = random.pick(nodes)
      if (!node.working) return void schedule.after(50, tryOne)
      this.#serving.serve({
        query,
        node,
        hops: 0,
        done: (reply) => {
          // What was surely applied nowhere is tried elsewhere.
          if (!reply.ok && reply.sure && !reply.isFinal && schedule.nowMs < deadlineMs - 1_000)
            schedule.after(50, tryOne)
          else end(reply)
        },
      })
    }
    tryOne()
    schedule.after(QUERY_MS + GRACE_MS, () => end({ ok: false, sure: false, why: 'no answer at all' }))
  }

  #register(name: string, key: string): Register {
    const id = `${name}/${key}`
    const known = this.#registers.get(id)
    if (known !== undefined) return known
    const register = { name, key, acknowledged: 0, attempted: 0, busy: false }
    this.#registers.set(id, register)
    return register
  }
}
