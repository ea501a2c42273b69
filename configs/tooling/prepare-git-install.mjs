/**
 * The `prepare` of the repository. For `npm install git+URL`, npm makes a temporary clone, runs this script in it, and
 * packs the root. The script builds the package `dbcluster` there, and moves its files to the root. Elsewhere it does nothing.
 */
import { existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, renameSync, rmSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './bootstrap/paths.mjs'

const IN_NPM_CACHE = /\/_cacache\/tmp\/git-clone[^/]*\/$/

/** The settings of the outer npm that say how to reach the registry. The others, such as `global`, would mislead pnpm. */
const KEPT_SETTING = /registry|proxy|_auth|^npm_config_(cache|ca|cafile|strict_ssl|userconfig|globalconfig|store_dir)$/i

/**
 * With `--global`, the `npm install` that npm runs in the clone is global too, and links the clone into the prefix. The
 * package would be unpacked through that link, and deleted with the clone. A directory takes the place of the link.
 */
const undoGlobalLink = (prefix) => {
  const link = join(prefix, 'lib/node_modules/dbcluster')
  if (!existsSync(link) || !lstatSync(link).isSymbolicLink() || realpathSync(link) !== realpathSync(ROOT)) return
  unlinkSync(link)
  mkdirSync(link)
}

const buildPackage = async () => {
  for (const name of Object.keys(process.env))
    if (/^npm_/i.test(name) && !KEPT_SETTING.test(name)) delete process.env[name]
  delete process.env.NODE_ENV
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
  // npm runs the script twice: after its install in the clone, and before it packs.
  if (!existsSync(join(ROOT, 'dist'))) await buildPackage()
  if (prefix !== undefined) undoGlobalLink(prefix)
}
