/** `pnpm test:record LOG`: records the times of the tests from the saved output of `.ci/run`, or of the runner with `--times`. */
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { TYPED_IN } from './bootstrap/paths.mjs'
import { findTestFiles } from './tests/jobs.mjs'
import { budgetsOf, withTiers } from './tests/tiers.mjs'
import { recordTimes } from './tests/times.mjs'

const [name] = process.argv.slice(2).filter((word) => word !== '--')
const log = name && resolve(TYPED_IN, name)
const files = findTestFiles()
const count = log && existsSync(log) ? recordTimes(readFileSync(log, 'utf8'), files) : 0
if (count === 0) {
  process.stderr.write(`found no times in "${name ?? ''}": name a file with the output of .ci/run on Linux\n`)
  process.exit(1)
}
process.stdout.write(`recorded the times of ${count} files\n`)
for (const { line, fault } of budgetsOf(withTiers(files))) {
  process.stdout.write(fault === undefined ? `${line}\n` : `OVER BUDGET: ${line}\n${fault}\n`)
  if (fault !== undefined) process.exitCode = 1
}
