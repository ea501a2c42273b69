import { copyFileSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { buildSync } from 'esbuild'

const FOLDER = fileURLToPath(new URL('../../', import.meta.url))
/** CommonJS packages inside an ES module still call `require` for Node's own modules. */
const REQUIRE =
  "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);"

/** Makes the program of a reader process from the sources, for tests of any package. @returns its path */
export const readerProgram = (): string =>
  buildProgram(
    'reader',
    FOLDER,
    `import { Socket } from 'node:net'
import { serveReader } from './src/serve-reader.js'
serveReader(new Socket({ fd: 3, readable: true, writable: true }))`,
  )

/** Makes a program from the sources of a package that reads databases. @returns its path */
export const buildProgram = (name: string, folder: string, contents: string): string => {
  const binding = pathToFileURL(join(FOLDER, 'node_modules/@photostructure/sqlite/dist/index.mjs')).href
  const vec = pathToFileURL(join(FOLDER, 'node_modules/sqlite-vec/index.mjs')).href
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir: folder },
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    banner: { js: REQUIRE },
    conditions: ['@dbcluster/source'],
    alias: { '@photostructure/sqlite': binding, 'sqlite-vec': vec },
    external: [binding, vec],
    logLevel: 'error',
  })
  const cache = join(folder, 'node_modules', '.cache')
  const program = join(cache, `${name}-${process.pid}.mjs`)
  mkdirSync(cache, { recursive: true })
  // Several test processes may do this at the same time.
  writeFileSync(`${program}.new`, outputFiles[0]?.contents ?? '')
  renameSync(`${program}.new`, program)
  copyFileSync(join(FOLDER, 'node_modules/sqlite-wasm-reads/dist/sqlite3.wasm'), `${program}.wasm`)
  renameSync(`${program}.wasm`, join(cache, 'sqlite3-reads.wasm'))
  return program
}
