import { bareBinary } from '@dbcluster/testkit'
import { BareCycle } from './life/bare-cycle.js'
import { lifeReport } from './life/life-report.js'
import { type Measurement, measureOperation, measureRepairs } from './life/measure.js'
import { OPERATIONS } from './life/operations.js'
import { type LifeValues, lifeConfig, type RowName } from './life/options.js'
import { progress } from './many/progress.js'

/** What a database costs from its sign-up to its repair, beside three bare rqlited that wake, write and stop. */
export const benchLife = async (rounds: number, values: LifeValues): Promise<string> => {
  const config = lifeConfig(rounds, values)
  const binary = await bareBinary()
  const results = new Map<RowName, readonly Measurement[]>()
  const failures: string[] = []
  const measure = async (row: RowName): Promise<readonly Measurement[]> => {
    await using bare = new BareCycle(binary)
    return await (row === 'repair' ? measureRepairs(bare, config) : measureOperation(OPERATIONS[row], bare, config))
  }
  for (const row of config.rows) {
    progress(row)
    try {
      results.set(row, await measure(row))
    } catch (error) {
      failures.push(`The row \`${row}\` failed: ${error}`)
      process.exitCode = 1
    }
  }
  return [
    '# The life of a database',
    ...(results.size > 0 ? [lifeReport(results)] : []),
    ...failures,
    `rqlite ${binary.version}; ${rounds} rounds of ${config.count} databases, ${config.atOnce} at a time.\n`,
  ].join('\n\n')
}
