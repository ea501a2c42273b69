import { setMaxListeners } from 'node:events'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { RebuildComponents } from '@dbcluster/admin'
import { replaceDurably } from '@dbcluster/base'
import type { Coordinator } from '@dbcluster/coordinator'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { type FailedTest, FIRST_RECORD, nextTurn, readTestRecord, type TestRecord, withOutcome } from './test-record.js'
import { type Tested, testRestore } from './test-restore.js'

/** The first test leaves a node this long for its start. */
const START_MS = 10 * 60_000
const CONFIRM_AFTER_MS = 60_000
const REQUEST_MS = 50
const FAULT_MAX_CHARS = 400

/** The settings of {@link RestoreTests}. */
export interface RestoreTestsInit {
  /** The time between two tests. */
  readonly intervalMs: number
  /** The most requests that one test sends to the store. */
  readonly requestsMax: number
  /** The time between two requests. @default 50 */
  readonly requestMs?: number
  readonly dataDir: string
}

/** The collaborators of {@link RestoreTests}. */
export interface RestoreTestsComponents extends RebuildComponents {
  readonly coordinator: Pick<Coordinator, 'roster' | 'database' | 'databases'>
  readonly peerId: string
  readonly logger: Logger
  nowMs(): number
}

/** How the tests of one node are doing. It has ages, because the clocks of nodes differ. */
export interface RestoreTestsStatus {
  /** Absent: the node has finished no test yet. */
  readonly last?: { readonly ageMs: number; readonly hasPassed: boolean }
  /** The databases whose last test has failed. */
  readonly failed: readonly FailedTest[]
  /** For how long the node has tried to finish a test. */
  readonly lateMs: number
}

/** Tests the restore of one database in each interval, and goes round this node's share of all databases. DESIGN.md has the reasons. */
export class RestoreTests {
  readonly #init: RestoreTestsInit
  readonly #components: RestoreTestsComponents
  readonly #file: string
  readonly #stopping = new AbortController()
  #record = FIRST_RECORD
  /** When the last turn began, by the monotonic clock. */
  #beganMs = 0
  #running: Promise<void> | undefined

  constructor(init: RestoreTestsInit, components: RestoreTestsComponents) {
    this.#init = init
    this.#components = components
    this.#file = join(init.dataDir, 'restore-tests.json')
    // Each waiting request to the store listens to it.
    setMaxListeners(0, this.#stopping.signal)
  }

  /** Continues where the last run of this node has stopped. The backups must have started first. */
  async start(): Promise<void> {
    this.#record = await readTestRecord(this.#file, this.#components.logger)
    this.#beganMs = performance.now()
    this.#running ??= this.#run()
  }

  /** Cancels a test in progress. The next run repeats it. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running
  }

  status(): RestoreTestsStatus {
    const { last, unfinished } = this.#record
    const lateMs = unfinished === 0 ? 0 : (unfinished - 1) * this.#init.intervalMs + performance.now() - this.#beganMs
    const ageMs = Math.max(0, this.#components.nowMs() - (last?.atMs ?? 0))
    return { ...(last && { last: { ageMs, hasPassed: last.hasPassed } }), failed: this.#failed(), lateMs }
  }

  /** Runs the next test, if one is due. After {@link start}, a timer does that. */
  async turn(): Promise<void> {
    const { coordinator, peerId, logger, nowMs } = this.#components
    const members = coordinator.roster?.members.map((member) => member.peerId).sort() ?? []
    if (!members.includes(peerId)) return
    const before = { ...this.#record, turnAtMs: nowMs(), failed: this.#failed() }
    const names = coordinator.databases('').map((record) => record.name)
    const { name, record } = nextTurn(before, { names, rank: members.indexOf(peerId), members: members.length })
    if (name === undefined) return this.#save(record)
    this.#beganMs = performance.now()
    // The turn counts from its beginning, so that a node that keeps restarting sends no more requests.
    await this.#save({ ...before, unfinished: before.unfinished + 1 })
    const { fault: found, isPartial, requests } = await this.#test(name)
    if (coordinator.database(name) === undefined) return this.#save(record)
    const fault = found?.slice(0, FAULT_MAX_CHARS)
    if (fault === undefined)
      logger.info('A test of a restore has passed', { database: name, requests, partial: isPartial })
    else logger.error('A test of a restore has failed', { database: name, requests, reason: found })
    await this.#save(withOutcome(record, { name, fault, atMs: nowMs() }))
  }

  async #run(): Promise<void> {
    const [{ intervalMs }, { logger, nowMs }, { signal }] = [this.#init, this.#components, this.#stopping]
    // A clock that was ahead delays the first turn by one interval at most.
    let waitMs = Math.min(intervalMs, Math.max(START_MS, this.#record.turnAtMs + intervalMs - nowMs()))
    while (await pause(waitMs, true, { signal, ref: false }).catch(() => false)) {
      await this.turn().catch((error: unknown) => {
        if (!signal.aborted) logger.warn('A test of a restore could not be finished', { error: String(error) })
      })
      waitMs = intervalMs
    }
  }

  /** @throws DbClusterError `BACKUP_STORE_FAILED`, which says nothing about this database. The next turn tests it again */
  async #test(name: string): Promise<Partial<Tested>> {
    const [{ dataDir, intervalMs, requestsMax, requestMs = REQUEST_MS }, { signal }] = [this.#init, this.#stopping]
    const directory = join(dataDir, 'transfers', 'restore-test')
    const limits = { requestsMax, requestMs, confirmAfterMs: Math.min(CONFIRM_AFTER_MS, intervalMs) }
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 })
      return await testRestore(this.#components, { name, ...limits }, { directory, signal, report: () => undefined })
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      if (signal.aborted || error.code === 'BACKUP_STORE_FAILED') throw error
      return { fault: `this node cannot restore it: ${error.message}` }
    } finally {
      await rm(directory, { recursive: true, force: true })
    }
  }

  /** A deleted database is not tested again, so its failure is over. */
  #failed(): readonly FailedTest[] {
    return this.#record.failed.filter(({ name }) => this.#components.coordinator.database(name) !== undefined)
  }

  #save(record: TestRecord): Promise<void> {
    this.#record = record
    return replaceDurably(this.#file, JSON.stringify(record))
  }
}
