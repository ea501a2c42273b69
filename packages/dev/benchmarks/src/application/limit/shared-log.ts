/** The limit in which no database has an rqlited. A write runs once, at the writer, and its changed bytes go into one log for all databases. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { DatabaseSync } from '@photostructure/sqlite'
import { post } from '../../post.js'
import { type Changes, LoggedFile } from './logged-file.js'
import type { ReplicaInit } from './own-replica.js'
import type { Message, Replica, Replicas, Send, Statement, Transaction } from './replica.js'
import { AS_NODE } from './rqlite-user.js'
import { NO_COUNTS, tailOf } from './sqlite.js'

/** Beyond this, the database that was used longest ago closes its file. */
const OPEN_MAX = 1_500
const FOLLOW_EVERY_MS = 100
const SYNC_EVERY_MS = 10_000
/** A follower asks at its second request, and then at this interval. It gets the lease if the writes have paused. */
const LEASE = { afterRequests: 2, askEveryMs: 1_000, pauseMs: 500 } as const

export interface SharedLogInit {
  /** Has a file for each database. */
  readonly directory: string
  readonly nodes: number
  /** This node's replica of the log. Its leader's node is the writer. */
  readonly log: ReplicaInit
}

/** One write. The statements are for the history. */
interface Delta extends Changes {
  readonly database: string
  readonly index: number
  readonly atMs: number
  readonly statements: readonly Statement[]
}

/** What a node knows of one database. */
class Sleeper {
  readonly name: string
  readonly file: LoggedFile
  /** The number of its deltas in the log. */
  index = 0
  /** At the writer: the deltas that wait for their entry, the writes that wait for the database, and the nodes with a lease. */
  unlogged = 0
  turns: (() => void)[] | undefined
  writtenMs = Number.NEGATIVE_INFINITY
  readonly borrowers = new Set<number>()
  /** At a follower. */
  readonly lease = { isHeld: false, requests: 0, recalls: 0, askAtMs: 0 }

  constructor(name: string, directory: string) {
    this.name = name
    this.file = new LoggedFile(join(directory, name))
  }
}

/** One node's databases. A failure ends the node, and so the benchmark. */
export class SharedLog implements Replicas {
  readonly #init: SharedLogInit
  readonly #node: number
  readonly #writer: number
  readonly #send: Send
  readonly #all = new Map<string, Replica & { readonly sleeper: Sleeper }>()
  /** In the order of their last use. */
  readonly #open = new Set<Sleeper>()
  readonly #unsynced = new Set<Sleeper>()
  readonly #queue: { readonly sleeper: Sleeper; readonly delta: Delta; readonly done: () => void }[] = []
  /** For each node, the last entry that it has synced. */
  readonly #synced: number[]
  /** The last entry that this node has applied. */
  #number = 0
  #isLogging = false

  constructor(init: SharedLogInit, node: number, send: Send) {
    this.#init = init
    this.#node = node
    this.#writer = init.log.leader.node
    this.#send = send
    this.#synced = new Array<number>(init.nodes).fill(0)
    if (node !== this.#writer) void this.#follow()
    void this.#keepSyncing()
  }

  get(name: string): Replica & { readonly sleeper: Sleeper } {
    const known = this.#all.get(name)
    if (known !== undefined) return known
    const sleeper = new Sleeper(name, this.#init.directory)
    this.#all.set(name, {
      sleeper,
      leader: this.#writer,
      mayRead: () => sleeper.lease.isHeld || this.#borrow(sleeper),
      read: (sql, args) => this.#use(sleeper).reader.run(sql, args) + NO_COUNTS,
      write: async (sql, args) => {
        await this.#lock(sleeper)
        const { writer } = this.#use(sleeper)
        const result = writer.run(sql, args) + tailOf(writer.changes)
        await this.#commit(sleeper, [[sql, ...args]])
        return result
      },
      begin: () => this.#begin(sleeper),
    })
    return this.get(name)
  }

  onMessage([name, kind, text]: Message): string {
    const [node = 0, number = 0] = text.split(' ').map(Number)
    if (kind === 'synced') {
      this.#synced[node] = number
      return ''
    }
    const { lease, index, unlogged, writtenMs, borrowers } = this.get(name).sleeper
    if (kind === 'recall') {
      lease.isHeld = false
      lease.recalls += 1
      return ''
    }
    if (number !== index || unlogged > 0 || performance.now() - writtenMs < LEASE.pauseMs) return ''
    borrowers.add(node)
    return 'granted'
  }

