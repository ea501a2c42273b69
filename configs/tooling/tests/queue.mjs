import { availableParallelism, cpus, totalmem } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'

const PROCESSORS = availableParallelism()
/** A cluster of three nodes with its test, at its peak. */
const JOB_BYTES = 2.5 * 1024 ** 3
/** More jobs would leave each too few ports. */
export const LANES_MAX = 8
/** With more clusters, nodes miss their health checks when all start at once. */
const CLUSTERS_MAX = PROCESSORS + 1

/** Many tests mostly wait. So the queue adds a job when the processors were less busy than this share for one period. */
const BUSY_SHARE = 0.8
const PERIOD_MS = 1_500
const SAMPLE_MS = 100

const startsCluster = ({ files }) => files.some((file) => file.startsCluster)
const busyMs = () => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0)

/**
 * Calls `run(job, lane)` for the jobs in their order: one for each processor, and more while processors are idle. Jobs that run at the
 * same time have different lanes, from 0 to below `LANES_MAX`. A job with a cluster lets others pass while too many clusters run.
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
  const waiting = [...jobs]
  let clusters = 0
  while (waiting.length > 0) {
    await waitForRoom()
    const at = waiting.findIndex((job) => clusters < (atOnce ?? CLUSTERS_MAX) || !startsCluster(job))
    if (at === -1) {
      await Promise.race(running.values())
      continue
    }
    const [job] = waiting.splice(at, 1)
    let lane = 0
    while (running.has(lane)) lane += 1
    clusters += Number(startsCluster(job))
    const onEnd = () => {
      running.delete(lane)
      clusters -= Number(startsCluster(job))
    }
    running.set(lane, run(job, lane).then(onEnd))
  }
  await Promise.all(running.values())
}
