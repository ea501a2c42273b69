#!/usr/bin/env node
/**
 * The `dbcluster` command in a clone: installs and builds what is missing or has changed, then becomes the command.
 * `npx dbcluster …` runs it, and `npm start` is `dbcluster dev`. Help and version need neither install nor build.
 * A package that npm installed from a git URL has this file as its command too. It is built already.
 */
import './bootstrap/check-node-version.mjs'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { becomeApp } from './bootstrap/become-app.mjs'
import { build } from './bootstrap/build.mjs'
import { ensureInstalled } from './bootstrap/install.mjs'
import { writeNpxIndex } from './bootstrap/npx-index.mjs'
import { ROOT } from './bootstrap/paths.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'

/** A test compares its options with those of `dbcluster dev`. */
const START_HELP = `Usage: npm start -- [options] [-- command]

Starts three nodes on this machine and prints what to try. Ctrl-C stops them.
With a command, starts one node, and runs the command with DBCLUSTER_URL and DBCLUSTER_API_KEY.

  --demo             make 30 databases with data and a light load, and watch them in the dashboard
  --dir DIR          keep the data in DIR; the next start with it continues there
  --port P           port of the HTTP API; 0 is any free one (default: 8080, or a free one if 8080 is taken)
  --nodes N          how many nodes (default: 3)
  --api-key KEY      the API key, such as dbc_test_secret (default: a random one)
  --json             print only one line of JSON with url and api_key, when the cluster is ready
  --stop-on-eof      stop when the standard input ends
  --set KEY=VALUE    any configuration key, such as database.hibernation_timeout=5s; may be repeated
  --version, --help

Everything else that the dbcluster command does: npx dbcluster --help
`

const given = process.argv.slice(2)
const isDev = given.find((argument) => argument !== '--') === 'dev'
/** pnpm passes on the `--` before the options. The `--` before the command of `dev` stays, with all that follows it. */
const commandAt = given.findIndex(
  (argument, at) => isDev && at > given.indexOf('dev') && argument === '--' && /^[^-]/.test(given[at + 1] ?? ''),
)
const own = (commandAt < 0 ? given : given.slice(0, commandAt)).filter((argument) => argument !== '--')
const args = commandAt < 0 ? own : [...own, ...given.slice(commandAt)]
const has = (...flags) => flags.some((flag) => own.includes(flag))

/** `npm start --dir DIR`: npm keeps the options that stand before `--`, and tells them in the environment only. */
const takenByNpm = isDev
  ? ['demo', 'dir', 'port', 'nodes', 'set'].find((name) => process.env[`npm_config_${name}`])
  : undefined

const isClone = existsSync(join(ROOT, 'pnpm-workspace.yaml'))
if (isClone) writeNpxIndex()

if (!isClone && existsSync(join(ROOT, 'dist'))) {
  await import(new URL('../../dist/dbcluster.js', import.meta.url).href)
} else if (!isClone) {
  process.stderr.write(
    `${ROOT} was installed from a git URL, but not built. Install it again with npm, without --ignore-scripts.\n`,
  )
  process.exitCode = 1
} else if (takenByNpm !== undefined) {
  process.stderr.write(
    `npm took --${takenByNpm} for itself. Put -- before the options: npm start -- --${takenByNpm} …\n`,
  )
  process.exitCode = 2
} else if (has('--version', '-V')) {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'apps', 'cli', 'package.json'), 'utf8'))
  process.stdout.write(`${version}\n`)
} else if (isDev && has('--help', '-h')) {
  process.stdout.write(START_HELP)
} else {
  const env = await pnpmEnvironment()
  const code = (await ensureInstalled(env)) || (await build(['dbcluster'], env))
  if (code !== 0) process.exit(code)
  await becomeApp('cli', args)
}
