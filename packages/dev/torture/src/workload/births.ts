import { setTimeout as pause } from 'node:timers/promises'
import { type Client, isDbClusterError } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import type { NamedClient } from '../cluster/torture-cluster.js'
import type { HistoryWriter } from '../history/history-writer.js'
import { Random } from '../random.js'

const TEMPLATE = 'template'
const PREFIX = 'born-'
const SCRIPT = [
  'CREATE TABLE IF NOT EXISTS plans (name TEXT PRIMARY KEY)',
  "INSERT OR IGNORE INTO plans VALUES ('free')",
]
const PAUSE_MS = [2_000, 6_000] as const
const TIMEOUT_MS = 15_000
const IN_PEACE = { limitMs: 120_000, everyMs: 500 } as const
/** At most so many stay to the end of the run. The first half is born at its start, and the others one by one. */
const KEPT = 8

const asleep = () => ({ wake: false, signal: AbortSignal.timeout(TIMEOUT_MS) })

/** Each makes a database with the rows of the template, and leaves it asleep. */
const WAYS: Readonly<Record<string, (client: Client, name: string) => Promise<unknown>>> = {
  signup: (client, name) => client.databases.create(name, { from: TEMPLATE, wake: false, timeoutMs: TIMEOUT_MS }),
  branch: async (client, name) => (await client.database(TEMPLATE, { open: false })).branch(name, asleep()),
  import: (client, name) => client.databases.import(name, new Blob([`${SCRIPT.join(';\n')};`]), asleep()),
  restore: (client, name) => client.backups.restore(TEMPLATE, { as: name, ...asleep() }),
}

/** Settings of the births of a run. */
export interface BirthsInit {
  readonly seed: number
  readonly clients: readonly NamedClient[]
  readonly history: Pick<HistoryWriter, 'add'>
  /** How much of the run is over, from 0 to 1. */
  readonly share: () => number
}

/** Makes databases with `wake: false` during the faults. Some stay, so that the nodes move and repair replicas that have never run. */
export class Births {
  /** The databases that must have all their replicas at the end. */
  readonly kept: string[] = [TEMPLATE]
  /** How many were made. */
  count = 0
  readonly #init: BirthsInit
  readonly #random: Random
  readonly #refused = new Set<string>()
  readonly #unwanted = new Set<string>()

  constructor(init: BirthsInit) {
    this.#init = init
    this.#random = new Random(init.seed * 1_000 + 998)
  }

  /** Makes the template and its backup, while all is well. */
  async prepare(): Promise<void> {
    const make = async (): Promise<object> => {
      const client = this.#client()
      await (await client.database(TEMPLATE)).transaction(SCRIPT)
      return client.backups.create(TEMPLATE)
    }
    await eventually('the template has a backup', make, IN_PEACE)
  }

  /** Makes a database in one way after the other until `signal` aborts. */
  async makeUntil(signal: AbortSignal): Promise<void> {
    for (let round = 0; ; round += 1)
      for (const [way, make] of Object.entries(WAYS)) {
        await this.#bear(`${PREFIX}${way}-${round}`, make)
        await this.#deleteUnwanted()
        await pause(this.#random.integer(...PAUSE_MS), undefined, { signal }).catch(() => undefined)
        if (signal.aborted) return
      }
  }

  /** After the last fault: no refused database exists, and each kept one has its rows and takes a write. */
  async check(): Promise<void> {
    const names = await eventually('the databases are listed', () => this.#client().databases.list(), IN_PEACE)
    for (const name of names) if (this.#refused.has(name)) this.#problem(`${name} exists, although it was refused`)
    for (const name of this.kept) {
      const use = async (): Promise<boolean> => {
        const client = this.#client()
        await (await client.database(name, { open: false })).execute("INSERT OR IGNORE INTO plans VALUES ('own')")
        await this.#expectRows(client, name, 'free,own')
        return true
      }
      await eventually(`${name} takes a write`, use, IN_PEACE).catch((error: unknown) => this.#problem(String(error)))
    }
  }

  async #bear(name: string, make: (typeof WAYS)[string]): Promise<void> {
    const client = this.#client()
    try {
      await make(client, name)
    } catch (error) {
      const isCertain = isDbClusterError(error) && !['OUTCOME_UNKNOWN', 'CANCELLED'].includes(error.code)
      if (isCertain) this.#refused.add(name)
      else this.#unwanted.add(name)
      return this.#judge(name, error)
    }
    this.count += 1
    if (this.kept.length <= (KEPT / 2) * (1 + this.#init.share())) this.kept.push(name)
    else this.#unwanted.add(name)
    await this.#expectRows(client, name, 'free').catch((error: unknown) => this.#judge(name, error))
  }

  async #expectRows(client: Client, name: string, wanted: string): Promise<void> {
    const db = await client.database(name, { open: false })
    const { values } = await db.query('SELECT name FROM plans ORDER BY 1', [], { peek: true, timeoutMs: TIMEOUT_MS })
    if (String(values) !== wanted) this.#problem(`${name} has the rows "${values}", not "${wanted}"`)
  }

  /** Deletes the unwanted databases, up to the first failure. */
  async #deleteUnwanted(): Promise<void> {
    for (const name of this.#unwanted) {
      try {
        await this.#client().databases.delete(name, { timeoutMs: TIMEOUT_MS })
      } catch (error) {
        if (!isDbClusterError(error) || error.code !== 'DATABASE_NOT_FOUND') return
      }
      this.#unwanted.delete(name)
    }
  }

  /** A fault may fail any request. But a small database needs no ports, and is whole from its first moment. */
  #judge(name: string, error: unknown): void {
    const isBug = !isDbClusterError(error) || error.code === 'INTERNAL' || /no_ports|no such table/.test(error.message)
    this.#init.history.add({ type: isBug ? 'problem' : 'note', what: `${name}: ${String(error)}` })
  }

  #problem(what: string): void {
    this.#init.history.add({ type: 'problem', what })
  }

  #client(): Client {
    return this.#random.pick(this.#init.clients).client
  }
}
