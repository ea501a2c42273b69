/**
 * `npm run pack:dbcluster` and `npm run pack:client` on a fresh clone: installs, builds, packs into `dist/`, and prints the
 * `npm install` that takes the file. With `-- --libp2p` the SDK comes with the files of what it needs to speak libp2p.
 */
import './bootstrap/check-node-version.mjs'
import { mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { build } from './bootstrap/build.mjs'
import { ensureInstalled } from './bootstrap/install.mjs'
import { ROOT } from './bootstrap/paths.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'
import { pack, workspacePackages } from './workspace.mjs'

const { values, positionals } = parseArgs({ allowPositionals: true, options: { libp2p: { type: 'boolean' } } })
const isClient = positionals[0] === 'client'
const names = isClient
  ? ['client', ...(values.libp2p ? ['network', 'protocol'] : [])].map((name) => `@dbcluster/${name}`)
  : ['dbcluster']

const env = await pnpmEnvironment()
// Packing would build too, but shows no progress.
const code = (await ensureInstalled(env)) || (await build([...new Set([...names, '@dbcluster/client'])], env))
if (code !== 0) process.exit(code)

const into = join(ROOT, 'dist')
mkdirSync(into, { recursive: true })
const files = names.map((name) => pack(workspacePackages().find(({ manifest }) => manifest.name === name).folder, into))
if (!isClient) {
  // The guide names the file, whatever its version.
  renameSync(files[0], join(into, 'dbcluster.tgz'))
  files[0] = join(into, 'dbcluster.tgz')
}
/** A path as a shell takes it. */
const quoted = (path) => (/^[\w./:@+-]+$/.test(path) ? path : `'${path}'`)
const [where, install] = isClient
  ? ['In the directory of your application', 'npm install']
  : ['On each machine, with a copy of this file', 'npm install --global']
process.stdout.write(`\n${where}:\n\n  ${install} ${files.map(quoted).join(' ')}\n`)
