/**
 * Compares the documented names and the wire with their record in .ci/surface/records, and fails when something is gone or has changed
 * incompatibly. Additions pass.
 *
 *   --update   records today's surface, if the check passes
 *   --accept   accepts the incompatible changes whose names the changelog shows
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { createReport, ROOT } from './check-report.mjs'
import { compareRecords } from './surface/compare.mjs'
import { describeExports } from './surface/exports.mjs'
import { describeInterfaces } from './surface/interfaces.mjs'
import { announcedNames } from './surface/promise.mjs'
import { testComparison } from './surface/test-comparison.mjs'

const RECORD = join(ROOT, '.ci/surface/records')
const HEADER = '// Written by `pnpm check:surface --update`. Do not edit.\n'
const ADVICE = `Programs that follow the manual may use these. Bring each back, unless users gain from the break.
In that case, add the name and the upgrade step to "Breaks" in CHANGELOG.md, and run pnpm check:surface --update --accept`

const readRecord = () =>
  Object.fromEntries(
    readdirSync(RECORD).map((file) => [
      file.replace(/\.txt$/, ''),
      readFileSync(join(RECORD, file), 'utf8').replace(HEADER, ''),
    ]),
  )

const { update, accept } = parseArgs({ options: { update: { type: 'boolean' }, accept: { type: 'boolean' } } }).values
console.log('reading the sources')
const before = readRecord()
const now = { ...(await describeInterfaces()), sdk: describeExports() }
const accepted = accept ? announcedNames() : new Set()
const faults = compareRecords(before, now).filter(({ path }) => !accepted.has(path.match(/[\w-]+/g).at(-1)))

const report = createReport()
await testComparison(report, now)
for (const file of Object.keys(before).sort()) {
  await report.check(file, () => faults.filter((one) => one.file === file).map(({ path, what }) => `${path} ${what}`))
}
const changed = Object.keys(now).filter((file) => now[file] !== before[file])
if (faults.length > 0) console.log(`\n${ADVICE}\n`)
else if (update) {
  rmSync(RECORD, { recursive: true })
  mkdirSync(RECORD)
  for (const [file, text] of Object.entries(now)) writeFileSync(join(RECORD, `${file}.txt`), HEADER + text)
  console.log(`recorded: ${changed.join(', ') || 'nothing new'}`)
} else if (changed.length > 0) {
  console.log(
    `not recorded yet, and so not guarded: additions to ${changed.join(', ')}. Run pnpm check:surface --update`,
  )
}
report.finish()
