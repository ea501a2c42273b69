/** Installs, builds the apps, runs tests of all packages from one queue, and ends with the line `N passed, N failed`. */
import './bootstrap/check-node-version.mjs'
import { join, resolve } from 'node:path'
import { ROOT, TYPED_IN } from './bootstrap/paths.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'
import { say } from './bootstrap/say.mjs'
import { findTestFiles } from './tests/jobs.mjs'
import { LANES_MAX } from './tests/queue.mjs'
import { readOptions } from './tests/read-options.mjs'
import { prepareTests, runTests } from './tests/run-tests.mjs'
import { finishWith } from './tests/summary.mjs'
import { TIERS, withTiers } from './tests/tiers.mjs'

const usage = `npm run test|test:core|test:long|test:all -- [FILE or FOLDER...] [options]
  --filter=NAME  only the tests of this package, such as @dbcluster/sql
  --tiers=A,B    add these of ${TIERS.join(', ')}; default: quick, and with a folder or package also medium
  --jobs=N       run N processes at a time, 1 to ${LANES_MAX}; default: as many as keep the processors busy
  --minutes=N    a file that has not begun after this time fails
  --list         print the files with their tiers, and run nothing
  --times        also print the times for "pnpm test:record"
  --verbose      also print the output of files that pass`

const options = {
  filter: { type: 'string', multiple: true },
  tiers: { type: 'string', multiple: true },
  jobs: { type: 'string' },
  minutes: { type: 'string' },
  list: { type: 'boolean' },
  times: { type: 'boolean' },
  verbose: { type: 'boolean' },
}

/** A file that is named runs whatever its tier is. */
const selectFiles = (places, { filter: packages, tiers: lists }) => {
  const isPart = places.length > 0 || packages !== undefined
  const tiers = lists?.flatMap((list) => list.split(',')) ?? (isPart ? ['quick', 'medium'] : ['quick'])
  const unknown = tiers.find((tier) => !TIERS.includes(tier))
  if (unknown !== undefined) throw new Error(`there is no tier "${unknown}"`)
  const all = withTiers(findTestFiles()).filter(({ packageName }) => packages?.includes(packageName) ?? true)
  const selected = (places.length === 0 ? [ROOT] : places).flatMap((word) => {
    const place = resolve(TYPED_IN, word)
    const found = all.filter(
      ({ path, tier }) =>
        join(ROOT, path) === place || (tiers.includes(tier) && join(ROOT, path).startsWith(`${place}/`)),
    )
    if (found.length === 0) throw new Error(`found no tests${packages ? ` of ${packages.join(', ')}` : ''} at ${place}`)
    return found
  })
  return [...new Set(selected)]
}

const { files, list, ...init } = readOptions({ usage, options, allowPositionals: true }, (given) => ({
  ...given.values,
  atOnce: given.integer('jobs', 1, LANES_MAX),
  minutes: given.integer('minutes', 0, 10_000),
  files: selectFiles(given.positionals, given.values),
}))

const run = async () => {
  const env = await pnpmEnvironment()
  const failure = await prepareTests(files, env)
  if (failure !== undefined) return [failure]
  say(`running ${files.length} test files`)
  const verdicts = await runTests(files, { ...init, env })
  say('done')
  return verdicts
}

if (list) process.stdout.write(files.map(({ tier, path }) => `${tier} ${path}\n`).join(''))
else finishWith(await run())
