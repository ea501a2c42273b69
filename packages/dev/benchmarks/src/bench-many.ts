import { readFile, writeFile } from 'node:fs/promises'
import { bareBinary } from '@dbcluster/testkit'
import { joinsRow } from './many/joins.js'
import { libsqlRow } from './many/libsql.js'
import { ManyFleet } from './many/many-fleet.js'
import { manyReport } from './many/many-report.js'
import { measureRows, type Row } from './many/measure-rows.js'
import { migrateRow } from './many/migrate.js'
import { type ManyConfig, type ManyPart, type ManyValues, manyConfig } from './many/options.js'
import { plot } from './many/plot.js'
import { parsePoints, pointsReport } from './many/points.js'
import { progress } from './many/progress.js'
import { planSweep, sweep } from './many/sweep.js'

/**
 * Many databases beside one, and beside bare clusters. Exits with 1 if a figure could not be measured or drawn.
 * @returns the report; nothing with `--from`
 */
export const benchMany = async (runs: number, values: ManyValues): Promise<string> => {
  const config = manyConfig(runs, values)
  const report = config.from === undefined ? await measure(config) : ''
  await draw(config, report).catch((error: Error) => {
    progress(`no plot: ${error.message}`)
    process.exitCode = 1
  })
  return report
}

const draw = async ({ plot: file, from }: ManyConfig, report: string): Promise<void> => {
  if (file === undefined) return
  const points = parsePoints(from === undefined ? report : await readFile(from, 'utf8'))
  if (points.length === 0) throw new Error('the output has no figures of the part beside')
  await writeFile(file, plot(points))
  progress(`the plot is in ${file}`)
}

const measure = async (config: ManyConfig): Promise<string> => {
  const { version } = await bareBinary()
  await using fleet = new ManyFleet(config)
  const measureParts = (rows: Partial<Record<ManyPart, Row>>) =>
    measureRows(
      config.parts.flatMap((part) => rows[part] ?? []),
      { progress, onFailure: () => fleet.recover() },
    )
  const first = await measureParts({ libsql: libsqlRow(fleet) })
  const points = await sweep(fleet, planSweep(config))
  const last = await measureParts({ joins: joinsRow(fleet), migrate: migrateRow(fleet) })
  const results = [...first, ...last]
  if ([...results, ...points].some(({ failure }) => failure !== undefined)) process.exitCode = 1
  return [
    '# Many databases',
    ...(results.length === 0 ? [] : [manyReport(results)]),
    ...(points.length === 0 ? [] : [pointsReport(points)]),
    `rqlite ${version}, three nodes, timing \`lan\`, \`--runs ${config.runs} --seconds ${config.seconds}\`.\n`,
  ].join('\n\n')
}
