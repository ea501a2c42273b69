import { cp } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { basename, resolve } from 'node:path'
import { defineConfig } from 'tsup'
import { addDashboard, cachedApplication, WITH_BINDINGS, writeMain } from '../../configs/tooling/tsup.mjs'

const SQLITE = '../../packages/reader/node_modules/@photostructure/sqlite'
const WASM = '../../packages/reader/node_modules/@sqlite.org/sqlite-wasm/sqlite-wasm/jswasm/sqlite3.wasm'
const WASM_OF_READS = '../../packages/reader/node_modules/sqlite-wasm-reads/dist/sqlite3.wasm'

/** The node and the processes that it starts, each program in one file. */
const PROGRAMS = {
  node: 'src/main.ts',
  spawner: 'src/spawner.ts',
  reader: 'src/reader.ts',
  copies: 'src/copies.ts',
  serve: 'src/serve.ts',
}

/** Only this platform's library is installed, if there is one. Elsewhere, the reader computes distances in JavaScript. */
const copyVectorLibrary = async (): Promise<void> => {
  let library: string
  try {
    library = createRequire(resolve('../../packages/reader/package.json'))('sqlite-vec').getLoadablePath()
  } catch {
    return
  }
  await cp(library, `dist/sqlite/${basename(library)}`)
}

const onSuccess = async (): Promise<void> => {
  const options = { recursive: true, filter: (path: string) => !/android|win32/.test(path) }
  await cp('node_modules/classic-level/prebuilds', 'dist/prebuilds', options)
  await cp(`${SQLITE}/prebuilds`, 'dist/sqlite/prebuilds', options)
  await cp(WASM, 'dist/sqlite3.wasm')
  await cp(WASM_OF_READS, 'dist/sqlite3-reads.wasm')
  await copyVectorLibrary()
  addDashboard()
  writeMain('node')
}

export default defineConfig(cachedApplication(PROGRAMS, { ...WITH_BINDINGS, onSuccess }))
