import { defineConfig } from 'tsup'
import { addDashboard, application } from '../../configs/tooling/tsup.mjs'

export default defineConfig(application(undefined, { onSuccess: async () => addDashboard() }))
