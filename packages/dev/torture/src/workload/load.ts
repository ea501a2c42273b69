import { setTimeout as pause } from 'node:timers/promises'
import type { Database } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import type { NamedClient } from '../cluster/torture-cluster.js'
import type { HistoryWriter } from '../history/history-writer.js'
import { Random } from '../random.js'
import type { Choices } from './choices.js'
import { type LibsqlEndpoint, planTransaction, runTransaction } from './libsql.js'
import { outcomeOf } from './outcome.js'
import { type ClientInvocation, OTHER_VALUE, perform } from './perform.js'

/** For the creation of one database, on a busy machine. */
const OPEN_LIMIT_MS = 180_000
const PAUSE_MAX_MS = 160
/** Open transactions keep other writers waiting, so there are few of them. */
const LIBSQL_WORKERS = 2
const LIBSQL_PAUSE_MAX_MS = 600
const TIMEOUT_MS = 4_000
/** Some callers are less patient, so that time ends everywhere on the way of a request. */
const IMPATIENT_TIMEOUT_MS = 250
const IMPATIENT_SHARE = 0.05
/** One database after the other is mostly read for this time. Then follows one such time in which all are written as usual. */
const READ_PHASE_MS = 4_000
/** A follower gets a lease a second after a write, or sooner after many reads. */
const RARE_WRITE_PAUSE_MS = [400, 1_600] as const
const SWEEP_PAUSE_MS = [100, 700] as const
const READERS = 2
/** Leases are granted where reads outnumber writes. So a reader sends bursts, each to one node. */
const BURST_READS = 32
const PAUSE_IN_BURST_MS = [1, 10] as const
const PAUSE_AFTER_BURST_MS = [100, 400] as const

/** Settings of a load. */
export interface LoadInit {
  readonly seed: number
  readonly workers: number
  /** Whether one more worker sends writes that need temporary files. */
  readonly sweeps: boolean
  readonly databases: readonly string[]
  readonly clients: readonly NamedClient[]
  readonly endpoints: readonly LibsqlEndpoint[]
  readonly choices: Choices
  readonly history: HistoryWriter
}

/** The next operation of a worker. */
interface Choice {
  readonly database: string
  readonly via: string
  readonly invocation: ClientInvocation
}

/** Clients at work. */
export interface Load {
  /** Lets a database rest for a while. */
  rest(database: string): void
  resume(database: string): void
  /** Whether no operation on a database is in flight. */
  isIdle(database: string): boolean
  /** Stops, and resolves when every operation has ended. */
  stop(): Promise<void>
}

/** A handle on each database through each client; opened while all is well. */
export type Handles = ReadonlyMap<string, ReadonlyMap<string, Database>>

/** Opens every database through every client. @throws Error when one can't be had although nothing goes wrong */
export const openHandles = async (clients: readonly NamedClient[], databases: readonly string[]): Promise<Handles> => {
  const handles = new Map(clients.map(({ via }) => [via, new Map<string, Database>()]))
  for (const name of databases) {
    for (const { via, client } of clients) {
      const open = (): Promise<Database> => client.database(name)
      const db = await eventually(`${name} can be had through ${via}`, open, { limitMs: OPEN_LIMIT_MS })
      handles.get(via)?.set(name, db)
    }
  }
  return handles
}

