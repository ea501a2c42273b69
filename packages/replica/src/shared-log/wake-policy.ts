import { BurstDetector, Deadline, monotonicMs } from '@dbcluster/base'
import { SHARED_LOG_LEVEL, SHARED_LOG_SIZES, type StopRecord, sharedLogName } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { nodesOfVoters } from '../placement.js'
import type { SharedLogs } from './shared-logs.js'

/** A node is calm with fewer awake replicas than this, and fewer wakes in the last minute. So a small network never needs a log. */
const CALM = { awake: 8, wakes: 8, withinMs: 60_000 } as const
/** A write waits so long for its log to be created, to wake and to elect a writer. On a busy machine, wakes would be slower still. */
const WRITER_WITHIN_MS = 15_000
/** After such a wait in vain, writes wake their databases for this time. */
const NO_LOG_FOR_MS = 10_000
const POLL_MS = 20

type Components = Pick<DatabaseComponents, 'coordinator' | 'sharedLog'> & { readonly logs: SharedLogs }

/** Decides whether a write to a sleeper goes through a shared log, or wakes its database. */
export class WakePolicy {
  readonly #components: Components
  readonly #wakes = new BurstDetector(CALM.wakes, CALM.withinMs)
  readonly #logNames = new WeakMap<StopRecord['voters'], string>()
  /** The logs that writes wait for, or have waited for in vain, by name. */
  readonly #openings = new Map<string, Promise<void>>()

  constructor(components: Components) {
    this.#components = components
  }

  /** Counts a replica of this node that leaves its sleep. */
  onWake(): void {
    this.#wakes.record(monotonicMs())
  }

  /** The writer of a sleeper's log, if that is awake. */
  writerOf({ voters }: StopRecord): string | undefined {
    const { logs } = this.#components
    return logs.isUsed ? logs.log(this.#logNameOf(voters))?.writer : undefined
  }

  /**
   * The writer for a write to a sleeper. It creates and wakes the log if that pays.
   * @returns undefined if the database should wake @throws DbClusterError `TIMEOUT`, `CANCELLED`
   */
  async chooseWriter(stopped: StopRecord, deadline: Deadline): Promise<string | undefined> {
    const { coordinator, sharedLog } = this.#components
    if (sharedLog.mode === 'off' || coordinator.level < SHARED_LOG_LEVEL) return undefined
    const known = this.writerOf(stopped)
    if (known !== undefined) return known
    const isCalm = sharedLog.mode === 'on' && this.#isCalm(stopped)
    if (!isCalm && SHARED_LOG_SIZES.includes(stopped.voters.length)) await deadline.wait(this.#open(stopped))
    const writer = this.writerOf(stopped)
    if (writer === undefined) sharedLog.countWake(isCalm ? 'calm' : 'noLog')
    return writer
  }

  #isCalm({ voters }: StopRecord): boolean {
    const { coordinator, logs } = this.#components
    const { used = 0, waiting = 0 } = coordinator.places ?? {}
    const hasRoom = used < CALM.awake && waiting === 0 && !this.#wakes.isBurst(monotonicMs())
    return hasRoom && logs.log(this.#logNameOf(voters))?.database.isAwake !== true
  }

  #open(stopped: StopRecord): Promise<void> {
    const name = this.#logNameOf(stopped.voters)
    const forget = (): void => void this.#openings.delete(name)
    const opening =
      this.#openings.get(name) ??
      this.#awaitWriter(name, stopped).then(forget, () => void setTimeout(forget, NO_LOG_FOR_MS).unref())
    this.#openings.set(name, opening)
    return opening
  }

  /** @throws DbClusterError why the log has no writer */
  async #awaitWriter(name: string, { voters }: StopRecord): Promise<void> {
    const { coordinator, logs } = this.#components
    const deadline = new Deadline(WRITER_WITHIN_MS)
    try {
      await deadline.wait(coordinator.ask({ kind: 'createLog', voters: nodesOfVoters(voters) }))
      for (let log = logs.log(name); log?.writer === undefined; log = logs.log(name)) {
        void log?.database.wake()
        await deadline.pause(POLL_MS)
      }
    } finally {
      deadline.end()
    }
  }

  #logNameOf(voters: StopRecord['voters']): string {
    const name = this.#logNames.get(voters) ?? sharedLogName(nodesOfVoters(voters))
    this.#logNames.set(voters, name)
    return name
  }
}
