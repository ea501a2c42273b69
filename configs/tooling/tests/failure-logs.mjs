/** The testkit puts the logs of each cluster that ends into DBCLUSTER_TEST_LOGS. They stay only if a test of the file has failed. */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { ROOT } from '../bootstrap/paths.mjs'

/** The machine of a CI run may be gone when somebody reads its output. */
const LINES_PRINTED = 5
const LINE_LENGTH_MAX = 300

/** A folder for one try of a test file. */
export const logsFolderOf = (testPath) => join(ROOT, 'test-logs', `${basename(testPath).split('.')[0]}-${process.pid}`)

/** Removes the folder, or names it with the last warnings of each log. */
export const finishLogs = (folder, hasPassed) => {
  if (hasPassed) return rmSync(folder, { recursive: true, force: true })
  if (!existsSync(folder)) return
  const warnings = readdirSync(folder).flatMap((name) =>
    readFileSync(join(folder, name), 'utf8')
      .split('\n')
      .filter((line) => /^.{0,60}\b(warn|error)\b/i.test(line))
      .slice(-LINES_PRINTED)
      .map((line) => `  ${name}: ${line.slice(0, LINE_LENGTH_MAX)}\n`),
  )
  process.stderr.write(`LOGS: ${relative(ROOT, folder)}\n${warnings.join('')}`)
}
