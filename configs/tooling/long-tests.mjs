/**
 * Runs the files of long tests, each in a process of its own. The files of `acceptance` start clusters, so they run one after the other;
 * those of all other packages run beside them.
 */

import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { workspaceFolders } from './bootstrap/install.mjs'
import { ROOT } from './bootstrap/paths.mjs'
import { runCommand } from './bootstrap/run-command.mjs'
import { say } from './bootstrap/say.mjs'
import { describeFailures, withTally } from './tally.mjs'

const JEST = ['--experimental-vm-modules', '--no-warnings', join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js')]
/** A file that hangs is ended after this time, for each repetition. */
const FILE_LIMIT_MS = 30 * 60_000 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
/** These files run however little time there is, by package. They guard against lost data, or are the only tests of their subject. */
const ALWAYS = {
  acceptance: [
    'transactions',
    'steady',
    'failures',
    'tenants',
    'upgrade',
    'libsql',
    'shell',
    'sql',
    'files',
    'moments',
  ],
  backup: ['backup-model', 'history-model'],
  cli: ['commands'],
  dashboard: ['dashboard'],
  network: ['peers'],
  node: ['seeds'],
  query: ['tenants', 'exports', 'definitions', 'two-sqlites'],
  rqlite: ['security', 'security-change', 'seeds', 'recovered-history', 'replica-host', 'other-versions'],
  serving: ['serving-processes'],
  sql: ['differential', 'engines'],
}

/**
 * Long tests kill processes and count seconds on machines that others use too. So a file that failed runs once more, alone, and is
 * named as unstable if it passes then.
 * @param init `packages`: their names, or none for all. `minutes`: the runner starts no file after this time
 */
export const runLongTests = async ({ env, packages, minutes = Number.POSITIVE_INFINITY }) => {
  const untilMs = Date.now() + minutes * 60_000
  const results = new Map()
  const runInTurn = async (files) => {
    for (const file of files) if (file.isAlways || Date.now() < untilMs) results.set(file, await runFile(file, env))
  }
  const files = inOrder(longFiles(packages))
  const isAcceptance = ({ folder }) => basename(folder) === 'acceptance'
  await Promise.all([runInTurn(files.filter(isAcceptance)), runInTurn(files.filter((file) => !isAcceptance(file)))])
  for (const [file, first] of results) {
    if (first.failed === 0) continue
    say(`running ${file.path} once more`)
    const again = await runFile(file, env)
    results.set(file, again)
    const verdict = again.failed === 0 ? 'UNSTABLE, passed at the second try' : `${again.failed} failed`
    process.stdout.write(`${file.path}: ${verdict}\n${describeFailures((again.failed === 0 ? first : again).failures)}`)
  }
  const skipped = files.filter((file) => !results.has(file))
  for (const { path } of skipped) process.stdout.write(`not begun within ${minutes} min: ${path}\n`)
  const sum = (key) => [...results.values()].reduce((total, result) => total + result[key], 0)
  return { passed: sum('passed'), failed: files.length === 0 ? 1 : sum('failed'), skipped: skipped.length }
}

const longFiles = (packages) =>
  workspaceFolders().flatMap((folder) => {
    const { name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    const long = join(folder, 'test', 'long')
    if (!existsSync(long) || (packages.length > 0 && !packages.includes(name))) return []
    return readdirSync(long)
      .filter((file) => file.endsWith('.test.ts'))
      .map((file) => ({
        folder,
        path: relative(ROOT, join(long, file)),
        isAlways: ALWAYS[basename(folder)]?.includes(basename(file, '.test.ts')) ?? false,
      }))
  })

/** The order depends on the commit. So a slow machine runs other files for each commit, and the same ones for the same commit. */
const inOrder = (files) => {
  const commit = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, encoding: 'utf8' }).stdout
  const rank = ({ path, isAlways }) => (isAlways ? '' : createHash('sha256').update(`${commit}${path}`).digest('hex'))
  return files.toSorted((a, b) => rank(a).localeCompare(rank(b)))
}

/** Shows the output of a file in one piece, when it has ended. */
const runFile = ({ folder, path }, env) =>
  withTally(env, async (tallyEnv, countsOf) => {
    const lines = []
    const options = { cwd: folder, env: tallyEnv, onLine: (line) => lines.push(line), limitMs: FILE_LIMIT_MS }
    const code = await runCommand(process.execPath, [...JEST, '--runTestsByPath', join(ROOT, path)], options)
    process.stdout.write(`--- ${path}\n${lines.join('\n')}\n`)
    if (code === 130 || code === 143) process.exit(code)
    const counts = countsOf(folder)
    if (counts !== undefined && (code === 0 || counts.failed > 0)) return counts
    return { passed: counts?.passed ?? 0, failed: 1, failures: [{ file: path, message: `ended with code ${code}` }] }
  })
