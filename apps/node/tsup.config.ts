import { cp, writeFile } from 'node:fs/promises'
import { defineConfig } from 'tsup'
import { application, WITH_BINDINGS } from '../../configs/tooling/tsup.mjs'

const SQLITE = '../../packages/reader/node_modules/@photostructure/sqlite'

/** The node and the processes that it starts, each program in one file. */
const PROGRAMS = {
  node: 'src/main.ts',
  spawner: 'src/spawner.ts',
  reader: 'src/reader.ts',
  copies: 'src/copies.ts',
  serve: 'src/serve.ts',
}

const onSuccess = async (): Promise<void> => {
  const options = { recursive: true, filter: (path: string) => !/android|win32/.test(path) }
  await cp('node_modules/classic-level/prebuilds', 'dist/prebuilds', options)
  await cp(`${SQLITE}/prebuilds`, 'dist/sqlite/prebuilds', options)
  // Every app starts with its `main.js`. In the package `dbcluster`, which has these files too, that is the command.
  await writeFile('dist/main.js', "#!/usr/bin/env node\nimport './node.js'\n", { mode: 0o755 })
}

export default defineConfig(application(PROGRAMS, { ...WITH_BINDINGS, splitting: false, onSuccess }))
