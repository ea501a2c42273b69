/** Compares the recorded processor time of each command's test files with its budget. */
import { findTestFiles } from '../configs/tooling/tests/jobs.mjs'
import { budgetsOf, withTiers } from '../configs/tooling/tests/tiers.mjs'
import { createReport } from './check-report.mjs'

const report = createReport()
for (const { line, fault } of budgetsOf(withTiers(findTestFiles())))
  await report.check(line, () => (fault === undefined ? [] : [fault]))
report.finish()
