import { Worker } from 'node:worker_threads'

/** SQLite can fill about 10 MB in this time. */
const POLL_MS = 5
/** How often the parent is checked while the process has no work. */
const ASLEEP_POLL_MS = 1_000
/** Idle polls after which the thread sleeps. Waking it for each read would cost more than these polls. */
const IDLE_POLLS_MAX = 100

/** Values of the number that the two threads share. */
const ASLEEP = 0
const IDLE = 1
const BUSY = 2

/** Ends a process that has grown too much. The system would send SIGKILL, so the parent can distinguish the two. */
export const MEMORY_SIGNAL = 'SIGUSR2'

const WATCH = `const { parent, state, growthMaxBytes } = require('node:worker_threads').workerData
const limit = process.memoryUsage.rss() + growthMaxBytes
for (let idlePolls = 0; process.ppid === parent && process.memoryUsage.rss() <= limit; ) {
  if (idlePolls > ${IDLE_POLLS_MAX}) Atomics.compareExchange(state, 0, ${IDLE}, ${ASLEEP})
  const seen = Atomics.load(state, 0)
  const woke = Atomics.wait(state, 0, seen, seen === ${ASLEEP} ? ${ASLEEP_POLL_MS} : ${POLL_MS}) === 'ok'
  idlePolls = woke || seen === ${BUSY} ? 0 : idlePolls + 1
}
try {
  process.kill(process.pid, '${MEMORY_SIGNAL}')
} finally {
  process.kill(process.pid, 'SIGKILL')
}`

/** Runs synchronous work, during which the watchdog polls often. */
export type Watched = <T>(work: () => T) => T

/**
 * Starts a thread that kills this process when its parent has gone, or when its memory has grown by more than the limit. SQLite's
 * calls are synchronous, so only another thread can notice either. SQLite's own `hard_heap_limit` has no effect in this build.
 * @returns resolves when the thread runs
 */
export const startWatchdog = (growthMaxBytes: number): Promise<Watched> => {
  const state = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const worker = new Worker(WATCH, { eval: true, workerData: { parent: process.ppid, state, growthMaxBytes } })
  const watched: Watched = (work) => {
    if (Atomics.exchange(state, 0, BUSY) === ASLEEP) Atomics.notify(state, 0)
    try {
      return work()
    } finally {
      Atomics.store(state, 0, IDLE)
    }
  }
  return new Promise((resolve) =>
    worker.once('online', () => {
      worker.unref()
      resolve(watched)
    }),
  )
}

/** Makes this process end within a second after its parent. */
export const endWithParent = (): void => void startWatchdog(Number.POSITIVE_INFINITY)
