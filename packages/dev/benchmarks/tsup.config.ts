import { defineConfig } from 'tsup'
import { application } from '../../../configs/tooling/tsup.mjs'

/** The benchmarks, and the program that sends load: one file each with all that it needs, made from the sources of the workspace: nothing has to be built before it. */
export default defineConfig(application({ main: 'src/main.ts', load: 'src/throughput/load.ts' }))
