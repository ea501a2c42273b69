/** Reads what `tally-reporter.mjs` writes. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'

/**
 * Calls `work` with the environment for jest, and with a function that gives the counts of the package in a folder. They are undefined
 * if its tests did not come to an end.
 */
export const withTally = async (env, work) => {
  const tally = mkdtempSync(join(tmpdir(), 'dbcluster-tally-'))
  const countsOf = (folder) => {
    const file = join(tally, `${basename(dirname(folder))}-${basename(folder)}.json`)
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined
  }
  try {
    return await work({ ...env, DBCLUSTER_TEST_TALLY: tally, DBCLUSTER_APPS_BUILT: '1' }, countsOf)
  } finally {
    rmSync(tally, { recursive: true, force: true })
  }
}

/** Failures are repeated at the end of the output, where they are easy to find. */
export const describeFailures = (failures) =>
  failures
    .map(({ file, test = '', message }) => `  ${file}  ${test}\n${message.replaceAll(/^/gm, '      ')}\n`)
    .join('')
