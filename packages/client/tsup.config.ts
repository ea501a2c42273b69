import { defineConfig } from 'tsup'
import { writeNotices } from '../../configs/tooling/notices.mjs'
import { library } from '../../configs/tooling/tsup.mjs'

const PROTOCOL = '@dbcluster/protocol/client'

/** What the SDK needs of the protocol and of libraries is put into it: over HTTP it has no dependency at all. */
export default defineConfig(
  library(
    ['src/index.ts', 'src/internal.ts', 'src/libp2p.ts', 'src/libp2p-on-demand.ts', 'src/libp2p-unavailable.ts'],
    {
      noExternal: [PROTOCOL],
      external: ['#libp2p'],
      onSuccess: async () => writeNotices('dist'),
      dts: {
        entry: ['src/index.ts', 'src/internal.ts', 'src/libp2p.ts'],
        compilerOptions: { paths: { [PROTOCOL]: ['../protocol/src/client.ts'] } },
      },
      esbuildOptions(options) {
        options.conditions = ['@dbcluster/source']
      },
    },
  ),
)
