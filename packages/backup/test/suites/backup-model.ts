import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDbClusterError } from '@dbcluster/protocol'
import type { Backups } from '../../src/backups.js'
import { recordKeyOf } from '../../src/catalog/backup-name.js'
import {
  chooseCopy,
  createBackups,
  DATABASE,
  DAY_MS,
  fetchContent,
  HOUR_MS,
  KEEP_MS,
  signal,
} from '../support/backup-node.js'
import { MemoryStore, type StoreCall, storeIsDown } from '../support/memory-store.js'
import { Cluster, type Member, type Random, SKEW_MS } from '../support/model/cluster.js'
import { Oracle } from '../support/model/oracle.js'
import { playSeeds } from '../support/model/play-seeds.js'

const STEPS = 60
const MINUTE_MS = 60_000
const PAUSES_MS = [MINUTE_MS, 25 * MINUTE_MS, 2 * HOUR_MS, 2 * HOUR_MS, 2 * DAY_MS, 12 * DAY_MS, 31 * DAY_MS]

/**
 * Plays random months in the life of a database against the real backups of three nodes, one history for each seed.
 * With `hasDeltas`, most writes to a sleeper do not wake it.
 * @throws Error with the seed, the fault and the steps that led to it
 */
export const playBackupModel = (firstSeed: number, count: number, { hasDeltas = false } = {}): Promise<void> =>
  playSeeds(firstSeed, count, (random) => new Play(random, hasDeltas))

/** One history. */
class Play {
  readonly folder = mkdtempSync(join(tmpdir(), 'dbcluster-model-'))
  readonly steps: string[] = []
  readonly #random: Random
  readonly #hasDeltas: boolean
  readonly #cluster: Cluster
  readonly #oracle: Oracle
  readonly #store = new MemoryStore()
  readonly #nodes = new Map<Member, Backups>()
  readonly #faults: string[] = []
  /** Of 100 calls to the store. */
  #failing = 0
  /** Starts all nodes from the last copy of their disks. */
  #goBack: (() => void) | undefined

  constructor(random: Random, hasDeltas: boolean) {
    this.#hasDeltas = hasDeltas
    this.#random = random
    this.#cluster = new Cluster(random)
    this.#oracle = new Oracle(this.#cluster)
    this.#store.before = (call) => this.#beforeCall(call)
    this.#store.after = (call) => this.#afterChange(call)
  }

  async run(): Promise<void> {
    const actions = Object.entries(this.#actions()).flatMap(([name, [weight, act]]) =>
      Array.from({ length: weight }, () => ({ name, act })),
    )
    for (let step = 0; step < STEPS; step += 1) {
      const { name, act } = this.#pick(actions)
      const member = this.#pick(this.#cluster.members)
      this.steps.push(`${name} ${member.id}`)
      this.#cluster.pass(1_000)
      await act(member)
      await this.#restore(Number.POSITIVE_INFINITY)
      await this.#restore(this.#oracle.earliestMs + this.#random(2) * this.#random(KEEP_MS))
      this.#throwFault()
    }
    await this.#settle()
    this.#throwFault()
  }

