/** The recorded seconds of each job. They only decide the order, so an old record costs a little time and nothing else. */
import { readFileSync, writeFileSync } from 'node:fs'

const FILE = new URL('./times.json', import.meta.url)
const PASSED_LINE = /^ok +(\d+) s(?: +\d+ s processor)? +(.+): \d+ passed/gm

const recorded = () => JSON.parse(readFileSync(FILE, 'utf8'))

/** The longest job comes first, so that short ones fill the end. A job without a record may be long. */
export const longestFirst = (jobs) => {
  const times = recorded()
  const secondsOf = ({ name }) => times[name] ?? Number.MAX_SAFE_INTEGER
  return jobs.toSorted((a, b) => secondsOf(b) - secondsOf(a))
}

/** The line that reports the end of a job. `recordTimes` reads it. */
export const jobLine = ({ name }, { seconds, processorSeconds, tests }) => {
  const count = (wanted) => tests.filter(({ status }) => status === wanted).length
  const column = (value) => `${value.toFixed(0).padStart(4)} s`
  const times = column(seconds) + (processorSeconds === undefined ? '' : ` ${column(processorSeconds)} processor`)
  const others = ['failed', 'pending'].filter(count).map((status) => `, ${count(status)} ${status}`)
  return `${count('failed') === 0 ? 'ok  ' : 'FAIL'} ${times}  ${name}: ${count('passed')} passed${others.join('')}`
}

/** Updates the record from the output of a run, and drops what is not among `jobs`. @returns the number of times in the output */
export const recordTimes = (output, jobs) => {
  const found = [...output.matchAll(PASSED_LINE)].map(([, seconds, name]) => [name, Number(seconds)])
  const names = jobs.map(({ name }) => name).sort()
  writeFileSync(FILE, `${JSON.stringify({ ...recorded(), ...Object.fromEntries(found) }, names, 2)}\n`)
  return found.length
}
