import { writeFileSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'

/** Characters that are kept of what a failed test said. */
const MAX_MESSAGE = 2_000

/** A jest reporter that writes the outcome of each test to the file DBCLUSTER_TEST_TALLY, for `run-job.mjs`. */
// biome-ignore lint/style/noDefaultExport: jest takes a reporter from there
export default class TallyReporter {
  onRunComplete(_contexts, { testResults: files }) {
    const tally = process.env.DBCLUSTER_TEST_TALLY
    if (!tally) return
    const tests = files
      .flatMap(({ testResults }) => testResults)
      .map(({ ancestorTitles, title, status, failureMessages }) => ({
        titles: [...ancestorTitles, title],
        status,
        message: shortened(failureMessages.join('\n')),
      }))
    writeFileSync(tally, JSON.stringify(tests))
  }
}

/** Without colours, and without the lines of a stack that are not ours. */
const shortened = (message) =>
  stripVTControlCharacters(message)
    .replaceAll(/^ *at .*(node_modules|<anonymous>).*\n?/gm, '')
    .trimEnd()
    .slice(0, MAX_MESSAGE)
