/** Installs, builds the apps, runs tests of all packages from one queue, and ends with the line `N passed, N failed`. */
import './bootstrap/check-node-version.mjs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { build } from './bootstrap/build.mjs'
import { ensureInstalled } from './bootstrap/install.mjs'
import { ROOT } from './bootstrap/paths.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'
import { say } from './bootstrap/say.mjs'
import { findTestFiles, jobsOf } from './tests/jobs.mjs'
import { LANES_MAX } from './tests/queue.mjs'
import { runTests } from './tests/run-tests.mjs'

const USAGE = `npm run test|test:long|test:all -- [FILE or FOLDER...] [options]
  --filter=NAME  only the tests of this package, such as @dbcluster/sql
  --jobs=N       run N processes at a time, 1 to ${LANES_MAX}; default: as many as keep the processors busy
  --minutes=N    begin no file after this time
  --verbose      also print the output of files that pass`

const SCRIPTS = ['test', 'test:long']
const OPTIONS = {
  filter: { type: 'string', multiple: true },
  jobs: { type: 'string' },
  minutes: { type: 'string' },
  verbose: { type: 'boolean' },
}

/** A file that is named runs whether it is quick or long. */
const selectFiles = (words, packages) => {
  const all = findTestFiles().filter(({ packageName }) => packages?.includes(packageName) ?? true)
  const places = words.filter((word) => !SCRIPTS.includes(word))
  const selected = (places.length === 0 ? [ROOT] : places).flatMap((word) => {
    const place = resolve(process.env.INIT_CWD ?? '.', word)
    const found = all.filter(
      ({ path, script }) =>
        join(ROOT, path) === place || (words.includes(script) && join(ROOT, path).startsWith(`${place}/`)),
    )
    if (found.length === 0) throw new Error(`found no tests${packages ? ` of ${packages.join(', ')}` : ''} at ${place}`)
    return found
  })
  return [...new Set(selected)]
}

const readArguments = () => {
  try {
    const args = process.argv.slice(2).filter((word) => word !== '--')
    const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true })
    const integer = (name, from, to) => {
      const text = values[name]
      if (text === undefined) return undefined
      if (/^\d+$/.test(text) && Number(text) >= from && Number(text) <= to) return Number(text)
      throw new Error(`--${name} must be a whole number from ${from} to ${to}, not "${text}"`)
    }
    const [atOnce, minutes] = [integer('jobs', 1, LANES_MAX), integer('minutes', 0, 10_000)]
    return { files: selectFiles(positionals, values.filter), atOnce, minutes, verbose: values.verbose }
  } catch (error) {
    process.stderr.write(`${error.message}\n\n${USAGE}\n`)
    process.exit(2)
  }
}

const run = async ({ files, ...options }) => {
  const env = await pnpmEnvironment()
  // Long tests attack nodes with a program that imports the built network package.
  const libraries = files.some(({ script }) => script === 'test:long') ? ['@dbcluster/network'] : []
  const isReady =
    env.DBCLUSTER_APPS_BUILT === '1' ||
    ((await ensureInstalled(env)) === 0 && (await build(['node', 'gateway', 'dbcluster', ...libraries], env)) === 0)
  if (!isReady) return { passed: 0, failed: 1, skipped: 0 }
  // Jobs have process groups of their own, which a handler of `exit` ends.
  for (const [signal, code] of Object.entries({ SIGHUP: 129, SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => process.exit(code))
  say(`running ${files.length} test files`)
  return runTests(jobsOf(files), { ...options, env })
}

const { passed, failed, skipped } = await run(readArguments())
say('done')
process.stdout.write(`${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`}\n`)
process.exitCode = failed === 0 ? 0 : 1
