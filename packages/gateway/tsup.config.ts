import { defineConfig } from 'tsup'
import { addDashboard, library, writeTypes } from '../../configs/tooling/tsup.mjs'

const onSuccess = async (): Promise<void> => {
  writeTypes()
  addDashboard()
}

export default defineConfig(library(['src/index.ts'], { onSuccess }))
