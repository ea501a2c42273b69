import { defineConfig } from 'tsup'
import { library } from '../../configs/tooling/tsup.mjs'

export default defineConfig(library(['src/index.ts']))
