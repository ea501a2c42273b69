import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

export { ROOT } from '../configs/tooling/bootstrap/paths.mjs'
export { attempt, attemptPnpm, pack, pnpm, run, workspacePackages } from '../configs/tooling/workspace.mjs'

/**
 * Counts checks and tells what each found. A check is a function that returns a list of faults, or nothing, or throws;
 * its closing line, `N passed, N failed`, with `, N skipped` where something could not be looked at, is what `.ci/run`
 * adds up. What was skipped has not passed.
 */
export const createReport = () => {
  let passed = 0
  let failed = 0
  let skipped = 0
  return {
    async check(name, run) {
      let faults
      try {
        faults = (await run()) ?? []
      } catch (error) {
        faults = [error instanceof Error ? error.message : String(error)]
      }
      if (faults.length === 0) passed += 1
      else failed += 1
      console.log(`${faults.length === 0 ? 'ok  ' : 'FAIL'} ${name}`)
      for (const fault of faults) console.log(`     ${fault.replaceAll('\n', '\n     ')}`)
    },
    /** What can't be checked here, and why. */
    skip(name, reason) {
      skipped += 1
      console.log(`SKIP ${name}\n     ${reason.replaceAll('\n', '\n     ')}`)
    },
    finish() {
      console.log(`${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`)
      process.exitCode = failed === 0 && passed + skipped > 0 ? 0 : 1
    },
  }
}

/** Gives `use` an empty directory outside the repository, which is gone afterwards whatever happened. */
export const withTempDir = async (use) => {
  const dir = mkdtempSync(join(tmpdir(), 'dbcluster-check-'))
  try {
    return await use(dir)
  } finally {
    rmSync(dir, { recursive: true, force: true, maxRetries: 3 })
  }
}

/** Whether a module is the one that was started. */
export const isMain = (url) => process.argv[1] !== undefined && url === pathToFileURL(process.argv[1]).href

/** The `--cluster FILE` of the command line: the `cluster.json` of a running cluster. */
export const clusterOption = () => {
  const { cluster } = parseArgs({ options: { cluster: { type: 'string' } } }).values
  return cluster === undefined ? undefined : resolve(process.env.INIT_CWD ?? process.cwd(), cluster)
}
