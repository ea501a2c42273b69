import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ROOT } from '../bootstrap/paths.mjs'
import { measureProcessorTime } from './processor-time.mjs'

/**
 * V8 optimizes a function after ten times the usual work. Otherwise its compiler takes a quarter of the processor time of a node
 * that runs for a minute. The testkit passes this option on. Its name has changed after Node.js 20.
 */
const OPTIMIZE_LATER = process.versions.node.startsWith('20.')
  ? '--interrupt-budget=1350000'
  : '--invocation-count-for-turbofan=30000'
/** V8 would drop the code of a node's start, so the node could not leave a complete code cache for later nodes. */
const KEEP_CODE = '--no-flush-bytecode'
const JEST = [
  OPTIMIZE_LATER,
  KEEP_CODE,
  '--experimental-vm-modules',
  '--no-warnings',
  join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js'),
]
const GROUP = fileURLToPath(new URL('./group.mjs', import.meta.url))
const GROUP_ARGUMENTS = ['--forceExit', `--roots=${dirname(GROUP)}`, '--testMatch=**/group.mjs']

/** What a file adds to its group's time before its first test begins. */
const LOAD_SECONDS = 0.3

/**
 * Runs jest on the files of a job, and ends it after `limitMs`.
 * @returns `{ tests, output, seconds, processorSeconds, shares }`. A test is `{ path, name, status, message }`. If jest fails outside the
 * tests, each file of the job gets one failed test. So does a file without tests. `shares` has each file's part of the time, by its path.
 */
export const runJob = async (job, { env, limitMs }) => {
  const [{ folder }] = job.files
  const files = job.files.map(({ file }) => file)
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-tally-'))
  const [tally, durations, log] = ['tally.json', 'durations', 'output'].map((name) => join(directory, name))
  const isGroup = files.length > 1
  const selection = isGroup ? GROUP_ARGUMENTS : ['--runTestsByPath', ...files]
  const startedAtMs = performance.now()
  // A pipe would stay open as long as any process that a test has left behind.
  const output = openSync(log, 'w')
  const child = spawn(process.execPath, [...JEST, '--runInBand', ...selection], {
    cwd: folder,
    env: {
      ...env,
      DBCLUSTER_TEST_TALLY: tally,
      DBCLUSTER_TEST_DURATIONS: durations,
      DBCLUSTER_TEST_GROUP: JSON.stringify(files),
    },
    stdio: ['ignore', output, output],
    detached: true,
    timeout: Math.ceil(limitMs),
    killSignal: 'SIGKILL',
  })
  closeSync(output)
  const cleanUp = () => {
    killGroup(child.pid)
    rmSync(directory, { recursive: true, force: true })
  }
  process.once('exit', cleanUp)
  const endMeasurement = measureProcessorTime(child.pid)
  const [code, signal] = await once(child, 'exit')
  const seconds = (performance.now() - startedAtMs) / 1000
  const tests = (existsSync(tally) ? JSON.parse(readFileSync(tally, 'utf8')) : []).map(({ titles, ...test }) => {
    const [file, ...names] = isGroup ? titles : [...files, ...titles]
    return { ...test, path: job.files.find((one) => one.file === file)?.path, name: names.join(' ') }
  })
  const fail = ({ path }, message) => tests.push({ path, name: '', status: 'failed', message })
  if (code !== 0 && !tests.some(({ path, status }) => path !== undefined && status === 'failed')) {
    const message = child.killed
      ? 'reached its time limit'
      : `jest ended with ${signal ?? `code ${code}`}; see its output above`
    for (const file of job.files) fail(file, message)
  }
  for (const file of job.files) if (!tests.some(({ path }) => path === file.path)) fail(file, 'ran no test')
  const shares = sharesOf(job.files, durations)
  const result = { tests, output: readFileSync(log, 'utf8'), seconds, processorSeconds: endMeasurement(), shares }
  process.off('exit', cleanUp)
  cleanUp()
  return result
}

const sharesOf = (files, durations) => {
  const lines = existsSync(durations) ? readFileSync(durations, 'utf8').split('\n').slice(0, -1) : []
  const seconds = new Map(lines.map((line) => JSON.parse(line)))
  const weightOf = ({ file }) => LOAD_SECONDS + (seconds.get(file) ?? 0)
  const total = files.reduce((sum, file) => sum + weightOf(file), 0)
  return Object.fromEntries(files.map((file) => [file.path, weightOf(file) / total]))
}

const killGroup = (pid) => {
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // No process is left.
  }
}
