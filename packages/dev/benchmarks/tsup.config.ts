import { cp } from 'node:fs/promises'
import { defineConfig } from 'tsup'
import { application, WITH_BINDINGS } from '../../../configs/tooling/tsup.mjs'

/** `scale` writes to metadata stores, so it needs the binding of LevelDB. */
const onSuccess = (): Promise<void> =>
  cp('../../metadata/node_modules/classic-level/prebuilds', 'dist/prebuilds', { recursive: true })

/** The benchmarks, and the program that sends load: one file each with all that it needs, made from the sources of the workspace: nothing has to be built before it. */
export default defineConfig(
  application({ main: 'src/main.ts', load: 'src/throughput/load.ts' }, { ...WITH_BINDINGS, onSuccess }),
)
