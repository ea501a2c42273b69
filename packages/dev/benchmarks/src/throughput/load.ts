/**
 * The program that sends the load: a process of its own, since what it takes of the processor must not slow down the
 * process that watches. Each message is a {@link Turn}, and is answered with a {@link TurnReport} or the text of an error.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { watchProcessorTime } from '../processor-time.js'
import { Samples } from '../samples.js'
import { type Address, type Protocol, protocolOf } from './protocols.js'
import { ROWS, WORKLOADS, type WorkloadName } from './workloads.js'

/** So many seconds of one workload. */
export interface Turn {
  readonly address: Address
  readonly workload: WorkloadName
  /** Requests on their way at any time, each on a connection of its own. */
  readonly connections: number
  readonly seconds: number
  /** Processes whose processor time is measured, by what they do. */
  readonly processes: Readonly<Record<string, readonly number[]>>
}

/** What came of a turn. */
export interface TurnReport {
  readonly requests: number
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  /** All requests, those before and after the measured time too. */
  readonly sent: number
  /** Acknowledged inserts, those before and after the measured time too. */
  readonly inserted: number
  /** Processor time in the measured time; that of this program is `load`. */
  readonly cpuMs: Readonly<Record<string, number>>
}

/** After this time every connection is open and the queues are full. */
const SETTLE_MS = 200
/** A turn lasts longer when the machine is so busy that fewer came. */
const LEAST_ANSWERS = 10
/** Answers from one comparison to the next. A prime, so that all questions get their turn. */
const SAMPLE = 97

const protocols = new Map<string, Promise<Protocol>>()

const run = async ({ address, workload, connections, seconds, processes }: Turn): Promise<TurnReport> => {
  const id = JSON.stringify(address)
  const protocol = await (protocols.get(id) ?? protocols.set(id, protocolOf(address)).get(id))
  if (protocol === undefined) throw new Error(`no protocol for ${id}`)
  const questions = Array.from({ length: ROWS }, (_, at) => {
    const question = WORKLOADS[workload].ask(at + 1)
    return { ...question, request: protocol.prepare(question) }
  })
  const samples = new Samples()
  const state = { asked: 0, inserted: 0, measuring: false, ended: false }
  const lines = Array.from({ length: connections }, () => protocol.connect())
  const keepAsking = async (line: (typeof lines)[number]): Promise<void> => {
    while (!state.ended) {
      state.asked += 1
      const at = state.asked
      const question = questions[at % ROWS]
      const startedMs = performance.now()
      const answer = await line.ask(question?.request)
      if (state.measuring) samples.add(performance.now() - startedMs)
      if (question?.kind === 'insert') state.inserted += 1
      if (at % SAMPLE === 1 && !question?.isRight(protocol.outcome(answer)))
        throw new Error(`a wrong answer to ${JSON.stringify(question)}: ${JSON.stringify(answer)}`)
    }
  }
  const work = Promise.all(lines.map(keepAsking))
  await Promise.race([work, pause(SETTLE_MS)])
  const [usedSince, startedMs] = [watchProcessorTime({ ...processes, load: [process.pid] }), performance.now()]
  state.measuring = true
  do await Promise.race([work, pause(seconds * 1_000)])
  while (samples.count < LEAST_ANSWERS)
  state.measuring = false
  const [measuredMs, cpuMs] = [performance.now() - startedMs, usedSince()]
  state.ended = true
  await work
  for (const line of lines) line.close()
  return {
    requests: samples.count,
    perSecond: samples.count / (measuredMs / 1_000),
    p50Ms: samples.percentile(0.5),
    p99Ms: samples.percentile(0.99),
    sent: state.asked,
    inserted: state.inserted,
    cpuMs,
  }
}

process.on('message', (turn: Turn) => {
  run(turn).then(
    (report) => process.send?.({ report }),
    (error: unknown) =>
      process.send?.({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) }),
  )
})
