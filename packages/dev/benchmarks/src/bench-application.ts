import { bareBinary } from '@dbcluster/testkit'
import {
  type ApplicationConfig,
  type ApplicationValues,
  applicationConfig,
  type SystemName,
} from './application/options.js'
import { SYSTEMS, type System } from './application/systems.js'
import { load, type Measured, measureIdle, type Side, takeTurns } from './application/turns.js'
import { isRefusal, type Kind, Workload } from './application/workload.js'
import { format } from './many/many-report.js'
import { progress } from './many/progress.js'
import { whileProfiled } from './mixed/profiling.js'
import { markdownTable } from './report.js'
import { median } from './throughput/comparison.js'

/** Go and C are compiled beforehand, so these systems only have to open their connections. */
const COMPILED = ['bare', 'postgres']
const FAULTS_SHOWN = 10

/** The requests of an ordinary application, beside the limit, bare rqlite and PostgreSQL. */
export const benchApplication = async (rounds: number, values: ApplicationValues): Promise<string> => {
  const config = applicationConfig(rounds, values)
  const started: System[] = []
  try {
    const sides: Side[] = []
    for (const name of config.systems) {
      progress(`${name} starts`)
      const system = await SYSTEMS[name](config)
      started.push(system)
      await system.fill()
      sides.push({ name, system, workload: new Workload(config, config.dialect) })
    }
    const rows = await measure(sides, config)
    const isSpoilt = ({ errors, times }: Row): boolean => times.count === 0 || (errors.size > 0 && !config.hasCustomers)
    if (rows.some(isSpoilt)) process.exitCode = 1
    const notes = [...rows.flatMap(errorsOf), ...(await check(sides))]
    // Before the systems stop, because it can take minutes to delete the files of many customers.
    process.stdout.write(`${tableOf(rows)}\n\n${notes.length === 0 ? '' : `${notes.join('\n')}\n\n`}`)
    return `rqlite ${(await bareBinary()).version}, \`${optionsOf(config)}\`.\n`
  } finally {
    progress('the systems stop')
    await Promise.all(started.map((system) => system[Symbol.asyncDispose]()))
  }
}

/** One kind of request at one system. */
interface Row extends Measured {
  readonly kind: Kind
  readonly name: SystemName
  /** The processor time divided by the limit's. */
  readonly cost: number
  /** The median over the rounds. */
  readonly toBare: number
}

/** In turns, because nodes that wait through the whole warm-up of another system measure up to a fifth dearer. */
const warmUp = async (sides: readonly Side[], config: ApplicationConfig): Promise<void> => {
  const { seconds, warmUpSeconds, hasCustomers } = config
  progress('the systems warm up')
  for (let left = warmUpSeconds; left > 0; left -= seconds) {
    // Each connection of PostgreSQL has to load the catalog of each customer.
    const due = sides.filter(({ name }) => hasCustomers || left <= seconds || !COMPILED.includes(name))
    for (const side of due) await load(side, { ...config, seconds: Math.min(left, seconds) })
  }
}

const measure = async (sides: readonly Side[], config: ApplicationConfig): Promise<readonly Row[]> => {
  await warmUp(sides, config)
  const idle = await measureIdle(sides)
  const profiled = sides.flatMap(({ system }) => system.profiled ?? [])
  const rows: Row[] = []
  for (const kind of config.kinds) {
    const measured = await whileProfiled(profiled, () => takeTurns(sides, kind, { ...config, idle }))
    const [limit, bare] = [config.hasCustomers ? 'log' : 'limit', 'bare'].map(
      (name) => measured[sides.findIndex((side) => side.name === name)],
    )
    const added = measured.map((one, at) => ({
      ...one,
      kind,
      name: (sides[at] as Side).name,
      cost: one.processorMs / Number(limit?.processorMs),
      toBare: median(one.rates.map((rate, round) => rate / Number(bare?.rates[round]))),
    }))
    if (config.kinds.length > 1) progress(`\n${tableOf(added)}`)
    rows.push(...added)
  }
  return rows
}

const fixed = (value: number, digits: number): string => (Number.isFinite(value) ? value.toFixed(digits) : '')
const latency = ({ times }: Row, share: number): string => (times.count === 0 ? '' : format(times.percentile(share)))
const countErrors = ({ errors }: Row, areRefusals: boolean): string =>
  String([...errors].reduce((sum, [code, count]) => sum + (isRefusal(code) === areRefusals ? count : 0), 0))

const COLUMNS: Readonly<Record<string, (row: Row) => string>> = {
  kind: ({ kind }) => kind,
  system: ({ name }) => name,
  'requests/s': ({ rates }) => format(median(rates)),
  'p50 ms': (row) => latency(row, 0.5),
  'p99 ms': (row) => latency(row, 0.99),
  refused: (row) => countErrors(row, true),
  failed: (row) => countErrors(row, false),
  'wakes per 1,000': ({ wakes, times }) => fixed((1_000 * Number(wakes)) / times.count, 1),
  'processor µs': ({ processorMs }) => format(1_000 * processorMs),
  cost: ({ cost }) => fixed(cost, 2),
  'rate to bare': ({ toBare }) => fixed(toBare, 2),
  'others %': ({ othersShare }) => fixed(100 * othersShare, 0),
}

/** Leaves out the empty columns. */
const tableOf = (rows: readonly Row[]): string => {
  const columns = Object.entries(COLUMNS).filter(([, cellOf]) => rows.some((row) => cellOf(row) !== ''))
  const cells = rows.map((row) => columns.map(([, cellOf]) => cellOf(row)))
  return markdownTable(
    columns.map(([title]) => title),
    cells,
    2,
  )
}

const errorsOf = ({ kind, name, errors, times }: Row): readonly string[] => {
  const counts = [...errors].map(([code, count]) => `${count} × \`${code}\``)
  return counts.length === 0 ? [] : [`- ${name}, ${kind}: ${counts.join(', ')}, beside ${times.count} successes.`]
}

const check = async (sides: readonly Side[]): Promise<readonly string[]> => {
  progress('the rows are checked')
  const lines: string[] = []
  for (const { name, system, workload } of sides) {
    const { checked, faults } = await workload.check(system.databases)
    if (faults.length > 0) process.exitCode = 1
    const verdict = faults.length === 0 ? 'all have the right rows' : `${faults.length} have WRONG ROWS`
    if (checked > 0) lines.push(`- ${name}: ${checked} databases got writes, and ${verdict}.`)
    lines.push(...faults.slice(0, FAULTS_SHOWN).map((fault) => `  - ${fault}`))
  }
  return lines
}

const optionsOf = (config: ApplicationConfig): string => {
  const { databases, choice, clients, rate, issues, tables, dialect, rounds, seconds, warmUpSeconds } = config
  const load = rate === undefined ? `--clients ${clients}` : `--rate ${rate}`
  return `--${config.hasCustomers ? 'customers' : 'databases'} ${databases} --choice ${choice} ${load} --issues ${issues} --tables ${tables} --sql ${dialect} --rounds ${rounds} --seconds ${seconds} --warm-up ${warmUpSeconds}`
}
