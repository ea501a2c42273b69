/**
 * `npm run test:release`: what CI has no time for. Every test file runs with a new seed, all its variants and twice its rounds. Then come
 * torture, the simulation, and all that installs from registries. It remembers each part that has passed, so a later call continues.
 */
import './bootstrap/check-node-version.mjs'
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { MEMORY, ROOT } from './bootstrap/paths.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'
import { say } from './bootstrap/say.mjs'
import { findTestFiles } from './tests/jobs.mjs'
import { readOptions } from './tests/read-options.mjs'
import { prepareTests, runTests } from './tests/run-tests.mjs'
import { finishWith } from './tests/summary.mjs'
import { attempt } from './workspace.mjs'

const usage = `npm run test:release -- [WORD...] [options]
  WORD         only the parts whose names contain it, such as torture or packages/sql
  --minutes=N  begin no part after this time. The next call continues
  --restart    forget what has passed, and take a new seed
  --seed=N     the same, with this seed`

const STATE = new URL('release-tests.json', MEMORY)
/** Tests count upwards from the seed, in 32 bits. */
const SEED_MAX = 2 ** 30

/** The arguments of `pnpm run` for each part that is no test file. */
const scriptsOf = (seed) => ({
  torture: ['torture', '--minutes', '20', '--seed', `${seed}`],
  'torture-of-machines': ['torture', '--minutes', '20', '--seed', `${seed}`, '--faults', 'machine'],
  'model-with-machines': ['test:machines'],
  simulation: ['sim', '--seeds', '1000', '--from', `${seed}`],
  throughput: ['bench', 'throughput', '--quick'],
  installs: ['check:install'],
  'installs-with-npm-12': ['check:install', '--npm', '12', 'tarball', 'registry', 'git-global'],
  'helper-for-tests': ['check:testing'],
  applications: ['check:applications'],
})

const options = { minutes: { type: 'string' }, restart: { type: 'boolean' }, seed: { type: 'string' } }
const { isWanted, minutes, restart, seed } = readOptions(
  { usage, options, allowPositionals: true },
  ({ values, positionals: words, integer }) => {
    const names = [...findTestFiles().map(({ path }) => path), ...Object.keys(scriptsOf(0))]
    const unknown = words.find((word) => !names.some((name) => name.includes(word)))
    if (unknown !== undefined) throw new Error(`no part has "${unknown}" in its name`)
    return {
      isWanted: (name) => words.length === 0 || words.some((word) => name.includes(word)),
      minutes: integer('minutes', 0, 10_000) ?? Number.POSITIVE_INFINITY,
      restart: values.restart,
      seed: integer('seed', 0, SEED_MAX),
    }
  },
)

const commit = attempt('git', ['rev-parse', '--short', 'HEAD']).stdout?.trim()
/** `passed` has the verdict of each part, with the commit that it ran on. */
const state =
  existsSync(STATE) && !restart && seed === undefined
    ? JSON.parse(readFileSync(STATE, 'utf8'))
    : { seed: seed ?? randomInt(SEED_MAX), passed: {} }
const save = () => writeFileSync(STATE, JSON.stringify(state))
const onPassed = (name, verdict) => {
  state.passed[name] = { ...verdict, commit }
  save()
}

const runScript = (name, args, env) => {
  const { status } = spawnSync('pnpm', ['run', ...args], { cwd: ROOT, env, stdio: 'inherit' })
  if (status !== 0) return { passed: 0, failed: 1, lines: [`FAILED: pnpm run ${args.join(' ')}`] }
  onPassed(name, { passed: 1, failed: 0, lines: [] })
  return state.passed[name]
}

const run = async () => {
  const untilMs = performance.now() + minutes * 60_000
  const env = {
    DBCLUSTER_TEST_REPEAT: '2',
    ...(await pnpmEnvironment()),
    DBCLUSTER_TEST_SEED: `${state.seed}`,
    DBCLUSTER_TEST_VARIANTS: 'all',
  }
  const [files, scripts] = [findTestFiles(), scriptsOf(state.seed)]
  const failure = await prepareTests(files, env)
  if (failure !== undefined) return [failure]
  mkdirSync(MEMORY, { recursive: true })
  save()
  const names = [...files.map(({ path }) => path), ...Object.keys(scripts)]
  const earlier = names.filter(isWanted).flatMap((name) => state.passed[name] ?? [])
  const isDue = (name) => isWanted(name) && !(name in state.passed)
  say(
    `DBCLUSTER_TEST_SEED=${state.seed}: ${names.filter(isDue).length} parts to run, ${earlier.length} have passed before`,
  )

  const dueFiles = files.filter(({ path }) => isDue(path))
  const verdicts = await runTests(dueFiles, { env, minutes, graceMs: Number.POSITIVE_INFINITY, onPassed })
  for (const name of Object.keys(scripts).filter(isDue)) {
    const late = { passed: 0, failed: 1, lines: [`FAILED: ${name} did not begin before the time was up`] }
    verdicts.push(performance.now() < untilMs ? runScript(name, scripts[name], env) : late)
  }

  const left = names.filter((name) => !(name in state.passed)).length
  if (left === 0) rmSync(STATE)
  const older = earlier.filter((verdict) => verdict.commit !== commit).length
  const lines = [
    ...(older === 0 ? [] : [`${older} parts passed on another commit; --restart runs them again`]),
    `DBCLUSTER_TEST_SEED=${state.seed}: ${left === 0 ? 'all parts have passed' : `${left} parts are left; run this again to continue`}`,
  ]
  return [...earlier, ...verdicts, { passed: 0, failed: 0, lines }]
}

finishWith(await run())
