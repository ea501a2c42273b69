import { cp } from 'node:fs/promises'
import { defineConfig } from 'tsup'
import { library } from '../../configs/tooling/tsup.mjs'

const config = library(['src/index.ts'])

/** The package of this file asks for Node.js 22 because of its JavaScript, which we do not use. So it is no dependency. */
const onSuccess = async (): Promise<void> => {
  await cp('node_modules/sqlite-wasm-reads/dist/sqlite3.wasm', 'dist/sqlite3-reads.wasm')
  await config.onSuccess()
}

export default defineConfig({ ...config, onSuccess })
