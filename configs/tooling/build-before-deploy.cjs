/**
 * Builds an app before `pnpm --filter node deploy` or `pnpm --filter gateway deploy` copies it. pnpm copies first and runs
 * scripts later, but it loads this file at its start ("pnpmfile" in pnpm-workspace.yaml).
 * pnpm-lock.yaml has a checksum of this file: run `pnpm install` after a change.
 */
const { spawnSync } = require('node:child_process')
const { copyFileSync, readdirSync, rmSync } = require('node:fs')
const { join } = require('node:path')

const dist = (app) => join(__dirname, '../../apps', app, 'dist')
const programs = (app) => readdirSync(dist(app)).filter((name) => name.endsWith('.js'))

/** A deployed node has the gateway and the command too. Its `main.js` stays the node. */
const addGatewayAndCommand = () => {
  const wanted = programs('cli')
  for (const name of programs('node')) if (!wanted.includes(name)) rmSync(join(dist('node'), name))
  for (const name of wanted) if (name !== 'main.js') copyFileSync(join(dist('cli'), name), join(dist('node'), name))
}

const words = process.argv.slice(2)
const app = words.map((word) => /^(?:--filter=)?(?:\.\/apps\/)?(node|gateway)$/.exec(word)?.[1]).find(Boolean)

if (words.includes('deploy') && app !== undefined) {
  const args = [join(__dirname, 'build-package.mjs'), app, ...(app === 'node' ? ['dbcluster'] : [])]
  if (spawnSync(process.execPath, args, { stdio: 'inherit' }).status !== 0)
    throw new Error(`apps/${app} could not be built`)
  if (app === 'node') addGatewayAndCommand()
}

module.exports = {}
