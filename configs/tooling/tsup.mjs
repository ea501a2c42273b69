import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, join, relative, resolve, sep } from 'node:path'

/** An import of a private package, or a relative import, in a file of types. */
const IMPORT =
  /(?<=(?:from |import\()['"])(?:@dbcluster\/(base|replica|admin|jobs|shared-log)(?:\/([\w-]+))?|(\.[^'"]*)\.js)(?=['"])/g

/**
 * tsup bundles only the code of a private package. This copies the types that the package in `folder` imports from one to `dist/NAME`,
 * and points the imports there.
 */
const bundlePrivateTypes = (folder) => {
  const dist = join(folder, 'dist')
  const copy = (path) => {
    const file = `${path}.d.ts`
    if (existsSync(file)) return
    const original = join(folder, '..', relative(dist, file).replace(sep, '/dist/'))
    mkdirSync(dirname(file), { recursive: true })
    // With `#private`, the copies of one class in two packages would be incompatible types.
    writeFileSync(file, readFileSync(original, 'utf8').replace(/^ *#private;\n/gm, ''))
    followImports(file)
  }
  const followImports = (file) => {
    const text = readFileSync(file, 'utf8').replace(IMPORT, (...[, name, entry = 'index', local]) => {
      const path = local === undefined ? join(dist, name, entry) : resolve(dirname(file), local)
      copy(path)
      return `./${relative(dirname(file), path)}.js`.replace('./../', '../')
    })
    writeFileSync(file, text)
  }
  for (const name of readdirSync(dist, { recursive: true })) if (name.endsWith('.d.ts')) followImports(join(dist, name))
}

/**
 * Writes the types of the package in the current directory, a file beside each program file. TypeScript's own compiler does
 * it in a second; tsup would take a hundred times as long.
 */
export const writeTypes = () => {
  const folder = process.cwd()
  const cache = join(folder, 'node_modules/.cache')
  const config = join(cache, 'tsconfig.types.json')
  const compilerOptions = {
    noEmit: false,
    // `pnpm typecheck` does that. Here, each package would check the sources of its dependencies again.
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: join(folder, 'src'),
    outDir: join(folder, 'dist'),
  }
  mkdirSync(cache, { recursive: true })
  writeFileSync(
    config,
    JSON.stringify({ extends: join(folder, 'tsconfig.json'), include: [join(folder, 'src')], compilerOptions }),
  )
  execFileSync(join(folder, 'node_modules/.bin/tsc'), ['-p', config], { stdio: 'inherit' })
  bundlePrivateTypes(folder)
}

/** The one way packages here are built: ESM and types for Node 20, one file per entry, source maps beside it. */
export const library = (entry = ['src/index.ts'], overrides = {}) => ({
  entry,
  format: ['esm'],
  target: 'node20',
  onSuccess: async () => writeTypes(),
  clean: true,
  sourcemap: true,
  treeshake: true,
  ...overrides,
})

/** CommonJS packages inside an ES module still call `require` for Node's own modules. */
const REQUIRE =
  "import { createRequire as createRequireForBundle } from 'node:module'; const require = createRequireForBundle(import.meta.url);"

/** An app imports its manifest for the version. The rest names private packages. */
const onlyVersion = {
  name: 'only-version',
  setup(build) {
    build.onLoad({ filter: /\/apps\/[^/]+\/package\.json$/ }, ({ path }) => {
      const { version } = JSON.parse(readFileSync(path, 'utf8'))
      return { contents: JSON.stringify({ version }), loader: 'json' }
    })
  },
}

/** Our code uses only undici's `Pool`. Its index loads fetch, WebSocket and mocks too, which takes a tenth of a command's start. */
const onlyPool = {
  name: 'only-pool',
  setup(build) {
    build.onResolve({ filter: /^undici$/ }, ({ importer, resolveDir }) =>
      importer.endsWith('/rqlite/src/client/http-channel.ts')
        ? { path: 'undici', namespace: 'only-pool', pluginData: resolveDir }
        : undefined,
    )
    build.onLoad({ filter: /./, namespace: 'only-pool' }, ({ pluginData: resolveDir }) => ({
      resolveDir,
      contents: `export const Pool = require('undici/lib/dispatcher/pool.js')
        Object.assign(require('undici/lib/dispatcher/dispatcher.js').prototype, require('undici/lib/api/index.js'))`,
    }))
  },
}

/** These libraries build tables when they load, which takes a large part of a program's start. Most runs never call them. */
const LATE = {
  'string-width': "let widthOf; export default (...given) => (widthOf ??= require('string-width').default)(...given)",
  jschardet: "export const detectAll = (...given) => require('jschardet').detectAll(...given)",
}

const lateLibraries = {
  name: 'late-libraries',
  setup(build) {
    const filter = new RegExp(`^(${Object.keys(LATE).join('|')})$`)
    build.onResolve({ filter, namespace: 'file' }, ({ path, resolveDir }) => ({
      path,
      namespace: 'late',
      pluginData: resolveDir,
    }))
    build.onLoad({ filter: /./, namespace: 'late' }, ({ path, pluginData: resolveDir }) => ({
      resolveDir,
      contents: LATE[path],
    }))
  },
}

/**
 * An entry point that a person or a process manager starts: a bundle with everything in it but `external`, made from
 * the sources of the workspace. It starts in half the time, runs wherever it is copied to, and needs nothing to be built
 * first. Not minified, so that stack traces can be read without a map.
 */
export const application = (entry = ['src/main.ts'], { external = [], esbuildPlugins = [], ...overrides } = {}) =>
  library(entry, {
    onSuccess: undefined,
    external,
    noExternal: [new RegExp(`^(?!(?:${external.join('|') || '$'})(?:/|$))`)],
    splitting: entry.length > 1,
    sourcemap: false,
    // esbuild does it by itself; tsup's second pass over megabytes only takes time.
    treeshake: false,
    banner: { js: REQUIRE },
    esbuildPlugins: [onlyVersion, onlyPool, lateLibraries, ...esbuildPlugins],
    esbuildOptions(options) {
      options.conditions = ['@dbcluster/source']
    },
    ...overrides,
  })

/** Turns each import of a module of Node.js into a call of `require`, because a script has no imports. */
const requireBuiltins = {
  name: 'require-builtins',
  setup(build) {
    build.onResolve({ filter: /^[\w:/]+$/ }, ({ path, kind }) =>
      isBuiltin(path) && kind !== 'require-call'
        ? { path: path.replace(/^(node:)?/, 'node:'), namespace: 'builtin' }
        : undefined,
    )
    build.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require('${path}')`,
    }))
  },
}

/**
 * An {@link application} whose programs start with V8's code cache. Each `NAME` of `entry` becomes `NAME.bundle.js`, and a `NAME.js`
 * that passes it to run-program.mjs.
 */
export const cachedApplication = (entry, { define, esbuildPlugins = [], onSuccess, ...overrides } = {}) => {
  const names = Object.keys(entry)
  const meta = { 'import.meta': 'importMeta', ...(define?.__dirname && { __dirname: 'importMeta.dirname' }) }
  return application(Object.fromEntries(names.map((name) => [`${name}.bundle`, entry[name]])), {
    ...overrides,
    splitting: false,
    banner: {},
    // tsup's plugin for that would take the imports before `requireBuiltins` does.
    removeNodeProtocol: false,
    define: { ...define, ...meta },
    esbuildPlugins: [requireBuiltins, ...esbuildPlugins],
    onSuccess: async () => {
      cpSync(new URL('./run-program.mjs', import.meta.url), 'dist/run-program.js')
      for (const name of names) writeProgram(name)
      await onSuccess?.()
    },
  })
}

const writeProgram = (name) => {
  const bundle = `${name}.bundle.js`
  // esbuild leaves such characters in comments and regular expressions. One of them doubles the memory of the source.
  const code = readFileSync(`dist/${bundle}`, 'utf8')
    .replace(/^#!.*/, '')
    .replaceAll(/[\u0080-\uffff]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)
  writeFileSync(`dist/${bundle}`, `(async function (require, importMeta) { 'use strict'; ${code}\n})\n`)
  const start = `import { runProgram } from './run-program.js'\nawait runProgram('${bundle}', import.meta)\n`
  writeFileSync(`dist/${name}.js`, `#!/usr/bin/env node\n${start}`, { mode: 0o755 })
}

/** By itself the SQLite library looks for its binary one folder above the program, which is outside of `dist`. */
const sqliteBesideProgram = {
  name: 'sqlite-beside-program',
  setup(build) {
    build.onLoad({ filter: /@photostructure\/sqlite\/dist\/index\.mjs$/ }, ({ path }) => {
      const source = readFileSync(path, 'utf8')
      const contents = source.replace('join(_dirname(), "..")', 'join(import.meta.dirname, "sqlite")')
      if (contents === source) throw new Error(`${path} looks for its binary in another way than it did`)
      return { contents }
    })
    // SQLite adds the suffix of the platform.
    build.onLoad({ filter: /sqlite-vec\/index\.mjs$/ }, () => ({
      contents: "export const getLoadablePath = () => import.meta.dirname + '/sqlite/vec0'",
    }))
  },
}

/**
 * Overrides for an {@link application} with native bindings. It finds them beside itself, where the build of `apps/node`
 * puts them: LevelDB's in `prebuilds`, SQLite's in `sqlite/prebuilds`, sqlite-vec in `sqlite`.
 */
export const WITH_BINDINGS = { define: { __dirname: 'import.meta.dirname' }, esbuildPlugins: [sqliteBesideProgram] }

/**
 * Writes the `dist/main.js` that every app starts with. The programs have names of their own, because they share a folder
 * in the package `dbcluster` and in a deployed node.
 */
export const writeMain = (program) =>
  writeFileSync('dist/main.js', `#!/usr/bin/env node\nimport './${program}.js'\n`, { mode: 0o755 })

/** Puts the built dashboard beside a program that serves it. turbo builds it first. */
export const addDashboard = () =>
  cpSync(new URL('../../apps/dashboard/dist', import.meta.url), 'dist/dashboard', { recursive: true })
