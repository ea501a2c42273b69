import { defineConfig } from 'tsup'
import { library } from '../../configs/tooling/tsup.mjs'

export default defineConfig(
  library(['index', 'errors', 'values', 'names', 'json', 'limits'].map((entry) => `src/${entry}.ts`)),
)
