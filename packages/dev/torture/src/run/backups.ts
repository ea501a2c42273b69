import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import type { NamedClient } from '../cluster/torture-cluster.js'
import type { Invocation, Outputs } from '../history/event.js'
import type { HistoryWriter } from '../history/history-writer.js'
import { Random } from '../random.js'
import type { Choices } from '../workload/choices.js'
import { outcomeOf } from '../workload/outcome.js'
import { perform } from '../workload/perform.js'

const PAUSE_MS = { least: 3_000, most: 8_000 }
const BACKUP_LIMIT_MS = 10_000
/** For a backup or a restore after the last fault. */
const PEACE_LIMIT_MS = 60_000
const READ_TIMEOUT_MS = 10_000
/** Each restore starts three more rqlited processes, so only some backups are restored. */
const RESTORES_AT_ONCE = 4
const RESTORES_MAX = 15
/** Of the processes in the history, apart from those of clients and of the finale. */
const FIRST_PROCESS = 2_000_000_000

/** Settings of the backups of a run. */
export interface BackupsInit {
  readonly seed: number
  readonly minutes: number
  readonly databases: readonly string[]
  readonly clients: readonly NamedClient[]
  readonly choices: Choices
  readonly history: HistoryWriter
}

interface Taken {
  readonly database: string
  readonly takenAt: string
}

/** Takes backups during a run, and restores some at its end. */
export class Backups {
  readonly #init: BackupsInit
  readonly #random: Random
  readonly #taken: Taken[] = []
  #process = FIRST_PROCESS

  constructor(init: BackupsInit) {
    this.#init = init
    this.#random = new Random(init.seed * 1_000 + 999)
  }

  /** Requests a backup every few seconds until `signal` aborts. Failures are recorded in the history. */
  async takeUntil(signal: AbortSignal): Promise<void> {
    for (;;) {
      await pause(this.#random.integer(PAUSE_MS.least, PAUSE_MS.most), undefined, { signal }).catch(() => undefined)
      if (signal.aborted) return
      const taken = await this.#take().catch(() => undefined)
      if (taken !== undefined) this.#taken.push(taken)
    }
  }

  /** After the last fault: takes one more backup, restores it and some earlier ones under new names, and reads them. */
  async restoreSome(): Promise<void> {
    const count = Math.min(RESTORES_MAX, Math.max(RESTORES_AT_ONCE - 1, Math.floor(this.#init.minutes / 2)))
    const distinct = new Map(this.#taken.map((taken) => [`${taken.database} ${taken.takenAt}`, taken]))
    const earlier = this.#random.shuffle([...distinct.values()]).slice(0, count)
    const last = await this.#retry('a backup is taken after the last fault', () => this.#take())
    const queue = last === undefined ? earlier : [last, ...earlier]
    for (let from = 0; from < queue.length; from += RESTORES_AT_ONCE) {
      const restore = (taken: Taken): Promise<unknown> =>
        this.#retry(`the backup of ${taken.database} at ${taken.takenAt} is restored`, () => this.#restore(taken))
      await Promise.all(queue.slice(from, from + RESTORES_AT_ONCE).map(restore))
    }
  }

  async #take(): Promise<Taken> {
    const database = this.#random.pick(this.#init.databases)
    const takenAt = await this.#record({ f: 'backup.create', key: database }, async (client) => {
      const { backup } = await client.backups.create(database, { signal: AbortSignal.timeout(BACKUP_LIMIT_MS) })
      if (!backup) throw new Error('the response names no backup')
      return backup.taken_at
    })
    return { database, takenAt }
  }

  #restore({ database, takenAt }: Taken): Promise<Outputs['backup.restore']> {
    return this.#record({ f: 'backup.restore', key: database, value: takenAt }, async (client, process) => {
      const as = `restored-${process - FIRST_PROCESS}`
      await client.backups.restore(database, { at: takenAt, as, signal: AbortSignal.timeout(PEACE_LIMIT_MS) })
      const db = await client.database(as)
      const content: Outputs['backup.restore'][number][] = []
      for (const { f, key } of this.#init.choices.everything) {
        if (!key.startsWith(`${database}/`)) continue
        const performed = await perform(db, { f, key, level: 'strong' }, READ_TIMEOUT_MS)
        if (typeof performed !== 'string') content.push({ f, key, output: performed.output })
      }
      return content
    })
  }

  async #record<T>(invocation: Invocation, work: (client: Client, process: number) => Promise<T>): Promise<T> {
    const { history, clients } = this.#init
    const { via, client } = this.#random.pick(clients)
    this.#process += 1
    const process = this.#process
    history.add({ type: 'invoke', process, via, ...invocation })
    try {
      const output = await work(client, process)
      history.add({ type: 'ok', process, output })
      return output
    } catch (thrown) {
      history.add({ process, ...outcomeOf(invocation, thrown) })
      throw thrown
    }
  }

  async #retry<T extends object>(what: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await eventually(what, work, { limitMs: PEACE_LIMIT_MS, everyMs: 500 })
    } catch (error) {
      this.#init.history.add({ type: 'problem', what: String(error) })
      return undefined
    }
  }
}