/** Starts workers that do one thing after the other, until they are stopped. */
export const startLoad = (init: LoadInit, handles: Handles): Load => {
  const { choices, history, clients } = init
  const stopping = new AbortController()
  const resting = new Set<string>()
  /** The database of each process that waits for an answer. */
  const inFlight = new Map<number, string>()
  let nextProcess = 0
  const newProcess = (): number => {
    nextProcess += 1
    return nextProcess - 1
  }

  const startedMs = performance.now()
  const mostlyRead = (): string | undefined =>
    init.databases[Math.floor((performance.now() - startedMs) / READ_PHASE_MS) % (init.databases.length + 1)]

  /** Sends one operation after the other. @param choose returns undefined to leave one out */
  const repeat = async (
    random: Random,
    pauseMs: () => readonly [number, number],
    choose: () => Choice | undefined,
  ): Promise<void> => {
    let process = newProcess()
    while (!stopping.signal.aborted) {
      await pause(random.integer(...pauseMs()))
      const choice = choose()
      const timeoutMs = random.chance(IMPATIENT_SHARE) ? IMPATIENT_TIMEOUT_MS : TIMEOUT_MS
      if (choice === undefined) continue
      const { database, via, invocation } = choice
      const db = handles.get(via)?.get(database)
      if (db === undefined || resting.has(database)) continue
      history.add({ type: 'invoke', process, via, ...invocation })
      inFlight.set(process, database)
      const outcome = await carryOut(db, invocation, { process, timeoutMs })
      inFlight.delete(process)
      if (outcome === 'info') process = newProcess()
    }
  }

  const work = (random: Random): Promise<void> =>
    repeat(
      random,
      () => [1, PAUSE_MAX_MS],
      () => {
        const database = random.pick(init.databases)
        const { via } = random.pick(clients)
        const invocation = choices.next(random, database)
        return database === mostlyRead() && !('level' in invocation) ? undefined : { database, via, invocation }
      },
    )

  const writeRarely = (random: Random): Promise<void> =>
    repeat(
      random,
      () => RARE_WRITE_PAUSE_MS,
      () => {
        const [database, { via }] = [mostlyRead(), random.pick(clients)]
        return database === undefined ? undefined : { database, via, invocation: choices.rareWrite(random, database) }
      },
    )

  const sweep = (random: Random): Promise<void> =>
    repeat(
      random,
      () => SWEEP_PAUSE_MS,
      () => {
        const [database, { via }] = [random.pick(init.databases), random.pick(clients)]
        return database === mostlyRead() ? undefined : { database, via, invocation: choices.sweep(random, database) }
      },
    )

  const readOften = (random: Random): Promise<void> => {
    const atNodes = clients.filter(({ via }) => via.startsWith('http-'))
    let [via, reads] = ['', 0]
    const pauseMs = () => (reads % BURST_READS === 0 ? PAUSE_AFTER_BURST_MS : PAUSE_IN_BURST_MS)
    return repeat(random, pauseMs, () => {
      if (reads % BURST_READS === 0) via = random.pick(atNodes).via
      reads += 1
      const database = mostlyRead()
      return database === undefined ? undefined : { database, via, invocation: choices.weakRead(random, database) }
    })
  }

  const workWithLibsql = async (random: Random): Promise<void> => {
    while (!stopping.signal.aborted) {
      await pause(random.integer(1, LIBSQL_PAUSE_MAX_MS))
      const database = random.pick(init.databases)
      const endpoint = random.pick(init.endpoints)
      // Each transaction is a process of its own, and has the number of that process as its id.
      const process = newProcess()
      const plan = planTransaction(random, database, process)
      if (resting.has(database) || database === mostlyRead()) continue
      history.add({ type: 'invoke', process, via: endpoint.via, ...plan })
      inFlight.set(process, database)
      history.add({ process, ...(await runTransaction(endpoint, plan)) })
      inFlight.delete(process)
    }
  }

  const carryOut = async (
    db: Database,
    invocation: ClientInvocation,
    { process, timeoutMs }: { readonly process: number; readonly timeoutMs: number },
  ): Promise<'ok' | 'fail' | 'info'> => {
    try {
      const performed = await perform(db, invocation, timeoutMs)
      if (performed === OTHER_VALUE) {
        history.add({ type: 'fail', process, error: OTHER_VALUE })
        return 'fail'
      }
      history.add({ type: 'ok', process, ...performed })
      remember(choices, invocation, performed.output)
      return 'ok'
    } catch (thrown) {
      const outcome = outcomeOf(invocation, thrown)
      history.add({ process, ...outcome })
      return outcome.type
    }
  }

  const workers = [
    ...Array.from({ length: init.workers }, () => work),
    ...Array.from({ length: LIBSQL_WORKERS }, () => workWithLibsql),
    ...Array.from({ length: READERS }, () => readOften),
    writeRarely,
    ...(init.sweeps ? [sweep] : []),
  ]
  const working = workers.map((worker, at) => worker(new Random(init.seed * 1_000 + at + 1)))
  return {
    rest: (database) => void resting.add(database),
    resume: (database) => void resting.delete(database),
    isIdle: (database) => ![...inFlight.values()].includes(database),
    stop: async () => {
      stopping.abort()
      await Promise.all(working)
    },
  }
}

const remember = (choices: Choices, invocation: ClientInvocation, output: unknown): void => {
  if (invocation.f === 'register.read' && typeof output === 'number') choices.saw(invocation.key, output)
  if (invocation.f === 'register.write') choices.saw(invocation.key, invocation.value)
}
