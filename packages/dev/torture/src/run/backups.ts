import { setTimeout as pause } from 'node:timers/promises'
import { type Client, isDbClusterError } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { isInGap } from '../check/moments.js'
import type { NamedClient } from '../cluster/torture-cluster.js'
import type { Gap, Invocation, Outputs } from '../history/event.js'
import type { HistoryWriter } from '../history/history-writer.js'
import { Random } from '../random.js'
import type { Choices } from '../workload/choices.js'
import { outcomeOf } from '../workload/outcome.js'
import { perform } from '../workload/perform.js'

const PAUSE_MS = { least: 3_000, most: 8_000 }
const MOMENT_EVERY_MS = 500
const BACKUP_LIMIT_MS = 10_000
/** For a backup or a restore after the last fault. */
const PEACE_LIMIT_MS = 60_000
const READ_TIMEOUT_MS = 10_000
/** A restore may start three more rqlited processes, so only some backups are restored. */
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

/** Takes backups and notes moments during a run, and restores some of both at its end. */
export class Backups {
  readonly #init: BackupsInit
  readonly #random: Random
  readonly #taken: Taken[] = []
  readonly #moments: Taken[] = []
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

  /** Notes a moment of one database after the other until `signal` aborts. */
  async noteMomentsUntil(signal: AbortSignal): Promise<void> {
    const { databases, history } = this.#init
    for (;;) {
      for (const database of databases) {
        await pause(MOMENT_EVERY_MS, undefined, { signal }).catch(() => undefined)
        if (signal.aborted) return
        history.add({ type: 'invoke', process: FIRST_PROCESS, via: 'clock', f: 'moment.note', key: database })
        // Times have whole milliseconds. No line outside this operation may share the one of the moment.
        const atMs = Date.now() + 1
        while (Date.now() <= atMs) await pause(1)
        const takenAt = new Date(atMs).toISOString()
        history.add({ type: 'ok', process: FIRST_PROCESS, output: takenAt })
        this.#moments.push({ database, takenAt })
      }
    }
  }

  /** After the last fault: takes one more backup, restores it and some earlier ones under new names, and reads them. */
  async restoreSome(): Promise<void> {
    const count = Math.min(RESTORES_MAX, Math.max(RESTORES_AT_ONCE - 1, Math.floor(this.#init.minutes / 2)))
    const distinct = new Map(this.#taken.map((taken) => [`${taken.database} ${taken.takenAt}`, taken]))
    const earlier = this.#random.shuffle([...distinct.values()]).slice(0, count)
    const last = await this.#retry('a backup is taken after the last fault', () => this.#take())
    const queue = last === undefined ? earlier : [last, ...earlier]
    await this.#restoreEach('backup', queue, (taken) => this.#restore(taken))
  }

  /** After the last fault: restores some moments outside the reported gaps, and tries some inside them. */
  async restoreMoments(): Promise<void> {
    const { databases, minutes } = this.#init
    const list = (database: string) => this.#retry(`the gaps of ${database} are listed`, () => this.#listGaps(database))
    const gaps = await Promise.all(databases.map(list))
    const isLost = ({ database, takenAt }: Taken): boolean =>
      gaps[databases.indexOf(database)]?.some((gap) => isInGap(takenAt, gap)) ?? false
    const count = Math.min(RESTORES_MAX, Math.max(RESTORES_AT_ONCE, Math.floor(minutes)))
    const moments = this.#random.shuffle(this.#moments)
    const queue = [moments.filter((one) => !isLost(one)), moments.filter(isLost)].flatMap((all) => all.slice(0, count))
    await this.#restoreEach('moment', queue, (moment) => this.#restoreMoment(moment))
  }

  async #restoreEach(kind: string, queue: readonly Taken[], restore: (taken: Taken) => Promise<object>): Promise<void> {
    const retried = (taken: Taken): Promise<unknown> =>
      this.#retry(`the ${kind} of ${taken.database} at ${taken.takenAt} is restored`, () => restore(taken))
    for (let from = 0; from < queue.length; from += RESTORES_AT_ONCE)
      await Promise.all(queue.slice(from, from + RESTORES_AT_ONCE).map(retried))
  }

  async #take(): Promise<Taken> {
    const database = this.#random.pick(this.#init.databases)
    const takenAt = await this.#record({ f: 'backup.create', key: database }, async (client) => {
      const { backup } = await client.backups.create(database, { signal: AbortSignal.timeout(BACKUP_LIMIT_MS) })
      if (!backup) throw new Error('the response names no backup')
      return backup.takenAt
    })
    return { database, takenAt }
  }

  #restore({ database, takenAt }: Taken): Promise<Outputs['backup.restore']> {
    return this.#record({ f: 'backup.restore', key: database, value: takenAt }, async (client, process) => {
      const as = `restored-${process - FIRST_PROCESS}`
      const signal = AbortSignal.timeout(PEACE_LIMIT_MS)
      await client.backups.restore(database, { at: takenAt, as, signal, wake: process % 2 === 0 })
      return this.#read(client, database, as)
    })
  }

  #restoreMoment({ database, takenAt: at }: Taken): Promise<Outputs['moment.restore']> {
    return this.#record({ f: 'moment.restore', key: database, value: at }, async (client, process) => {
      const as = `restored-${process - FIRST_PROCESS}`
      try {
        const signal = AbortSignal.timeout(PEACE_LIMIT_MS)
        const { reached, backup } = await client.backups.restore(database, { at, as, signal, wake: process % 2 === 0 })
        const replayed = Number(reached?.position?.split('.').at(-1)) > Number(backup?.position?.index)
        return { reached: String(reached?.time), replayed, content: await this.#read(client, database, as) }
      } catch (error) {
        if (!isDbClusterError(error) || error.code !== 'HISTORY_GAP') throw error
        return { gap: { from: error.details?.from, to: error.details?.to } as Gap }
      }
    })
  }

  #listGaps(database: string): Promise<Outputs['moment.gaps']> {
    return this.#record({ f: 'moment.gaps', key: database }, async (client) => {
      const db = await client.database(database)
      const gaps: Gap[] = []
      let cursor: string | undefined
      do {
        const page = await db.history({ match: 'no statement has this text', cursor })
        gaps.push(...page.gaps)
        cursor = page.cursor ?? undefined
      } while (cursor !== undefined)
      return gaps
    })
  }

  /** Reads all keys of `database` from its copy `as`. */
  async #read(client: Client, database: string, as: string): Promise<Outputs['backup.restore']> {
    const db = await client.database(as)
    const content: Outputs['backup.restore'][number][] = []
    for (const { f, key } of this.#init.choices.everything) {
      if (!key.startsWith(`${database}/`)) continue
      const performed = await perform(db, { f, key, level: 'strong' }, READ_TIMEOUT_MS)
      if (typeof performed !== 'string') content.push({ f, key, output: performed.output })
    }
    return content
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
