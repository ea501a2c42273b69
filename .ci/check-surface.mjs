/**
 * Compares the public surface with its record in .ci/surface/records, and fails when something is gone or has changed
 * incompatibly. Additions pass, except to the packages that surface/growth.mjs closes.
 *
 *   --update         records today's surface, if the check passes
 *   --accept         accepts the incompatible changes that CHANGELOG.md names
 *   --release DIR    compares with the installed checkout of an earlier release instead; implies --accept
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { createReport, ROOT } from './check-report.mjs'
import { compareRecords } from './surface/compare.mjs'
import { describeExports } from './surface/exports.mjs'
import { findGrowth, OPEN_PACKAGES } from './surface/growth.mjs'
import { describeInterfaces } from './surface/interfaces.mjs'
import { testComparison } from './surface/test-comparison.mjs'

const RECORD = join(ROOT, '.ci/surface/records')
const HEADER = '// Written by `pnpm check:surface --update`. Do not edit.\n'
const ADVICE = `Programs of earlier releases use these. Bring each back, as a deprecated alias or adapter in src/deprecated.ts of its package.
If no adapter can honour one, add it with its successor to "Names that are gone" in CHANGELOG.md, and run
pnpm check:surface --update --accept`
const GROWTH_ADVICE = `Only these packages get new public names: ${OPEN_PACKAGES.join(', ')}.
Export a name that our own packages need from the entry ./internal, and tag such a member with @internal.`

const describe = async (root) => ({ ...(await describeInterfaces(root)), ...describeExports(root) })

const readRecord = () =>
  Object.fromEntries(
    readdirSync(RECORD).map((file) => [
      file.replace(/\.txt$/, ''),
      readFileSync(join(RECORD, file), 'utf8').replace(HEADER, ''),
    ]),
  )

/** The rows of the table "Names that are gone" that say what to use instead. */
const readExceptions = () => {
  const page = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8')
  const section = page.split(/^## /m).find((text) => text.startsWith('Names that are gone')) ?? ''
  return [...section.matchAll(/^\| `(\w+)` \|(.+?)\|\s*[^\s|].*\|$/gm)].flatMap(([, file, names]) =>
    [...names.matchAll(/`(.+?)`/g)].map(([, name]) => ({ file, name })),
  )
}

/** A name stands for its members too. */
const isNamed = ({ file, path }, exceptions) =>
  exceptions.some(
    ({ name, ...one }) => one.file === file && path.startsWith(name) && /^($|[.([])/.test(path.slice(name.length)),
  )

const options = { update: { type: 'boolean' }, accept: { type: 'boolean' }, release: { type: 'string' } }
const { update, accept, release } = parseArgs({ options }).values
console.log('reading the sources')
const before = release === undefined ? readRecord() : await describe(resolve(release))
const now = await describe(ROOT)
const exceptions = accept || release !== undefined ? readExceptions() : []
const faults = compareRecords(before, now).filter((fault) => !isNamed(fault, exceptions))
const growth = release === undefined ? findGrowth(before, now) : []

const report = createReport()
await testComparison(report, now)
for (const file of Object.keys(before).sort()) {
  await report.check(file, () => faults.filter((one) => one.file === file).map(({ path, what }) => `${path} ${what}`))
}
await report.check('no closed package has grown', () => growth.map(({ file, path }) => `${file}: ${path} is new`))
const changed = Object.keys(now).filter((file) => now[file] !== before[file])
if (faults.length > 0) console.log(`\n${ADVICE}\n`)
else if (growth.length > 0) console.log(`\n${GROWTH_ADVICE}\n`)
else if (update && release === undefined) {
  rmSync(RECORD, { recursive: true })
  mkdirSync(RECORD)
  for (const [file, text] of Object.entries(now)) writeFileSync(join(RECORD, `${file}.txt`), HEADER + text)
  console.log(`recorded: ${changed.join(', ') || 'nothing new'}`)
} else if (changed.length > 0 && release === undefined) {
  console.log(
    `not recorded yet, and so not guarded: additions to ${changed.join(', ')}. Run pnpm check:surface --update`,
  )
}
report.finish()
