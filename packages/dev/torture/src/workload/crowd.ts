import { setTimeout as pause } from 'node:timers/promises'
import type { NamedClient } from '../cluster/torture-cluster.js'
import type { HistoryWriter } from '../history/history-writer.js'
import { Random } from '../random.js'
import { type Handles, openHandles } from './load.js'
import { outcomeOf } from './outcome.js'
import { type ClientInvocation, perform } from './perform.js'
import { prepareDatabases } from './prepare.js'

/** Databases that are written at the same moment. Together with the busy ones, they need more places than a node has. */
const AT_ONCE = 3
const CREATIONS_AT_ONCE = 2
const PAUSE_MS = [8_000, 16_000] as const
const READS_FOR_A_LEASE = 3
const READ_PAUSE_MS = 500
const STORM_PAUSE_MS = 1_000
const TIMEOUT_MS = 10_000
/** How often an operation is tried once nothing goes wrong any more. */
const FINAL_ATTEMPTS = 6
/** Of the processes in the history, far from those of the clients and of the finale. */
const FIRST_PROCESS = 500_000_000

/** Settings of a crowd. */
export interface CrowdInit {
  readonly seed: number
  readonly databases: readonly string[]
  /** Those of them that sleep only to give their place up. Their leaders are paused instead. */
  readonly awake: readonly string[]
  readonly clients: readonly NamedClient[]
  readonly history: HistoryWriter
}

/**
 * Small databases that sleep most of the time. There are more of them than ports and places, so their wakes make ports change hands and
 * other databases sleep. They also give the balancer something to move. Each has one list, which the usual checks judge.
 */
export class Crowd {
  readonly #init: CrowdInit
  readonly #random: Random
  /** By the name of their database. */
  readonly #handles = new Map<string, Handles>()
  #process = FIRST_PROCESS

  constructor(init: CrowdInit) {
    this.#init = init
    this.#random = new Random(init.seed ^ FIRST_PROCESS)
  }

  /** Creates the databases, while all is well. */
  async create(): Promise<void> {
    await this.#forAll(async (name) => {
      const handles = await openHandles(this.#init.clients, [name])
      await prepareDatabases(handles, { banks: 0, accounts: 0, balance: 0 })
      const [first] = handles.values()
      if (this.#init.awake.includes(name)) await first?.get(name)?.changeSettings({ hibernationTimeout: '24h' })
      this.#handles.set(name, handles)
    }, CREATIONS_AT_ONCE)
  }

  /** Writes to a few databases now and then. */
  async writeUntil(signal: AbortSignal): Promise<void> {
    const sleepers = this.#init.databases.filter((name) => !this.#init.awake.includes(name))
    while (!signal.aborted) {
      const some = this.#random.shuffle(sleepers).slice(0, AT_ONCE)
      await Promise.all(some.map((name) => this.#append(name)))
      await pause(this.#random.integer(...PAUSE_MS), undefined, { signal }).catch(() => undefined)
    }
  }

  /** Writes to all databases at once, and reads each meanwhile, again and again. */
  async storm(signal: AbortSignal): Promise<void> {
    const use = async (name: string): Promise<void> => {
      const read = { f: 'list.read', key: `${name}/list`, level: 'weak' } as const
      while (!signal.aborted) {
        const readSoon = pause(this.#random.integer(0, STORM_PAUSE_MS)).then(() => this.#perform(name, read))
        await Promise.all([this.#append(name), readSoon, pause(2 * STORM_PAUSE_MS)])
      }
    }
    await Promise.all(this.#init.databases.map(use))
  }

  /** Reads one database after the other at all nodes. An awake database then gets a write, and is read again. */
  async readUntil(signal: AbortSignal): Promise<void> {
    const { databases, awake, clients } = this.#init
    const atNodes = clients.filter(({ via }) => via.startsWith('http-'))
    while (!signal.aborted && awake.length > 0) {
      const name = this.#random.pick(databases)
      const read = { f: 'list.read', key: `${name}/list`, level: 'weak' } as const
      const readEverywhere = (): Promise<unknown> =>
        Promise.all(atNodes.map((client) => this.#perform(name, read, client)))
      for (let round = 0; round < READS_FOR_A_LEASE; round += 1) await readEverywhere()
      if (awake.includes(name)) await this.#append(name).then(readEverywhere)
      await pause(READ_PAUSE_MS)
    }
  }

  /** Each database must take a write again. A read would not show that, because it needs no wake. */
  writeAll(): Promise<void> {
    return this.#forAll((name) => this.#insist(`${name} takes no write`, () => this.#append(name)))
  }

  /** Reads each list for the checks. */
  readAll(): Promise<void> {
    return this.#forAll((name) =>
      this.#insist(`${name} cannot be read`, () =>
        this.#perform(name, { f: 'list.read', key: `${name}/list`, level: 'strong' }),
      ),
    )
  }

  async #forAll(work: (name: string) => Promise<unknown>, atOnce = AT_ONCE): Promise<void> {
    const left = [...this.#init.databases]
    const workOn = async (): Promise<void> => {
      for (let name = left.shift(); name !== undefined; name = left.shift()) await work(name)
    }
    await Promise.all(Array.from({ length: atOnce }, workOn))
  }

  async #insist(problem: string, attempt: () => Promise<boolean>): Promise<void> {
    for (let count = 0; count < FINAL_ATTEMPTS; count += 1) {
      const limit = pause(TIMEOUT_MS, undefined, { ref: false })
      if (await attempt()) return
      await limit
    }
    this.#init.history.add({ type: 'problem', what: `${problem} after ${FINAL_ATTEMPTS * TIMEOUT_MS} ms of peace` })
  }

  /** The value is the number of the process, so it is written only once. */
  #append(name: string): Promise<boolean> {
    return this.#perform(name, { f: 'list.append', key: `${name}/list`, value: this.#process + 1 })
  }

  /** Each operation is a process of its own. @returns whether it succeeded */
  async #perform(name: string, invocation: ClientInvocation, client?: NamedClient): Promise<boolean> {
    const { history, clients } = this.#init
    const { via } = client ?? this.#random.pick(clients)
    const db = this.#handles.get(name)?.get(via)?.get(name)
    if (db === undefined) return false
    this.#process += 1
    const process = this.#process
    history.add({ type: 'invoke', process, via, ...invocation })
    try {
      const performed = await perform(db, invocation, TIMEOUT_MS)
      history.add({ type: 'ok', process, ...(typeof performed === 'string' ? {} : performed) })
      return true
    } catch (thrown) {
      history.add({ process, ...outcomeOf(invocation, thrown) })
      return false
    }
  }
}