  #actions(): Record<string, readonly [weight: number, act: (member: Member) => unknown]> {
    const cluster = this.#cluster
    return {
      write: [10, () => (this.#hasDeltas && this.#random(8) > 0 ? cluster.writeAsleep() : cluster.write())],
      read: [2, () => cluster.read()],
      sleep: [3, () => cluster.sleep()],
      delete: [2, () => cluster.delete()],
      replace: [1, () => [cluster.delete(), cluster.write()]],
      recover: [1, (member) => cluster.recover(member)],
      copyDisks: [
        2,
        () => {
          this.#goBack = cluster.copyDisks()
        },
      ],
      setBack: [1, () => this.#setBack()],
      stop: [3, (member) => [cluster.stop(member), this.#nodes.delete(member)]],
      start: [4, (member) => cluster.start(member)],
      wait: [10, () => this.#wait(this.#pick(PAUSES_MS))],
      clean: [2, (member) => member.isUp && this.#clean(member)],
      backUpNow: [3, () => this.#backUpNow()],
      shiftClock: [3, () => cluster.shiftClock()],
      damage: [2, () => this.#damage()],
      changeStore: [2, () => this.#changeStore()],
    }
  }

  /** The nodes look at the store within seconds of their start. Some writes may come first. */
  async #setBack(): Promise<void> {
    if (this.#goBack === undefined) return
    this.#goBack()
    this.#nodes.clear()
    this.#failing = 0
    for (let writes = this.#random(4); writes > 0; writes -= 1) this.#cluster.write()
    await this.#wait(2 * SKEW_MS)
  }

  #changeStore(): void {
    this.#failing = this.#failing > 0 ? 0 : this.#pick([5, 20, 100])
  }

  /** Some nodes act before the pause, and all after it. */
  async #wait(durationMs: number): Promise<void> {
    for (const member of this.#cluster.up) if (this.#random(2) === 0) await this.#node(member).backUpDue()
    this.#cluster.pass(durationMs)
    for (const member of this.#cluster.up) {
      await this.#node(member).backUpDue()
      if (durationMs > DAY_MS) await this.#clean(member)
    }
  }

  #clean(member: Member): Promise<void> {
    return this.#node(member).deleteExpired(signal).catch(unlessStoreFailed)
  }

  async #backUpNow(): Promise<void> {
    const { state, up } = this.#cluster
    if (state === undefined || up[0] === undefined) return
    const saved = await this.#node(up[0]).backUpNow(DATABASE, { signal }).catch(unlessStoreFailed)
    if (saved !== undefined) this.#note(this.#oracle.judgeStored(state))
  }

  #damage(): void {
    const { entries } = this.#store
    const [key, backup] = [...this.#oracle.backups].at(-1 - this.#random(3)) ?? []
    if (key === undefined || backup === undefined || backup.isDamaged === true) return
    const file = key.replace('.json', '.sqlite.gz')
    const content = entries.get(file) ?? Buffer.alloc(0)
    backup.isDamaged = true
    this.#pick<() => unknown>([
      () => entries.delete(file),
      () => entries.set(file, content.subarray(0, 12)),
      () => entries.set(file, Buffer.alloc(content.length)),
      () => entries.set(key, Buffer.from('{"form')),
      () => [entries.delete(key), this.#oracle.backups.delete(key)],
    ])()
  }

  async #restore(atMs: number): Promise<void> {
    const backups = this.#node(this.#pick(this.#cluster.up))
    const quarantined = this.#cluster.quarantined()
    const choose = async () =>
      chooseCopy(backups, atMs, await backups.unpurged(DATABASE, [...quarantined.keys()], signal))
    const chosen = await choose().catch(unlessStoreFailed)
    if (chosen === undefined && this.#failing > 0) return
    const removed = [...quarantined].find(([{ quarantine }]) => quarantine === chosen?.info.quarantine)?.[1]
    const stored = chosen?.stored && this.#oracle.backups.get(recordKeyOf(chosen.stored))
    const copy = removed === undefined ? stored : { ...removed, atMs: removed.removedAtMs }
    try {
      const content = await fetchContent(backups, this.folder, chosen)
      if (content !== undefined && content !== copy?.content) this.#note(`a restore gave the content ${content}`)
      this.#note(this.#oracle.judgeRestore(atMs, { copy, failed: false }))
    } catch (error) {
      if (!isDbClusterError(error)) throw error
      if (error.code !== 'BACKUP_STORE_FAILED') this.#note(this.#oracle.judgeRestore(atMs, { copy, failed: true }))
    }
  }

  /** With all nodes and a store that works, everything gets its backup. Months later only the last backup is left. */
  async #settle(): Promise<void> {
    const cluster = this.#cluster
    this.steps.push('settle')
    this.#failing = 0
    for (const member of cluster.members) cluster.start(member)
    for (const member of cluster.members) await this.#clean(member)
    if (this.#hasDeltas && cluster.state !== undefined) {
      // Only a delta follows the last sleep, which the store has.
      cluster.sleep()
      for (let hours = 0; hours < 2; hours += 1) await this.#wait(2 * HOUR_MS)
      cluster.writeAsleep()
    }
    for (let hours = 0; hours < 4; hours += 1) await this.#wait(2 * HOUR_MS)
    // Only a check finds a file that has the right size and other bytes.
    const isRotten = this.#store.keys('.gz').some((key) => this.#store.entries.get(key)?.[0] === 0)
    const due = [...cluster.quarantined().values(), ...(cluster.state === undefined ? [] : [cluster.state])]
    for (const state of isRotten ? [] : due)
      if (state.position.estimated !== true) this.#note(this.#oracle.judgeStored(state))
    await this.#backUpNow()
    for (let months = 0; months < 2; months += 1) await this.#wait(KEEP_MS + DAY_MS)
    await this.#restore(Number.POSITIVE_INFINITY)
    const left = this.#store.keys().filter((key) => !key.endsWith('.setback'))
    if (left.length !== (cluster.state === undefined ? 0 : 3)) this.#note(`the store is left with ${left.join(' ')}`)
  }

  /** Calls fail, and another node may clean the store between the file and the record of a backup. */
  async #beforeCall({ method, key }: StoreCall): Promise<void> {
    this.#mayFail()
    if (method !== 'put' || !isRecord(key) || this.#random(4) > 0) return
    await this.#clean(this.#pick(this.#cluster.up))
    if (!this.#store.entries.has(key.replace('.json', '.sqlite.gz')))
      this.#note(`${key} was deleted while it was written`)
  }

  #afterChange({ method, key }: StoreCall): void {
    const { copied } = this.#cluster
    if (isRecord(key) && method === 'delete') this.#note(this.#oracle.judgeDeletion(key))
    if (isRecord(key) && method === 'put' && copied !== undefined) {
      const { taken_at } = JSON.parse(String(this.#store.entries.get(key))) as { readonly taken_at: string }
      this.#oracle.backups.set(key, { ...copied, atMs: Date.parse(taken_at) })
    }
    this.#mayFail()
  }

  #mayFail(): void {
    if (this.#failing > 0 && this.#random(100) < this.#failing) throw storeIsDown()
  }

  /** A node that was stopped remembers nothing. */
  #node(member: Member): Backups {
    const backups =
      this.#nodes.get(member) ?? createBackups(this.#store, this.folder, this.#cluster.componentsOf(member))
    this.#nodes.set(member, backups)
    return backups
  }

  /** The code under test catches errors, so faults are collected and thrown after the step. */
  #note(fault: string | undefined): void {
    if (fault !== undefined) this.#faults.push(fault)
  }

  #throwFault(): void {
    if (this.#faults.length > 0) throw new Error(this.#faults[0])
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random(items.length)] as T
  }
}

const isRecord = (key: string): boolean => key.startsWith('databases/') && key.endsWith('.json')

const unlessStoreFailed = (error: unknown): undefined => {
  if (!isDbClusterError(error) || error.code !== 'BACKUP_STORE_FAILED') throw error
}
