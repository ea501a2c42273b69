/**
 * The `prepare` of the repository. For `npm install git+URL`, npm makes a temporary clone, runs this script in it, and
 * packs the root. The script builds the package `dbcluster` there, and moves its files to the root. Elsewhere it does nothing.
 */
import { spawnSync } from 'node:child_process'
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  unlinkSync,
} from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './bootstrap/paths.mjs'

const IN_NPM_CACHE = /\/_cacache\/tmp\/git-clone[^/]*\/$/

/** The settings of the outer npm that say how to reach the registry. The others, such as `global`, would mislead pnpm. */
const KEPT_SETTING = /registry|proxy|_auth|^npm_config_(cache|ca|cafile|strict_ssl|userconfig|globalconfig|store_dir)$/i

/**
 * With `--global`, the `npm install` that npm runs in the clone is global too. It replaces the package's directory with a
 * link to the clone, so the package would be unpacked through that link, and deleted with the clone. This makes the
 * directory again, with the optional dependencies that npm had already put there.
 */
const undoGlobalLink = (prefix) => {
  const folder = join(prefix, 'lib/node_modules/dbcluster')
  if (!existsSync(folder) || !lstatSync(folder).isSymbolicLink() || realpathSync(folder) !== realpathSync(ROOT)) return
  unlinkSync(folder)
  mkdirSync(folder)
  const { optionalDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  const packages = Object.entries(optionalDependencies).map(([name, version]) => `${name}@${version}`)
  const options = ['--prefix', folder, '--no-save', '--no-package-lock', '--ignore-scripts']
  // They are optional, so a failure does not end the install.
  spawnSync('npm', ['install', ...options, ...packages], { cwd: folder, stdio: 'inherit' })
}

const buildPackage = async () => {
  await import('./bootstrap/check-node-version.mjs')
  const { ensureInstalled } = await import('./bootstrap/install.mjs')
  const { pnpmEnvironment } = await import('./bootstrap/pnpm.mjs')
  const modules = join(ROOT, 'node_modules')
  // npm has installed the optional dependency there.
  rmSync(modules, { recursive: true, force: true })
  // pnpm runs this script too, at the end of its install.
  process.env.DBCLUSTER_PREPARING = '1'
  Object.assign(process.env, await pnpmEnvironment())
  const code = await ensureInstalled(process.env)
  if (code !== 0) process.exit(code)
  await import('./assemble-package.mjs')
  const built = join(ROOT, 'apps/cli')
  for (const name of readdirSync(built))
    if (/^(dist|Dockerfile|compose\.yaml|README\.md|.*\.service)$/.test(name))
      renameSync(join(built, name), join(ROOT, name))
  // npm would read all of it before it packs.
  rmSync(modules, { recursive: true, force: true })
}

if (IN_NPM_CACHE.test(ROOT) && process.env.DBCLUSTER_PREPARING === undefined) {
  const prefix = process.env.npm_config_global_prefix
  for (const name of Object.keys(process.env))
    if (/^npm_/i.test(name) && !KEPT_SETTING.test(name)) delete process.env[name]
  delete process.env.NODE_ENV
  if (prefix !== undefined) undoGlobalLink(prefix)
  // npm runs the script twice: after its install in the clone, and before it packs.
  if (!existsSync(join(ROOT, 'dist'))) await buildPackage()
}
