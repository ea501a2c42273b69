/** Without a seed, fast-check takes one from the clock. This runs before the test files of each package that has fast-check. */
import { resolve } from 'node:path'

const fc = await import(resolve('node_modules/fast-check/lib/fast-check.js'))
fc.configureGlobal({ seed: Number(process.env.DBCLUSTER_TEST_SEED ?? 1) })
