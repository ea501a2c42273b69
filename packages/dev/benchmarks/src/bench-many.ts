import { bareBinary } from '@dbcluster/testkit'
import { asleepRow } from './many/asleep.js'
import { awakeRow, readsOfAwake } from './many/awake.js'
import { failoverRow } from './many/failover.js'
import { Fleet } from './many/fleet.js'
import { idleRow } from './many/idle.js'
import { libsqlRow } from './many/libsql.js'
import { manyReport } from './many/many-report.js'
import { measureRows, type Row } from './many/measure-rows.js'
import { migrateRow } from './many/migrate.js'
import { mixedRow } from './many/mixed.js'
import { type ManyPart, type ManyValues, manyConfig } from './many/options.js'
import { progress } from './many/progress.js'
import { writesRow } from './many/writes.js'

/** Many databases beside one, and beside bare clusters. Exits with 1 if a row could not be measured. */
export const benchMany = async (runs: number, values: ManyValues): Promise<string> => {
  const config = manyConfig(runs, values)
  const { version } = await bareBinary()
  await using fleet = new Fleet(config)
  const readsOfOne = (): Promise<number> => readsOfAwake(fleet, 1)
  const parts: Record<ManyPart, Row | readonly Row[]> = {
    writes: writesRow(fleet),
    libsql: libsqlRow(fleet),
    awake: awakeRow(fleet, readsOfOne),
    idle: idleRow(fleet),
    mixed: config.mixed.map((count) => mixedRow(fleet, count)),
    asleep: asleepRow(fleet, readsOfOne),
    migrate: migrateRow(fleet),
    stop: failoverRow(fleet, 'stop'),
    kill: failoverRow(fleet, 'kill'),
    freeze: failoverRow(fleet, 'freeze'),
  }
  const rows = config.parts.flatMap((part) => parts[part])
  const results = await measureRows(rows, { progress, onFailure: () => fleet.discard() })
  if (results.some(({ failure }) => failure !== undefined)) process.exitCode = 1
  return [
    '# Many databases',
    '',
    manyReport(results),
    '',
    `rqlite ${version}, three nodes, timing \`lan\`, \`--runs ${runs} --seconds ${config.seconds}\`.`,
    '',
  ].join('\n')
}
