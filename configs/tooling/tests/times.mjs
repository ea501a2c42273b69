/**
 * times.json has two numbers for each test file: its seconds of processor time, with all that it starts, and its seconds on the clock.
 * A file is listed under `estimated` until a run has measured it.
 */
import { readFileSync, writeFileSync } from 'node:fs'

const FILE = new URL('./times.json', import.meta.url)
const TIMES_LINE = /^times (\{.*\})\r?$/gm

const record = JSON.parse(readFileSync(FILE, 'utf8'))

/** What a file without a record is assumed to take. */
const DEFAULT_SMALL = [1, 2]
const DEFAULT_LARGE = [50, 100]

/** @returns `{ processor, clock, isMeasured }`, in seconds */
export const costOf = ({ path, isLong, startsCluster }) => {
  const [processor, clock] =
    record.measured[path] ?? record.estimated[path] ?? (isLong || startsCluster ? DEFAULT_LARGE : DEFAULT_SMALL)
  return { processor, clock, isMeasured: path in record.measured }
}

/** The longest job comes first, so that short ones fill the end. */
export const longestFirst = (jobs) => {
  const secondsOf = ({ files }) => files.reduce((sum, file) => sum + costOf(file).clock, 0)
  return jobs.toSorted((a, b) => secondsOf(b) - secondsOf(a))
}

/** The line that {@link recordTimes} reads. Each file of a group gets its share of the job's times. */
export const timesLine = (files, { seconds, processorSeconds, shares }) => {
  const timesOf = ({ path }) => [processorSeconds, seconds].map((all) => Number((all * shares[path]).toFixed(1)))
  return `times ${JSON.stringify(Object.fromEntries(files.map((file) => [file.path, timesOf(file)])))}`
}

/** Updates the record from the output of a run, and drops what is not among `files`. @returns the number of files in the output */
export const recordTimes = (output, files) => {
  const found = Object.assign({}, ...[...output.matchAll(TIMES_LINE)].map(([, json]) => JSON.parse(json)))
  Object.assign(record.measured, found)
  for (const path of Object.keys(found)) delete record.estimated[path]
  const paths = files.map(({ path }) => path).sort()
  const section = (name) => {
    const lines = paths
      .filter((path) => path in record[name])
      .map((path) => `    "${path}": [${record[name][path].join(', ')}]`)
    return lines.length === 0 ? `  "${name}": {}` : `  "${name}": {\n${lines.join(',\n')}\n  }`
  }
  writeFileSync(FILE, `{\n${section('measured')},\n${section('estimated')}\n}\n`)
  return Object.keys(found).length
}
