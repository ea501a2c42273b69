import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ROOT } from '../bootstrap/paths.mjs'
import { measureProcessorTime } from './processor-time.mjs'

const JEST = ['--experimental-vm-modules', '--no-warnings', join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js')]
const GROUP = fileURLToPath(new URL('./group.mjs', import.meta.url))
const GROUP_ARGUMENTS = ['--forceExit', `--roots=${dirname(GROUP)}`, '--testMatch=**/group.mjs']

/**
 * Runs jest on the files of a job, and ends it after `limitMs`.
 * @returns `{ tests, output, seconds, processorSeconds }`. A test is `{ file, name, status, message }`. If jest fails outside the tests,
 * each file of the job gets one failed test.
 */
export const runJob = async ({ folder, files }, { env, limitMs }) => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-tally-'))
  const [tally, log] = [join(directory, 'tally.json'), join(directory, 'output')]
  const isGroup = files.length > 1
  const selection = isGroup ? GROUP_ARGUMENTS : ['--runTestsByPath', ...files]
  const startedAtMs = performance.now()
  // A pipe would stay open as long as any process that a test has left behind.
  const output = openSync(log, 'w')
  const child = spawn(process.execPath, [...JEST, '--runInBand', ...selection], {
    cwd: folder,
    env: { ...env, DBCLUSTER_TEST_TALLY: tally, DBCLUSTER_TEST_GROUP: JSON.stringify(files) },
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
    return { ...test, file, name: names.join(' ') }
  })
  if ((code !== 0 || tests.length === 0) && !tests.some(({ status }) => status === 'failed')) {
    const message = child.killed
      ? 'reached its time limit'
      : `jest ended with ${signal ?? `code ${code}`}; see its output above`
    tests.push(...files.map((file) => ({ file, name: '', status: 'failed', message })))
  }
  const result = { tests, output: readFileSync(log, 'utf8'), seconds, processorSeconds: endMeasurement() }
  process.off('exit', cleanUp)
  cleanUp()
  return result
}

const killGroup = (pid) => {
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // No process is left.
  }
}
