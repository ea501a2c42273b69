import { cp } from 'node:fs/promises'
import { defineConfig } from 'tsup'
import { application, WITH_BINDINGS } from '../../configs/tooling/tsup.mjs'

/** The files of the node's build that belong into this package. */
const OF_NODE = ['node.js', 'spawner.js', 'reader.js', 'copies.js', 'serve.js', 'prebuilds', 'sqlite']

/** Puts the node, its native bindings and the gateway beside the command. turbo builds them first. */
const onSuccess = async (): Promise<void> => {
  for (const name of OF_NODE) await cp(`../node/dist/${name}`, `dist/${name}`, { recursive: true })
  await cp('../gateway/dist/main.js', 'dist/gateway.js')
}

export default defineConfig(application(['src/main.ts', 'src/sdk.ts'], { ...WITH_BINDINGS, onSuccess }))
