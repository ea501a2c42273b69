import { bareBinary } from '@dbcluster/testkit'
import { type ApplicationConfig, type ApplicationValues, applicationConfig } from './application/options.js'
import { fill, SYSTEMS, type System } from './application/systems.js'
import { load, type Measured, measureIdle, type Side, takeTurns } from './application/turns.js'
import { type Kind, Workload } from './application/workload.js'
import { format } from './many/many-report.js'
import { progress } from './many/progress.js'
import { whileProfiled } from './mixed/profiling.js'
import { markdownTable } from './report.js'
import { median } from './throughput/comparison.js'

/** Go and C are compiled beforehand, so these systems only have to open their connections. */
const COMPILED = ['bare', 'postgres']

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
      await fill(system, config)
      sides.push({ name, system, workload: new Workload(config, config.dialect), clients: config.clients })
    }
    const rows = await measure(sides, config)
    for (const { system, workload } of sides) await workload.check(system.databases)
    const { databases, clients, issues, tables, dialect, seconds, warmUpSeconds } = config
    const options = `--databases ${databases} --clients ${clients} --issues ${issues} --tables ${tables} --sql ${dialect} --rounds ${rounds} --seconds ${seconds} --warm-up ${warmUpSeconds}`
    const table = markdownTable(HEADER, rows, 2)
    return `${table}\n\nEach system has exactly the acknowledged writes. rqlite ${(await bareBinary()).version}, \`${options}\`.\n`
  } finally {
    await Promise.all(started.map((system) => system[Symbol.asyncDispose]()))
  }
}

const HEADER = ['kind', 'system', 'requests/s', 'p99 ms', 'processor µs', 'cost', 'rate to bare']

/** In turns, because nodes that wait through the whole warm-up of another system measure up to a fifth dearer. */
const warmUp = async (sides: readonly Side[], { kinds, seconds, warmUpSeconds }: ApplicationConfig): Promise<void> => {
  progress('the systems warm up')
  for (let left = warmUpSeconds; left > 0; left -= seconds) {
    const due = sides.filter(({ name }) => left <= seconds || !COMPILED.includes(name))
    for (const side of due) await load(side, kinds, { seconds: Math.min(left, seconds) })
  }
}

const measure = async (sides: readonly Side[], config: ApplicationConfig): Promise<readonly string[][]> => {
  await warmUp(sides, config)
  const idle = await measureIdle(sides)
  const profiled = sides.flatMap(({ system }) => system.profiled ?? [])
  const rows: string[][] = []
  for (const kind of config.kinds) {
    const added = rowsOf(kind, sides, await whileProfiled(profiled, () => takeTurns(sides, kind, { ...config, idle })))
    for (const row of added) progress(row.join(' | '))
    rows.push(...added)
  }
  return rows
}

/** The cost is the processor time divided by the limit's. A ratio of rates is the median over the rounds. */
const rowsOf = (kind: Kind, sides: readonly Side[], measured: readonly Measured[]): string[][] => {
  const [limit, bare] = ['limit', 'bare'].map((name) => measured[sides.findIndex((side) => side.name === name)])
  return measured.map(({ rates, p99Ms, processorMs }, at) => [
    kind,
    sides[at]?.name ?? '',
    format(median(rates)),
    format(p99Ms),
    format(1_000 * processorMs),
    limit === undefined ? '' : (processorMs / limit.processorMs).toFixed(2),
    bare === undefined ? '' : median(rates.map((rate, round) => rate / (bare.rates[round] as number))).toFixed(2),
  ])
}
