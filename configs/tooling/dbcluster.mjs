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
const START_HELP = `Usage: npm start -- [options]

Starts three nodes on this machine and prints what to try. Ctrl-C stops them.

  --demo             make 30 databases with data and a light load, and watch them in the dashboard
  --dir DIR          keep the data in DIR; the next start with it continues there
  --port P           port of the HTTP API (default: 8080, or a free one if 8080 is taken)
  --nodes N          how many nodes (default: 3)
  --set KEY=VALUE    any configuration key, such as database.hibernation_timeout=5s; may be repeated
  --version, --help

Everything else that the dbcluster command does: npx dbcluster --help
`

const args = process.argv.slice(2).filter((argument) => argument !== '--')
const isDev = args[0] === 'dev'
const has = (...flags) => flags.some((flag) => args.includes(flag))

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
