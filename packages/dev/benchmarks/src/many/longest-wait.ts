import { randomInt, randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { post } from '../post.js'
import { WORKLOADS } from '../throughput/workloads.js'
import { progress } from './progress.js'
import { STALL_MS, within } from './within.js'

/** Without pauses the writers would fill the processors, and the figure would be the length of that queue. */
const PAUSE_MAX_MS = 500
const RETRY_MS = 25
const { sql: INSERT } = WORKLOADS.insert.ask(1)
/** A retry after an unknown outcome may add its row twice. */
const COUNT = 'SELECT count(DISTINCT age) FROM events WHERE name = ?'

interface Fault {
  /** The node that goes. The writers use the others. */
  readonly leader: TestNode
  readonly databases: readonly string[]
  /** How long the writers go on after the fault. Before it, they warm up and then write for as long each. */
  readonly seconds: number
  strike(): Promise<void>
}

/**
 * Writes to each database before, during and after a fault.
 * @returns the longest time from a write's first attempt to its acknowledgement, from the fault on
 * @throws Error if a write is never acknowledged, or an acknowledged one is missing
 */
export const longestWaitMs = async (
  ours: TestCluster,
  { leader, databases, seconds, strike }: Fault,
): Promise<number> => {
  const others = ours.nodes.filter((node) => node !== leader)
  const urls = others.map(({ url }) => `${url}/v1/database/exec`)
  const name = randomUUID()
  const state = { longestMs: 0, ending: false, abandoned: false }
  const write = async (database: string, number: number): Promise<true> => {
    const body = { database, sql: INSERT, args: [name, number] }
    if (!state.abandoned)
      await within('a response', post(urls[randomInt(urls.length)] ?? '', body, { 'x-api-key': ours.key }))
    return true
  }
  const keepWriting = async (database: string) => {
    for (let written = 1; ; written += 1) {
      await pause(randomInt(PAUSE_MAX_MS))
      const [sinceMs, isLast] = [performance.now(), state.ending || state.abandoned]
      await eventually(`a write to ${database}`, () => write(database, written), {
        everyMs: RETRY_MS,
        limitMs: STALL_MS,
      })
      state.longestMs = Math.max(state.longestMs, performance.now() - sinceMs)
      if (isLast) return { database, written }
    }
  }
  const writers = Promise.all(databases.map(keepWriting)).finally(() => {
    state.abandoned = true
  })
  const meanwhile = (work: Promise<void>): Promise<unknown> => Promise.race([writers, work])
  try {
    for (const phase of ['in the warm-up', 'before the fault']) {
      await meanwhile(pause(seconds * 1_000))
      progress(`  longest wait ${phase}: ${state.longestMs.toFixed(0)} ms`)
      state.longestMs = 0
    }
    await meanwhile(strike())
    await meanwhile(pause(seconds * 1_000))
  } catch (error) {
    state.abandoned = true
    throw error
  }
  state.ending = true
  const statement = { sql: COUNT, args: [name] }
  for (const { database, written } of await writers) {
    const { rows } = await ours.ask(others[0]?.index ?? 0, { op: 'query', database, statement, consistency: 'strong' })
    if (Number(rows[0]?.[0]) !== written)
      throw new Error(`${database}: ${written} acknowledged writes, but ${rows[0]} rows`)
  }
  progress(`  longest wait: ${state.longestMs.toFixed(0)} ms`)
  return state.longestMs
}
