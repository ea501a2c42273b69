/** Reads the licences of everything that production installs: each must be allowed. check-install.mjs reads those of bundled libraries. */
import { createReport, pnpm } from './check-report.mjs'
import { isAllowed } from './licences.mjs'

const report = createReport()
const printed = pnpm(['licenses', 'list', '--prod', '--json'])
// `{ [licence]: [{ name, versions, … }] }`; pnpm calls what it can't find "Unknown".
const byLicence = JSON.parse(printed.slice(printed.indexOf('{')))
for (const [licence, packages] of Object.entries(byLicence)) {
  await report.check(`${licence}: ${packages.length} packages`, () =>
    isAllowed(licence)
      ? []
      : packages.map(({ name, versions }) => `${name}@${versions.join(', ')} has a licence that isn't allowed`),
  )
}
report.finish()
