import { rmSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import type { Plugin } from 'esbuild'
import { defineConfig } from 'tsup'
import { application, cachedApplication, WITH_BINDINGS, writeMain } from '../../configs/tooling/tsup.mjs'

/** They share their code. `network` is what `dbcluster/client` loads to speak libp2p. */
const MODULES = { sdk: 'src/sdk.ts', network: '../../packages/network/src/index.ts' }

/** `dbcluster/testing` has no copy of the SDK. In the packed package, this import leads to `dbcluster/client`. */
const sdkBeside: Plugin = {
  name: 'sdk-beside',
  setup: (build) => build.onResolve({ filter: /^@dbcluster\/client$/ }, () => ({ path: './sdk.js', external: true })),
}

const filesOf = (program: string): readonly string[] => [`${program}.js`, `${program}.bundle.js`]

/** The files of the node's build that belong into this package. */
const OF_NODE = [
  ...['node', 'spawner', 'reader', 'copies', 'serve'].flatMap(filesOf),
  'prebuilds',
  'sqlite',
  'sqlite3.wasm',
  'sqlite3-reads.wasm',
  'dashboard',
]

/** Puts the node, its native bindings and the gateway beside the command. turbo builds them first. */
const onSuccess = async (): Promise<void> => {
  for (const name of OF_NODE) await cp(`../node/dist/${name}`, `dist/${name}`, { recursive: true })
  for (const name of filesOf('gateway')) await cp(`../gateway/dist/${name}`, `dist/${name}`)
  writeMain('dbcluster')
}

// The builds run side by side, so none may clean the folder.
export default defineConfig(() => {
  rmSync('dist', { recursive: true, force: true })
  return [
    cachedApplication(
      { dbcluster: 'src/main.ts', keeper: 'src/dev/keeper.ts' },
      { ...WITH_BINDINGS, clean: false, onSuccess },
    ),
    application(MODULES, { splitting: true, clean: false }),
    application({ testing: 'src/testing/index.ts' }, { banner: {}, esbuildPlugins: [sdkBeside], clean: false }),
    // CommonJS, because the command is a script, which cannot import a module.
    application({ 'mcp-sdk': 'src/mcp/sdk.ts' }, { format: ['cjs'], banner: {}, clean: false }),
  ]
})
