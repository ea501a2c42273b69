import { attempt } from '../workspace.mjs'
import { jobOfFile } from './jobs.mjs'
import { LANES_MAX, runQueue } from './queue.mjs'
import { runJob } from './run-job.mjs'
import { jobLine, longestFirst } from './times.mjs'

const MINUTE_MS = 60_000
/** A job that hangs is ended after this time, for each repetition. */
const JOB_LIMIT_MS = 20 * MINUTE_MS * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
/** Jobs that run when the time is up may take this much longer. */
const GRACE_MS = 7 * MINUTE_MS

const print = (text) => process.stdout.write(`${text}\n`)
/** Costly random tests play a part of their seeds in a run. This number chooses the part, and stays the same for a commit. */
const partOfCommit = () => Number.parseInt(attempt('git', ['rev-parse', 'HEAD']).stdout?.slice(0, 4) || '0', 16)
const failuresOf = (tests) => tests.filter(({ status }) => status === 'failed')

/**
 * Runs jobs and reports each when it ends. Tests kill processes and count seconds on a busy machine. So a file that failed runs once
 * more, alone, and is named as unstable if it passes then.
 * @param init `minutes`: no first try begins after this time. `verbose`: also print the output of jobs that pass
 * @returns the numbers of passed and failed tests, and of skipped files
 */
export const runTests = async (jobs, { env, minutes = Number.POSITIVE_INFINITY, atOnce, verbose }) => {
  const untilMs = performance.now() + minutes * MINUTE_MS
  const common = { DBCLUSTER_TEST_PART: String(partOfCommit()), ...env, DBCLUSTER_APPS_BUILT: '1' }
  print(`DBCLUSTER_TEST_PART=${common.DBCLUSTER_TEST_PART}`)
  /** The tests of each try, by the path of their file. */
  const tries = new Map()
  /** What the second tries will take. They get half of the grace, and the rest is kept free before the time is up. */
  let retriesMs = 0
  const run = async (job, lane, isRetry = false) => {
    const leftMs = untilMs - performance.now()
    if (leftMs <= (isRetry ? -GRACE_MS : Math.max(0, retriesMs - GRACE_MS / 2))) return
    const result = await runJob(job, {
      env: { ...common, DBCLUSTER_TEST_LANE: `${lane}/${LANES_MAX}` },
      limitMs: Math.min(JOB_LIMIT_MS, leftMs + GRACE_MS),
    })
    print(jobLine(job, result))
    if (failuresOf(result.tests).length > 0) retriesMs += 1_000 * result.seconds
    if (verbose || failuresOf(result.tests).length > 0) print(result.output)
    for (const { name, files } of split(job))
      tries.set(name, [...(tries.get(name) ?? []), result.tests.filter(({ file }) => file === files[0])])
  }
  await runQueue(longestFirst(jobs), run, atOnce)

  const files = jobs.flatMap(split)
  const failed = files.filter(({ name }) => failuresOf(tries.get(name)?.[0] ?? []).length > 0)
  if (failed.length > 0) print('running the failed files once more, one at a time')
  await runQueue(failed, (job, lane) => run(job, lane, true), 1)
  const skipped = files.filter(({ name }) => !tries.has(name))
  for (const { name } of skipped) print(`SKIPPED, not begun within ${minutes} min: ${name}`)
  for (const { name } of failed) printFailures(name, tries.get(name))
  const tests = [...tries.values()].flatMap((ofFile) => ofFile.at(-1))
  const passed = tests.filter(({ status }) => status === 'passed').length
  return { passed, failed: failuresOf(tests).length, skipped: skipped.length }
}

const split = ({ folder, files }) => files.map((file) => jobOfFile({ folder, file }))

/** Failures are repeated at the end of the output, where they are easy to find. */
const printFailures = (path, tries) => {
  const last = failuresOf(tries.at(-1))
  print(`${path}: ${last.length === 0 ? 'UNSTABLE, passed at the second try' : `${last.length} failed`}`)
  for (const { name, message } of last.length === 0 ? failuresOf(tries[0]) : last)
    print(`  ${name}\n${message.replaceAll(/^/gm, '      ')}`)
}
