/**
 * A test of whole programs needs the SDK and the testkit, which are several hundred modules. jest would take seconds to load them in each
 * process. So such tests get them as bundles of the sources, which are built again when a source has changed.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { MEMORY, ROOT } from '../bootstrap/paths.mjs'
import { REQUIRE } from './bundle-libraries.mjs'

/** A bundle of other sources may still be in use by a running test until then. */
const KEPT_MS = 60 * 60_000
const PREFIX = 'packages-'

/** Sources find files from their own place. */
const keepsUrls = {
  name: 'keeps-urls',
  setup: (build) =>
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href)),
      loader: 'ts',
    })),
}

/** Changes with each source of the libraries and the testkit, and with the installed versions. */
const stampOf = (names) => {
  const packages = ['dev/testkit', ...readdirSync(join(ROOT, 'packages'))]
  const sources = packages
    .flatMap((name) => ['src', 'generated', 'test/support'].map((top) => join(ROOT, 'packages', name, top)))
    .filter(existsSync)
    .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => join(folder, file)))
  const stamps = [...sources, join(ROOT, 'pnpm-lock.yaml'), fileURLToPath(import.meta.url)].map((file) => {
    const { size, mtimeMs } = statSync(file)
    return [file, size, mtimeMs]
  })
  return createHash('sha256')
    .update(JSON.stringify([names, stamps]))
    .digest('hex')
    .slice(0, 12)
}

const build = async (names, from, folder) => {
  mkdirSync(MEMORY, { recursive: true })
  for (const name of readdirSync(MEMORY).filter((one) => one.startsWith(PREFIX))) {
    const old = new URL(name, MEMORY)
    const ageMs = Date.now() - (statSync(old, { throwIfNoEntry: false })?.mtimeMs ?? Date.now())
    if (ageMs > KEPT_MS) rmSync(old, { recursive: true, force: true })
  }
  const draft = mkdtempSync(`${folder}-`)
  try {
    await createRequire(import.meta.url)('esbuild').build({
      entryPoints: Object.fromEntries(names.map((name) => [name, name])),
      absWorkingDir: from,
      conditions: ['@dbcluster/source'],
      external: ['@jest/globals'],
      plugins: [keepsUrls],
      outdir: draft,
      outExtension: { '.js': '.mjs' },
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'node20',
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

/**
 * jest's `moduleNameMapper` for bundles of workspace packages. The bundles share their modules.
 * @param names what the tests import, such as `@dbcluster/client`
 * @param config the URL of a file in the package of the tests
 */
export const bundledPackages = async (names, config) => {
  const folder = fileURLToPath(new URL(`${PREFIX}${stampOf(names)}`, MEMORY))
  if (!existsSync(folder)) await build(names, fileURLToPath(new URL('.', config)), folder)
  return { [`^(${names.join('|')})$`]: join(folder, '$1.mjs') }
}
