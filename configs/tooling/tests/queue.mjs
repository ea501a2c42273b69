import { availableParallelism, cpus, totalmem } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'

const PROCESSORS = availableParallelism()
/** A cluster of three nodes with its test, at its peak. */
const JOB_BYTES = 2.5 * 1024 ** 3
/** More jobs would leave each too few ports. */
export const LANES_MAX = 8

/** Many tests mostly wait. So the queue adds a job when the processors were less busy than this share for one period. */
const BUSY_SHARE = 0.8
const PERIOD_MS = 1_500
const SAMPLE_MS = 100

const busyMs = () => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0)

/**
 * Calls `run(job, lane)` for the jobs in their order: one for each processor, and more while processors are idle. Jobs that run at the
 * same time have different lanes, from 0 to below `LANES_MAX`.
 * @param atOnce a fixed number of jobs at the same time
 */
export const runQueue = async (jobs, run, atOnce) => {
  const most = atOnce ?? Math.min(LANES_MAX, 2 * PROCESSORS + 1, Math.ceil(totalmem() / JOB_BYTES))
  const least = atOnce ?? Math.min(PROCESSORS, most)
  const running = new Map()
  const waitForRoom = async () => {
    const samples = []
    while (running.size >= least) {
      samples.push({ atMs: performance.now(), busyMs: busyMs() })
      if (samples.length > PERIOD_MS / SAMPLE_MS) {
        const [from, to] = [samples.shift(), samples.at(-1)]
        const share = (to.busyMs - from.busyMs) / (to.atMs - from.atMs) / PROCESSORS
        if (share < BUSY_SHARE && running.size < most) return
      }
      await pause(SAMPLE_MS)
    }
  }
  for (const job of jobs) {
    await waitForRoom()
    let lane = 0
    while (running.has(lane)) lane += 1
    running.set(
      lane,
      run(job, lane).then(() => void running.delete(lane)),
    )
  }
  await Promise.all(running.values())
}
