import { cp } from 'node:fs/promises'
import { defineConfig } from 'tsup'
import { application, WITH_BINDINGS, writeMain } from '../../configs/tooling/tsup.mjs'

/** They share their code. `network` is what `dbcluster/client` loads to speak libp2p. */
const ENTRIES = { dbcluster: 'src/main.ts', sdk: 'src/sdk.ts', network: '../../packages/network/src/index.ts' }

/** The files of the node's build that belong into this package. */
const OF_NODE = [
  'node.js',
  'spawner.js',
  'reader.js',
  'copies.js',
  'serve.js',
  'prebuilds',
  'sqlite',
  'sqlite3.wasm',
  'dashboard',
]

/** Puts the node, its native bindings and the gateway beside the command. turbo builds them first. */
const onSuccess = async (): Promise<void> => {
  for (const name of OF_NODE) await cp(`../node/dist/${name}`, `dist/${name}`, { recursive: true })
  await cp('../gateway/dist/main.js', 'dist/gateway.js')
  writeMain('dbcluster')
}

export default defineConfig(application(ENTRIES, { ...WITH_BINDINGS, splitting: true, onSuccess }))
