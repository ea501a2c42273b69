import { bareBinary } from '@dbcluster/testkit'
import { manyReport } from './many/many-report.js'
import { measureRows, type Result } from './many/measure-rows.js'
import { progress } from './many/progress.js'
import { reasonOf } from './reason.js'
import { againstResults } from './size/against.js'
import { Cell, takeTurns } from './size/cell.js'
import { COST_PARTS, type SizeConfig, type SizeValues, sizeConfig } from './size/options.js'
import { type CostRow, costResults, costsReport } from './size/size-report.js'
import { createSubject, type Subject, startHost } from './size/subject.js'
import { entriesRow, longResults } from './size/transactions.js'
import { unindexedReport } from './size/unindexed.js'
import { WORKS } from './size/works.js'
import { OptionError } from './throughput/options.js'

/** What the same statements cost in databases of several sizes. Exits with 1 if a figure could not be measured. */
export const benchSize = async (runs: number, values: SizeValues): Promise<string> => {
  const config = sizeConfig(runs, values)
  if (process.platform !== 'linux') throw new OptionError('size reads /proc, so it needs Linux')
  const { parts, against, megabytes } = config
  const sections = ['# The size of a database']
  const failed = (part: string) => (error: unknown) => {
    process.exitCode = 1
    return `- Failed: the part ${part}: ${reasonOf(error)}`
  }
  const targets = (results: readonly Result[]): string => {
    if (results.some(({ failure }) => failure !== undefined)) process.exitCode = 1
    return manyReport(results)
  }
  if (parts.some((part) => part !== 'against' && part !== 'unindexed')) {
    const { rows, results } = await measureSizes(config)
    if (rows.some(({ cells }) => cells.some(({ failure }) => failure !== undefined))) process.exitCode = 1
    if (rows.length > 0) sections.push(costsReport(rows, megabytes))
    if (results.length > 0) sections.push(targets(results))
  }
  if (against !== undefined && parts.includes('against'))
    sections.push(await againstResults(against, config).then(targets, failed('against')))
  if (parts.includes('unindexed')) sections.push(await unindexedReport().catch(failed('unindexed')))
  const options = `--megabytes ${megabytes.join()} --runs ${config.runs} --seconds ${config.seconds}`
  return [...sections, `rqlite ${(await bareBinary()).version}, one replica, \`${options}\`.\n`].join('\n\n')
}

const measureSizes = async (
  config: SizeConfig,
): Promise<{ readonly rows: readonly CostRow[]; readonly results: readonly Result[] }> => {
  const { parts, megabytes, profile } = config
  await using host = await startHost({ profile })
  const subjects: Subject[] = []
  for (const size of megabytes) subjects.push(await createSubject(host, size))
  const rows = COST_PARTS.filter((part) => parts.includes(part)).map((part) => {
    const { title, create } = WORKS[part]
    const cells = subjects.map((one) => new Cell(`${title}, ${one.megabytes} MB`, host.node.pid, create(one)))
    return { part, title, cells }
  })
  const awake = rows.flatMap(({ part, cells }) => (part === 'wake' ? [] : cells))
  await takeTurns(awake, config)
  const entryRows = parts.includes('entries') ? subjects.map(entriesRow) : []
  const entries = await measureRows(entryRows, { progress, onFailure: () => Promise.resolve() })
  const long = parts.includes('long') ? await longResults(subjects.at(-1) as Subject) : []
  // Wakes come last, because they undo the warm-up.
  await takeTurns(rows.find(({ part }) => part === 'wake')?.cells ?? [], config)
  return { rows, results: [...costResults(rows, megabytes), ...long, ...entries] }
}
