/** Which command runs which test files, and how much processor time those files may take. */
import { costOf } from './times.mjs'

/** A file outside `test/long/` that takes more processor time than this is too costly for `npm test`. */
const QUICK_MAX_SECONDS = 2

const acceptance = (...names) => names.map((name) => `packages/dev/acceptance/test/${name}.test.ts`)

/** The real cluster of `npm test`. */
const QUICK_CLUSTER = acceptance('steady')

/** The long files that each `.ci/run` plays. */
const CORE = [
  ...acceptance('long/features-model', 'long/random-moments', 'long/restarts', 'long/read-your-writes'),
  ...acceptance('long/differential', 'long/transactions', 'long/unauthorized-access', 'long/many-wakes'),
  'packages/rqlite/test/long/proof.test.ts',
  'packages/dev/simulation/test/long/scenarios.test.ts',
  'packages/backup/test/long/backup-model.test.ts',
  'packages/backup/test/long/history-model.test.ts',
]

/** The upgrade from the last release is in the core too. Those from earlier releases run before a release. */
const UPGRADE = /\/test\/long\/upgrade-from-[\d.]+\.test\.ts$/

/** These install from the registries of npm, Python, Go and Rust, so their result depends on more than the commit. */
const REGISTRY = acceptance('long/examples', 'long/other-languages')

/** These test our test tools, and not the product. */
const TOOLS = [
  ...acceptance('long/planted-faults'),
  'packages/dev/simulation/test/long/shrink.test.ts',
  'packages/dev/testkit/test/long/test-cluster.test.ts',
]

export const TIERS = ['quick', 'medium', 'core', 'long', 'release']

/**
 * `otherMinutes` is what a command spends outside the test files: install, build and checks.
 * The files get the remaining minutes on two cores.
 */
const COMMANDS = [
  { name: 'npm test', tiers: TIERS.slice(0, 1), minutes: 4, otherMinutes: 1 },
  { name: '.ci/run', tiers: TIERS.slice(0, 3), minutes: 30, otherMinutes: 8 },
  { name: '.ci/run --all', tiers: TIERS.slice(0, 4), minutes: 70, otherMinutes: 8 },
]
const CORES = 2
/** Tests also wait, so the queue cannot keep the processors busy all the time. */
const BUSY_SHARE = 0.9
/** An estimate may be this much too high. That alone must not stop the run that would measure the file. */
const ESTIMATE_ERROR = 0.15

/** Adds its `tier` to each of all test files. @throws Error when a list names a file that does not exist */
export const withTiers = (files) => {
  const paths = files.map(({ path }) => path)
  const missing = [...QUICK_CLUSTER, ...CORE, ...REGISTRY, ...TOOLS].filter((path) => !paths.includes(path))
  if (missing.length > 0) throw new Error(`configs/tooling/tests/tiers.mjs names missing files: ${missing.join(', ')}`)
  const upgrades = paths.filter((path) => UPGRADE.test(path)).sort(new Intl.Collator('en', { numeric: true }).compare)
  const core = [...CORE, ...upgrades.slice(-1)]
  const release = [...REGISTRY, ...TOOLS, ...upgrades.slice(0, -1)]
  const tierOf = (file) => {
    if (release.includes(file.path)) return 'release'
    if (core.includes(file.path)) return 'core'
    if (file.isLong) return 'long'
    return QUICK_CLUSTER.includes(file.path) || costOf(file).processor <= QUICK_MAX_SECONDS ? 'quick' : 'medium'
  }
  return files.map((file) => ({ ...file, tier: tierOf(file) }))
}

/** For each command, a `line` that compares its files with its budget, and a `fault` if they exceed it. */
export const budgetsOf = (files) =>
  COMMANDS.map(({ name, tiers, minutes, otherMinutes }) => {
    const costs = files.filter(({ tier }) => tiers.includes(tier)).map((file) => ({ ...file, ...costOf(file) }))
    const sumOf = (some) => Math.round(some.reduce((sum, { processor }) => sum + processor, 0))
    const used = sumOf(costs)
    const budget = Math.round((minutes - otherMinutes) * 60 * CORES * BUSY_SHARE)
    const estimated = costs.filter(({ isMeasured }) => !isMeasured)
    const line = `${name}: ${costs.length} files take ${used} of ${budget} s of processor time (${estimated.length} not measured)`
    if (used - ESTIMATE_ERROR * sumOf(estimated) <= budget) return { line }
    const costliest = costs.toSorted((a, b) => b.processor - a.processor).slice(0, 5)
    const advice = 'Shrink or merge tests, or change the tiers in configs/tooling/tests/tiers.mjs. The costliest:'
    return { line, fault: [advice, ...costliest.map(({ path, processor }) => `${processor} s ${path}`)].join('\n') }
  })
