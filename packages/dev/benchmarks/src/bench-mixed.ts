import { readFile, writeFile } from 'node:fs/promises'
import { bareBinary } from '@dbcluster/testkit'
import { describeMachine } from './machine.js'
import { progress } from './many/progress.js'
import { mixedReport } from './mixed/mixed-report.js'
import { type MixedConfig, type MixedValues, mixedConfig } from './mixed/options.js'
import { plot } from './mixed/plot.js'
import { type Output, Run } from './mixed/run.js'
import { runStages } from './mixed/stages.js'
import { reasonOf } from './reason.js'

/**
 * An application that reads and writes, beside bare clusters. Exits with 1 if a figure could not be measured or saved.
 * @returns the report; nothing with `--from`, whose report must name the machine of the saved run
 */
export const benchMixed = async (rounds: number, values: MixedValues): Promise<string> => {
  const config = mixedConfig(rounds, values)
  const output: Output = config.from ? JSON.parse(await readFile(config.from, 'utf8')) : await measure(config)
  await save(config.json, () => `${JSON.stringify(output, undefined, 2)}\n`)
  await save(config.plot, () => plot(output))
  if (config.from === undefined) return mixedReport(output)
  process.stdout.write(`${mixedReport(output)}\n${output.machine}\n`)
  return ''
}

const measure = async ({ plan, profile }: MixedConfig): Promise<Output> => {
  const [machine, { version }] = [describeMachine(), await bareBinary()]
  const run = new Run(plan, profile)
  await runStages(run)
  if (Object.values(run.figures).some(({ failure }) => failure !== undefined)) process.exitCode = 1
  return { machine, rqlite: version, plan, figures: run.figures }
}

/** A file that cannot be written must not cost the report of a long run. */
const save = async (file: string | undefined, render: () => string): Promise<void> => {
  try {
    if (file !== undefined) await writeFile(file, render())
  } catch (error) {
    progress(`${file} is not written: ${reasonOf(error)}`)
    process.exitCode = 1
  }
}
