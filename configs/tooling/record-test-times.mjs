/** `pnpm test:record LOG`: records the times of the tests from the saved output of `.ci/run` or `npm run test:all`. */
import { existsSync, readFileSync } from 'node:fs'
import { findTestFiles, jobsOf } from './tests/jobs.mjs'
import { recordTimes } from './tests/times.mjs'

const [log = ''] = process.argv.slice(2).filter((word) => word !== '--')
const count = existsSync(log) ? recordTimes(readFileSync(log, 'utf8'), jobsOf(findTestFiles())) : 0
if (count > 0) process.stdout.write(`recorded ${count} times\n`)
else process.stderr.write(`found no times in "${log}": name a file with the output of .ci/run\n`)
process.exitCode = count > 0 ? 0 : 1
