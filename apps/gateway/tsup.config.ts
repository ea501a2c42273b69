import { defineConfig } from 'tsup'
import { addDashboard, cachedApplication, writeMain } from '../../configs/tooling/tsup.mjs'

const onSuccess = (): void => {
  addDashboard()
  writeMain('gateway')
}

export default defineConfig(cachedApplication({ gateway: 'src/main.ts' }, { onSuccess }))
