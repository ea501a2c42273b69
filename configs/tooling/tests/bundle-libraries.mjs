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
const REQUIRE =
  "import { createRequire as createRequireForBundle } from 'node:module'; const require = createRequireForBundle(import.meta.url);"

/** Each library, with a package that depends on it. Those of the network share their modules, so none may be missing. */
const libraries = () => {
  const sources = join(ROOT, 'packages/network/src')
  const ofNetwork = readdirSync(sources, { recursive: true })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => [...readFileSync(join(sources, file), 'utf8').matchAll(IMPORT)].map(([, name]) => name))
  return {
    ...Object.fromEntries(ofNetwork.sort().map((name) => [name, 'network'])),
    '@sinclair/typebox': 'protocol',
    jose: 'auth',
  }
}

const build = (names, folder) => {
  mkdirSync(MEMORY, { recursive: true })
  const draft = mkdtempSync(`${folder}-`)
  try {
    const entryPoints = Object.fromEntries(Object.keys(names).map((name) => [name, name]))
    createRequire(import.meta.url)('esbuild').buildSync({
      entryPoints,
      absWorkingDir: draft,
      nodePaths: [...new Set(Object.values(names))].map((name) => join(ROOT, 'packages', name, 'node_modules')),
      outdir: draft,
      outExtension: { '.js': '.mjs' },
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      banner: { js: REQUIRE },
      logLevel: 'error',
    })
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
  return { [`^(${Object.keys(names).join('|')})$`]: join(folder, '$1.mjs') }
}
