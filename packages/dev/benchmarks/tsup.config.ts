import { cp } from 'node:fs/promises'
import { defineConfig } from 'tsup'
import { application, WITH_BINDINGS } from '../../../configs/tooling/tsup.mjs'

const PROGRAMS = {
  main: 'src/main.ts',
  load: 'src/throughput/load.ts',
  'limit-node': 'src/application/limit/limit-node.ts',
  profiler: 'src/mixed/profiler.ts',
}

/** `scale` writes to metadata stores with LevelDB, and `application` and `costly` read with SQLite. */
const onSuccess = async (): Promise<void> => {
  await cp('../../metadata/node_modules/classic-level/prebuilds', 'dist/prebuilds', { recursive: true })
  await cp('../../reader/node_modules/@photostructure/sqlite/prebuilds', 'dist/sqlite/prebuilds', { recursive: true })
  await cp('../../reader/node_modules/@sqlite.org/sqlite-wasm/sqlite-wasm/jswasm/sqlite3.wasm', 'dist/sqlite3.wasm')
  await cp('../../reader/node_modules/sqlite-wasm-reads/dist/sqlite3.wasm', 'dist/sqlite3-reads.wasm')
}

/** Each program is one file, made from the sources of the workspace: nothing has to be built before it. */
export default defineConfig(application(PROGRAMS, { ...WITH_BINDINGS, onSuccess }))
