/**
 * jest resolves, reads and compiles each module of a library in every process: for libp2p, TypeBox and jose that is over a thousand
 * files. So the tests get these libraries as bundles, which are built once for each lockfile.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { MEMORY, ROOT } from '../bootstrap/paths.mjs'

const IMPORT = /^(?:import(?! type)|\}).* from '(?!\.|node:|@dbcluster\/)([^']+)'$/gm

/** CommonJS packages inside an ES module still call `require` for Node's own modules. */
export const REQUIRE =
  "import { createRequire as createRequireForBundle } from 'node:module'; const require = createRequireForBundle(import.meta.url);"

/** Each library, with a package that depends on it. Those of the network share their modules, so none may be missing. */
const libraries = () => {
  const sources = join(ROOT, 'packages/network/src')
  const ofNetwork = readdirSync(sources, { recursive: true })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => [...readFileSync(join(sources, file), 'utf8').matchAll(IMPORT)].map(([, name]) => name))
    // jest would get the bundle too, in place of its own older version.
    .filter((name) => name !== 'p-limit')
  return {
    ...Object.fromEntries(ofNetwork.sort().map((name) => [name, 'network'])),
    '@sinclair/typebox': 'protocol',
    jose: 'auth',
  }
}

/** CommonJS libraries. Their bundles are CommonJS too, so that jest finds their named exports. */
const COMMON = { 'ajv/dist/2020.js': 'protocol', 'prom-client': 'gateway', yaml: 'config' }

const build = (names, folder) => {
  mkdirSync(MEMORY, { recursive: true })
  const draft = mkdtempSync(`${folder}-`)
  try {
    const bundle = (some, options) =>
      createRequire(import.meta.url)('esbuild').buildSync({
        entryPoints: Object.fromEntries(Object.keys(some).map((name) => [name, name])),
        absWorkingDir: draft,
        nodePaths: [...new Set(Object.values(some))].map((name) => join(ROOT, 'packages', name, 'node_modules')),
        outdir: draft,
        bundle: true,
        platform: 'node',
        logLevel: 'error',
        ...options,
      })
    bundle(names, { format: 'esm', splitting: true, outExtension: { '.js': '.mjs' }, banner: { js: REQUIRE } })
    bundle(COMMON, { format: 'cjs', outExtension: { '.js': '.cjs' } })
    renameSync(draft, folder)
  } catch (error) {
    rmSync(draft, { recursive: true, force: true })
    // Another jest may have been faster.
    if (!existsSync(folder)) throw error
  }
}

/** jest's `moduleNameMapper` for the bundles. */
export const bundledLibraries = () => {
  const names = libraries()
  const hash = createHash('sha256')
    .update(readFileSync(join(ROOT, 'pnpm-lock.yaml')))
    .update(readFileSync(new URL(import.meta.url)))
    .update(JSON.stringify(names))
  const folder = fileURLToPath(new URL(`libraries-${hash.digest('hex').slice(0, 12)}`, MEMORY))
  if (!existsSync(folder)) build(names, folder)
  const anyOf = (some) => `^(${Object.keys(some).join('|')})$`
  return { [anyOf(names)]: join(folder, '$1.mjs'), [anyOf(COMMON)]: join(folder, '$1.cjs') }
}
