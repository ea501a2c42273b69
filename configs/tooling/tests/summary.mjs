/** Turns the tries of test files into the verdict of a run. `.ci/run` repeats the lines that begin with a word in capitals. */
import { readFileSync } from 'node:fs'

/** For each reason, the files that may skip tests. */
const SKIPS = JSON.parse(readFileSync(new URL('./skips.json', import.meta.url), 'utf8'))

const withStatus = (tests, wanted) => tests.filter(({ status }) => status === wanted)
export const failuresOf = (tests) => withStatus(tests, 'failed')
const skipsOf = (tests) => tests.filter(({ status }) => status !== 'passed' && status !== 'failed')

const detailsOf = (tests) =>
  tests.map(({ name, message }) => `  ${name}${message && `\n${message.replaceAll(/^/gm, '      ')}`}`)

/** The line that reports the end of a job. */
export const jobLine = ({ name }, { seconds, processorSeconds, tests }) => {
  const column = (value) => `${value.toFixed(0).padStart(4)} s`
  const times = column(seconds) + (processorSeconds === undefined ? '' : ` ${column(processorSeconds)} processor`)
  const [failed, skipped] = [failuresOf(tests).length, skipsOf(tests).length]
  const counts = `${withStatus(tests, 'passed').length} passed${failed ? `, ${failed} failed` : ''}${skipped ? `, ${skipped} skipped` : ''}`
  return `${failed === 0 ? 'ok  ' : 'FAIL'} ${times}  ${name}: ${counts}`
}

/**
 * Judges a file by its last try. A file that never began fails, and so does each skipped test without a reason in skips.json.
 * @param tries the tests of each try
 * @returns `{ passed, failed, lines }`
 */
export const verdictOf = (path, tries) => {
  if (tries.length === 0)
    return { passed: 0, failed: 1, lines: [`FAILED: ${path} did not begin before the time was up`] }
  const tests = tries.at(-1)
  const [failures, skips] = [failuresOf(tests), skipsOf(tests)]
  const reason = Object.keys(SKIPS).find((one) => SKIPS[one].includes(path))
  const unexplained = reason === undefined ? skips : []
  const lines = []
  if (failures.length > 0) lines.push(`FAILED: ${failures.length} in ${path}`, ...detailsOf(failures))
  else if (tries.length > 1)
    lines.push(`SECOND TRY: ${path} failed, and then passed with the same seed`, ...detailsOf(failuresOf(tries[0])))
  if (unexplained.length > 0)
    lines.push(
      `FAILED: ${path} skipped ${skips.length}, and configs/tooling/tests/skips.json gives no reason`,
      ...detailsOf(skips),
    )
  else if (skips.length > 0) lines.push(`SKIPPED: ${skips.length} in ${path}: ${reason}`)
  return { passed: withStatus(tests, 'passed').length, failed: failures.length + unexplained.length, lines }
}

/** Prints the lines of all verdicts, then `N passed, N failed`, and sets the exit code. */
export const finishWith = (verdicts) => {
  const sum = (key) => verdicts.reduce((total, verdict) => total + verdict[key], 0)
  const lines = [...verdicts.flatMap((verdict) => verdict.lines), `${sum('passed')} passed, ${sum('failed')} failed`]
  process.stdout.write(`${lines.join('\n')}\n`)
  process.exitCode = sum('failed') === 0 ? 0 : 1
}