  /** Asks for a lease if that is due. The present request does not wait for it. */
  #borrow({ name, index, lease }: Sleeper): false {
    if (++lease.requests < LEASE.afterRequests || performance.now() < lease.askAtMs) return false
    lease.askAtMs = performance.now() + LEASE.askEveryMs
    const { recalls } = lease
    void this.#send(this.#writer, [name, 'borrow', `${this.#node} ${index}`]).then((response) => {
      // The recall uses another stream, and can pass the grant.
      lease.isHeld = response !== '' && lease.recalls === recalls
    })
    return false
  }

  #use(sleeper: Sleeper): LoggedFile {
    this.#open.delete(sleeper)
    for (const oldest of this.#open) {
      if (this.#open.size < OPEN_MAX) break
      if (oldest.turns === undefined && this.#open.delete(oldest)) oldest.file.close()
    }
    this.#open.add(sleeper)
    return sleeper.file
  }

  /** A write holds its database only while it runs. The next one runs on its pending pages, and is behind it in the log. */
  async #lock(sleeper: Sleeper): Promise<void> {
    if (sleeper.turns === undefined) sleeper.turns = []
    else await new Promise<void>((resolve) => sleeper.turns?.push(resolve))
  }

  async #begin(sleeper: Sleeper): Promise<Transaction> {
    await this.#lock(sleeper)
    const [{ writer }, statements] = [this.#use(sleeper), [] as Statement[]]
    writer.run('BEGIN IMMEDIATE')
    return {
      run: (sql, args, isRead) => {
        if (!isRead) statements.push([sql, ...args])
        return writer.run(sql, args) + (isRead ? NO_COUNTS : tailOf(writer.changes))
      },
      commit: () => {
        writer.run('COMMIT')
        return this.#commit(sleeper, statements)
      },
    }
  }

  /** Frees the database, and waits until the log has the write. */
  #commit(sleeper: Sleeper, statements: readonly Statement[]): Promise<void> {
    const { changes, onLogged } = sleeper.file.takeWrite()
    const index = sleeper.index + ++sleeper.unlogged
    const delta = { database: sleeper.name, index, atMs: Date.now(), ...changes, statements }
    sleeper.writtenMs = performance.now()
    const next = sleeper.turns?.shift()
    if (next === undefined) sleeper.turns = undefined
    else next()
    return new Promise((resolve) => {
      const done = (): void => {
        onLogged()
        sleeper.unlogged -= 1
        this.#onApplied(sleeper)
        resolve()
      }
      this.#queue.push({ sleeper, delta, done })
      if (!this.#isLogging) void this.#drain()
    })
  }

  /** One entry is in flight, and the next one has all deltas that have waited. Its key refuses a number that is taken. */
  async #drain(): Promise<void> {
    this.#isLogging = true
    while (this.#queue.length > 0) {
      const group = this.#queue.splice(0)
      await Promise.all(group.flatMap(({ sleeper }) => this.#recall(sleeper)))
      const entry = [
        ['INSERT INTO entries VALUES (?, ?)', this.#number + 1, JSON.stringify(group.map(({ delta }) => delta))],
        ['DELETE FROM entries WHERE number <= ?', Math.min(...this.#synced)],
      ]
      await post(`${this.#init.log.leader.url}/db/execute?transaction&noparse`, entry, AS_NODE)
      this.#number += 1
      for (const { done } of group) done()
    }
    this.#isLogging = false
  }

  #recall({ name, borrowers }: Sleeper): readonly Promise<string>[] {
    const responses = [...borrowers].map((node) => this.#send(node, [name, 'recall', '']))
    borrowers.clear()
    return responses
  }

  #onApplied(sleeper: Sleeper): void {
    sleeper.index += 1
    this.#unsynced.add(sleeper)
  }

  /** A follower reads its own replica of the log, so a write costs no message between the nodes. */
  async #follow(): Promise<never> {
    const log = new DatabaseSync(this.#init.log.path, { readOnly: true, timeout: 1_000 })
    const newer = log.prepare('SELECT number, deltas FROM entries WHERE number > ? ORDER BY number')
    for (;;) {
      await pause(FOLLOW_EVERY_MS)
      for (const { number, deltas } of newer.all(this.#number) as { number: number; deltas: string }[]) {
        for (const delta of JSON.parse(deltas) as Delta[]) {
          const { sleeper } = this.get(delta.database)
          if (delta.index !== sleeper.index + 1) throw new Error(`${sleeper.name} lacks a delta before ${delta.index}`)
          this.#use(sleeper).apply(delta)
          this.#onApplied(sleeper)
        }
        this.#number = number
      }
    }
  }

  /** The writer deletes an entry when each node has synced it. */
  async #keepSyncing(): Promise<never> {
    for (;;) {
      await pause(SYNC_EVERY_MS)
      const [number, due] = [this.#number, [...this.#unsynced]]
      if (due.length === 0) continue
      this.#unsynced.clear()
      for (const { file } of due) await file.sync()
      await writeFile(join(this.#init.directory, '.synced'), String(number), { flush: true })
      if (this.#node === this.#writer) this.#synced[this.#node] = number
      else await this.#send(this.#writer, ['', 'synced', `${this.#node} ${number}`])
    }
  }
}
