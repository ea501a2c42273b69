import { build } from '../bootstrap/build.mjs'
import { ensureInstalled } from '../bootstrap/install.mjs'
import { jobOfFile, jobsOf } from './jobs.mjs'
import { LANES_MAX, runQueue } from './queue.mjs'
import { runJob } from './run-job.mjs'
import { failuresOf, jobLine, verdictOf } from './summary.mjs'
import { longestFirst, timesLine } from './times.mjs'

const MINUTE_MS = 60_000
/** A job that hangs is ended after this time, for each repetition. */
const JOB_LIMIT_MS = 20 * MINUTE_MS * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
/** All variants of a file take up to this many times as long as the first. */
const VARIANTS_FACTOR = 5
/** Jobs that run when the time is up may take this much longer. The summary must come before `.ci/run` ends the runner. */
const GRACE_MS = MINUTE_MS

const print = (text) => process.stdout.write(`${text}\n`)

/** Installs, and builds the programs that the files start. Resolves to a failed verdict if that fails. */
export const prepareTests = async (files, env) => {
  // Jobs have process groups of their own, which a handler of `exit` ends.
  for (const [signal, code] of Object.entries({ SIGHUP: 129, SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => process.exit(code))
  // Long tests attack nodes with a program that imports the built network package.
  const libraries = files.some(({ isLong }) => isLong) ? ['@dbcluster/network'] : []
  const isReady =
    env.DBCLUSTER_APPS_BUILT === '1' ||
    ((await ensureInstalled(env)) === 0 && (await build(['node', 'gateway', 'dbcluster', ...libraries], env)) === 0)
  return isReady ? undefined : { passed: 0, failed: 1, lines: ['FAILED: the install or the build'] }
}

/**
 * Runs test files and reports each job when it ends. Tests kill processes on a busy machine. So a file that failed runs once more,
 * alone, with the same seed.
 * @param init `minutes`: no first try begins after this time. `verbose`: also print the output of jobs that pass. `times`: print
 * the lines that `pnpm test:record` reads. `onPassed(path, verdict)`: called as soon as a file has passed
 * @returns the verdict of each file
 */
export const runTests = async (files, init) => {
  const { minutes = Number.POSITIVE_INFINITY, graceMs = GRACE_MS, atOnce, verbose, times, onPassed } = init
  const untilMs = performance.now() + minutes * MINUTE_MS
  const env = { DBCLUSTER_TEST_VARIANTS: 'first', ...init.env, DBCLUSTER_APPS_BUILT: '1' }
  const jobLimitMs = JOB_LIMIT_MS * (env.DBCLUSTER_TEST_VARIANTS === 'all' ? VARIANTS_FACTOR : 1)
  /** The tests of each try, by the path of their file. */
  const tries = new Map(files.map(({ path }) => [path, []]))
  const hasFailed = ({ path }) => failuresOf(tries.get(path).at(-1) ?? []).length > 0
  const run = async (job, lane, isRetry = false) => {
    const leftMs = untilMs - performance.now()
    if (leftMs <= (isRetry ? -graceMs : 0)) return
    const result = await runJob(job, {
      env: { ...env, DBCLUSTER_TEST_LANE: `${lane}/${LANES_MAX}` },
      limitMs: Math.min(jobLimitMs, leftMs + graceMs),
    })
    for (const { path } of job.files) tries.get(path).push(result.tests.filter((test) => test.path === path))
    print(jobLine(job, result))
    if (verbose || job.files.some(hasFailed)) print(result.output)
    const passed = job.files.filter(({ path }) => verdictOf(path, tries.get(path)).failed === 0)
    for (const { path } of passed) onPassed?.(path, verdictOf(path, tries.get(path)))
    // A file that skipped tests took less than it costs.
    const whole = passed.filter(({ path }) =>
      tries
        .get(path)
        .at(-1)
        .every(({ status }) => status === 'passed'),
    )
    if (times && result.processorSeconds !== undefined && whole.length > 0) print(timesLine(whole, result))
  }
  await runQueue(longestFirst(jobsOf(files)), run, atOnce)

  const failed = files.filter(hasFailed)
  if (failed.length > 0) print('running the failed files once more, one at a time')
  await runQueue(failed.map(jobOfFile), (job, lane) => run(job, lane, true), 1)
  return files.map(({ path }) => verdictOf(path, tries.get(path)))
}
