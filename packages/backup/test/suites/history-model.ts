import { isDbClusterError } from '@dbcluster/protocol'
import type { Backup } from '../../src/catalog/listing.js'
import { parsePurgeKey, purgedIndexOf } from '../../src/catalog/purge-mark.js'
import { parseSegmentName } from '../../src/history/segment-name.js'
import { DATABASE, DAY_MS, HISTORY, HOUR_MS, KEEP_MS, NETWORK, signal } from '../support/backup-node.js'
import { MemoryStore, storeIsDown } from '../support/memory-store.js'
import { FAR_MS } from '../support/model/clocks.js'
import type { Random } from '../support/model/cluster.js'
import { HistoryNetwork, type Restored } from '../support/model/history-network.js'
import { playSeeds } from '../support/model/play-seeds.js'

const STEPS = 60
/** It shares the packs, and nothing ever happens to it but writes and sleeps. */
const NEIGHBOUR = 'myapp_orders'
const PAUSES_MS = [60_000, 25 * 60_000, 2 * HOUR_MS, DAY_MS, 3 * DAY_MS]

/**
 * Plays random weeks of a database against the real histories of three nodes. Each moment in the window must restore what the
 * database held then, or fail as a gap; and a gap needs a log that was cut against its hold, a recovery, a set-back, or a file that the store has refused.
 * A purge leaves no entry of its database, and each moment of the other one. A third of the plays begin without packs.
 * With `hasDeltas`, most writes to a sleeper do not wake it.
 */
export const playHistoryModel = (firstSeed: number, count: number, { hasDeltas = false } = {}): Promise<void> =>
  playSeeds(firstSeed, count, (random) => new Play(random, hasDeltas))

class Play {
  readonly steps: string[] = []
  readonly #store = new MemoryStore()
  readonly #net = new HistoryNetwork(this.#store)
  readonly folder = this.#net.folder
  readonly #random: Random
  /** What the database held from each time on. A deleted one counts with its last state. */
  readonly #truth: { readonly fromMs: number; readonly content: number }[] = []
  readonly #ofNeighbour: { readonly fromMs: number; readonly content: number }[] = []
  /** When entries were lost. Half of the plays cut no log, and have no recovery. */
  readonly #lossesMs: number[] = []
  readonly #birthsMs: number[] = []
  readonly #mayLose: boolean
  readonly #hasDeltas: boolean
  /** The node whose clock may be wrong. */
  readonly #erratic: number
  #wasClockWrong = false
  #purgedAtMs = 0
  #exists = false
  /** Starts all nodes from the last copy of their disks. */
  #goBack: (() => void) | undefined
  readonly #setBacksMs: number[] = []
  /** Of 100 calls to the store. */
  #failing = 0

  constructor(random: Random, hasDeltas: boolean) {
    this.#hasDeltas = hasDeltas
    this.#random = random
    this.#mayLose = random(2) === 0
    this.#erratic = random(3)
    const mayFail = (): void => {
      if (this.#failing > 0 && random(100) < this.#failing) throw storeIsDown()
    }
    Object.assign(this.#store, { before: mayFail, after: mayFail })
    this.#net.usePacks(random(3) > 0)
    this.#net.createsByFiles = random(3) > 0
    const lostOf100 = this.#pick([0, 0, 30])
    this.#net.losesReport = () => random(100) < lostOf100
  }

  async run(): Promise<void> {
    const actions = Object.entries(this.#actions()).flatMap(([name, [weight, act]]) =>
      Array.from({ length: weight }, () => ({ name, act })),
    )
    for (let step = 0; step < STEPS; step += 1) {
      if (!this.#exists) this.#write()
      const { name, act } = this.#pick(actions)
      const id = this.#pick([...this.#net.nodes.keys()])
      this.steps.push(`${name} ${id}`)
      this.#net.nowMs += 100
      await Promise.resolve(act(id)).catch(unlessStoreFailed)
      this.#net.nowMs += 100
      await this.#judge(this.#pick(this.#truth).fromMs + 5, false).catch(unlessStoreFailed)
    }
    await this.#settle()
  }

  #actions(): Record<string, readonly [weight: number, act: (id: number) => unknown]> {
    const net = this.#net
    const lose = (act: () => void): void => {
      if (!this.#mayLose) return
      this.#lossesMs.push(net.nowMs)
      act()
    }
    return {
      write: [12, () => this.#write()],
      writeNeighbour: [6, () => this.#writeNeighbour()],
      sleepNeighbour: [1, () => net.sleep(NEIGHBOUR)],
      upgrade: [1, () => net.keepsPacks || net.usePacks(true)],
      read: [2, () => net.read(this.#pick([1, 7_000]))],
      tick: [10, () => net.tick()],
      wait: [5, () => this.#wait(this.#pick(PAUSES_MS))],
      sleep: [3, () => net.sleep()],
      snapshot: [3, () => [net.snapshot(), net.snapshot({ name: NEIGHBOUR })]],
      elect: [2, (id) => net.elect(id)],
      // The other two replicas keep their logs, and at most one node is down.
      renew: [2, () => net.nodes.has(2) && net.renewReplica(2)],
      stop: [2, (id) => net.nodes.size > 2 && net.stop(id)],
      start: [3, () => net.start(this.#random(3))],
      cut: [1, () => lose(() => net.snapshot({ ignoresHolds: true }))],
      recover: [1, () => lose(() => net.recover())],
      copyDisks: [
        2,
        () => {
          this.#goBack = net.copyDisks()
        },
      ],
      setBack: [2, () => this.#setBack()],
      delete: [1, () => this.#delete()],
      replace: [1, () => this.#replace()],
      ship: [1, (id) => net.node(id).shipNow(DATABASE, signal)],
      shipEnded: [1, (id) => net.node(id).shipEnded(DATABASE, 1 + this.#random(4), signal)],
      backUpNow: [1, () => net.node(net.database().leader).backUpNow(DATABASE, { signal })],
      purge: [this.#random(2), () => this.#purge()],
      clean: [2, (id) => net.node(id).deleteExpired(signal)],
      shiftClock: [3, () => this.#shiftClock()],
      changeStore: [2, () => this.#changeStore()],
      ...(this.#hasDeltas && {
        sleepLonger: [5, () => net.sleep()],
        changeWriter: [2, (id) => net.database().isAsleep && Object.assign(net.database(), { leader: id })],
        toggleLog: [2, () => Object.assign(net, { hasWriter: !net.hasWriter })],
      }),
    }
  }

  #write(): void {
    if (!this.#exists) this.#birthsMs.push(this.#net.nowMs)
    const content = this.#net.write({ asDelta: this.#isDelta() })
    this.#truth.push({ fromMs: this.#net.nowMs - 10, content })
    this.#exists = true
  }

  #isDelta(): boolean {
    return this.#hasDeltas && this.#random(8) > 0
  }

  #writeNeighbour(): void {
    const content = this.#net.write({ name: NEIGHBOUR, asDelta: this.#isDelta() })
    this.#ofNeighbour.push({ fromMs: this.#net.nowMs - 10, content })
  }

  async #replace(): Promise<void> {
    const [content, endedMs] = [1 + this.#random(1_000_000), this.#net.nowMs]
    // The file is offered to the store only once.
    if (this.#failing > 0) this.#lossesMs.push(endedMs)
    await this.#net.replace(content)
    this.#birthsMs.push(endedMs)
    this.#truth.push({ fromMs: this.#net.nowMs, content })
  }

  /** The store has all writes until then. Of others it would have no trace, so no restore could report their loss. */
  async #setBack(): Promise<void> {
    const [net, failing] = [this.#net, this.#failing]
    if (!this.#mayLose || this.#goBack === undefined) return
    this.#failing = 0
    for (const id of [0, 1, 2]) if (!net.nodes.has(id)) net.start(id)
    await this.#wait(HOUR_MS)
    await this.#wait(HOUR_MS)
    this.#failing = failing
    this.#goBack()
    this.#setBacksMs.push(net.nowMs)
    this.#lossesMs.push(net.nowMs)
    this.#truth.push({ fromMs: net.nowMs, content: net.database().contentAt() })
  }

  /** How many set-backs the nodes have found. */
  get #found(): number {
    return this.#net.warnings.filter(({ message }) => message.includes('were set back')).length
  }

  #delete(): void {
    this.#net.delete()
    this.#exists = false
  }

  async #purge(): Promise<void> {
    this.#purgedAtMs = this.#net.nowMs
    await this.#net.node(this.#net.database().leader).purge(DATABASE, { signal })
    this.#expectPurged()
  }

  #expectPurged(): void {
    const marks = this.#store.keys('.purged').flatMap((key) => parsePurgeKey(key) ?? [])
    const left = this.#store.segments().filter((key) => {
      const name = parseSegmentName(key)
      return name !== undefined && name.writes > 0 && name.first <= purgedIndexOf(name.timeline, marks)
    })
    if (left.length > 0) throw new Error(`a purge has left ${left.join(' ')}`)
  }

  async #judgeNeighbour(): Promise<void> {
    for (const { fromMs, content } of this.#ofNeighbour) {
      if (fromMs < this.#net.nowMs - HISTORY.keepMs) continue
      const restored = await this.#net.restore(fromMs + 5, { database: NEIGHBOUR })
      if (restored === undefined && (await this.#mayRefuse(NEIGHBOUR, fromMs))) continue
      if (restored?.content !== content && !isUndated(restored))
        throw new Error(`at ${fromMs} the neighbour gave ${JSON.stringify(restored)}`)
    }
  }

  /** A wrong clock can leave open when a database began. A restore then refuses the moments before its first backup. */
  async #mayRefuse(database: string, atMs: number): Promise<boolean> {
    const backups = await this.#net.node(Math.min(...this.#net.nodes.keys())).list(database, signal)
    return this.#wasClockWrong && backups.every(({ takenAtMs }) => atMs < takenAtMs)
  }

  #shiftClock(): void {
    this.#wasClockWrong = true
    this.#net.clocks.skewsMs[this.#erratic] = this.#pick([FAR_MS, -FAR_MS, -HOUR_MS, 0])
    this.#net.clocks.exchange()
  }

  #changeStore(): void {
    this.#failing = this.#failing > 0 ? 0 : this.#pick([10, 100])
  }

  /** Nodes do not wait for hours before their next check. */
  async #wait(durationMs: number): Promise<void> {
    await this.#net.pass(HISTORY.intervalMs)
    await this.#net.pass(durationMs)
  }

  /** @param isSettled whether the nodes have had the time to store everything */
  async #judge(atMs: number, isSettled: boolean): Promise<void> {
    const net = this.#net
    const isKept = atMs > net.nowMs - HISTORY.keepMs && atMs > this.#purgedAtMs
    if (!isKept) return
    const heldAt = (timeMs: number): number => this.#truth.findLast(({ fromMs }) => fromMs <= timeMs)?.content ?? 0
    try {
      const restored = await net.restore(atMs)
      if (restored?.content === heldAt(atMs)) return
      if (isUndated(restored) || (restored === undefined && (await this.#mayRefuse(DATABASE, atMs)))) return
      const found = `at ${atMs} a restore gave ${JSON.stringify(restored)}, and the database held ${heldAt(atMs)}`
      if (isSettled && this.#lossesMs.length === 0) throw new Error(found)
      // The store may lack the moment. The restore must then say so, and give the true state of the time that it names.
      if (restored === undefined || (!isSettled && restored.notes[0]?.includes('may lack its last writes'))) return
      if (restored.notes.length === 0 || restored.content !== heldAt(restored.timeMs ?? 0)) throw new Error(found)
    } catch (error) {
      if (!isDbClusterError(error) || error.code !== 'HISTORY_GAP') throw error
      const fromMs = Date.parse(String(error.details?.from))
      // A log that was cut before the first image leaves the entries until that image without a beginning.
      const bornMs = this.#birthsMs.findLast((timeMs) => timeMs <= atMs) ?? 0
      const backups = await net.node(Math.min(...net.nodes.keys())).list(DATABASE, signal)
      const sinceMs = backups.some(({ takenAtMs }) => takenAtMs > bornMs && takenAtMs <= fromMs) ? fromMs : bornMs
      // So does a set-back, until the first image of the new lineage. A backup from before the set-back was found is not that image.
      const next = backups.find(({ takenAtMs }) => takenAtMs === Date.parse(String(error.details?.to)))
      const ofGeneration = backups.filter(({ generation }) => generation === next?.generation)
      const isFirstImage =
        lineageOf(ofGeneration[0]) < lineageOf(next) &&
        ofGeneration.find((one) => lineageOf(one) === lineageOf(next)) === next
      const awaitsImage = (setBackMs: number): boolean =>
        setBackMs <= atMs &&
        (isFirstImage || !backups.some(({ takenAtMs }) => takenAtMs > setBackMs && takenAtMs <= fromMs))
      if (isSettled && !this.#lossesMs.some((lossMs) => lossMs >= sinceMs) && !this.#setBacksMs.some(awaitsImage))
        throw new Error(`at ${atMs} there is a gap without a loss: ${error.message}`)
    }
  }

  /** With all nodes and a store that works, each moment is there. Months later, only the last image is left. */
  async #settle(): Promise<void> {
    const net = this.#net
    this.steps.push('settle')
    this.#failing = 0
    for (const id of [0, 1, 2]) if (!net.nodes.has(id)) net.start(id)
    if (this.#hasDeltas && this.#exists) {
      // Only a delta follows the last sleep, which the store has.
      net.sleep()
      await this.#wait(HOUR_MS)
      this.#write()
    }
    for (let hours = 0; hours < 2; hours += 1) await this.#wait(HOUR_MS)
    await net.node().deleteExpired(signal)
    for (const { fromMs } of this.#truth) await this.#judge(fromMs + 5, true)
    this.#expectPurged()
    await this.#judgeNeighbour()
    if (this.#setBacksMs.length === 0 && this.#found > 0)
      throw new Error('a node has found a set-back that did not happen')
    const backups = await net.node().list(DATABASE, signal)
    const gaps = await net.node().historyReader.gaps({ network: NETWORK, database: DATABASE, backups }, signal)
    if (gaps.length > 0 && this.#lossesMs.length === 0) throw new Error(`gaps without a loss: ${JSON.stringify(gaps)}`)
    for (let months = 0; months < 3; months += 1) {
      const [restored, last] = [await net.restore(), this.#truth.at(-1)]
      if ((months < 1 || this.#exists) && restored?.content !== last?.content)
        throw new Error(`the last state is ${JSON.stringify(restored)}`)
      await this.#wait(KEEP_MS + DAY_MS)
      await net.node().deleteExpired(signal)
    }
    const left = this.#store.keys('.json').filter((key) => key.includes(DATABASE))
    if (left.length !== Number(this.#exists)) throw new Error(`the store is left with ${left.join(' ')}`)
    const written = [...this.#store.entries.keys()].filter(
      (key) => key.startsWith('packs/') || (key.startsWith('history/') && !key.endsWith('-0-0.gz')),
    )
    if (written.length > 0) throw new Error(`the store is left with ${written.join(' ')}`)
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random(items.length)] as T
  }
}

/** Each set-back adds 1,000 to the `recovery` of later backups. */
const lineageOf = (backup: Backup | undefined): number => Math.floor((backup?.note?.position?.recovery ?? 0) / 1_000)

const unlessStoreFailed = (error: unknown): void => {
  if (!isDbClusterError(error) || error.code !== 'BACKUP_STORE_FAILED') throw error
}

/** A node that stores the writes of an earlier leader may not know whose clock has dated them. The restore then says so. */
const isUndated = (restored: Restored | undefined): boolean =>
  restored?.notes.some((note) => note.startsWith('a wrong clock')) === true
