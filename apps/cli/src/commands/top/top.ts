import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { toDbClusterError } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { type JsonOptions, type ProcessInit, withNetwork } from '../../connection/key-connection.js'
import { namesInMap, noteCopies } from '../../selection/left-out-copies.js'
import { type FilterOptions, filterOptions, filtersOf } from '../../selection/selector.js'
import { APP_KEY, gatewayOption, integerOption, nodeOption } from '../../terminal/options.js'
import { describeRates, ratesBetween, type Sample, sortRates, TOP_SORTS, type TopSort, takeSample } from './rates.js'
import { TopScreen } from './screen.js'

interface TopOptions extends JsonOptions, FilterOptions {
  readonly sort: TopSort
  readonly interval: number
  readonly limit: number
  readonly once?: true
}

/** `dbcluster top`. */
export const addTopCommand = (program: Command, environment: ProcessInit): void => {
  filterOptions(program.command('top'))
    .description('show the busiest databases live; it wakes none of them')
    .addOption(new Option('--app <name>', 'only databases of this app').conflicts('url'))
    .addOption(new Option('--sort <order>', 'the largest first').choices(Object.keys(TOP_SORTS)).default('time'))
    .option('--interval <seconds>', 'time between two samples', integerOption(1, 3_600), 2)
    .option('--once', 'print the rates of one interval and end; the default if the output is no terminal')
    .option('--limit <count>', 'databases to print with --once or --json', integerOption(1, 1_000), 20)
    .addOption(nodeOption())
    .addOption(gatewayOption(APP_KEY))
    .option('--json', 'the rates of one interval as JSON')
    .action((options: TopOptions) =>
      withNetwork({ ...environment, dataDir: options.dataDir, url: options.url, needs: APP_KEY }, async (ask) => {
        await noteCopies(filtersOf(options), namesInMap(ask, options.url !== undefined))
        const sample = (): Promise<Sample> => takeSample(ask, filtersOf(options))
        const isLive = process.stdout.isTTY && options.once !== true && options.json !== true
        await (isLive ? watch : printOnce)(await sample(), sample, options)
      }),
    )
}

const printOnce = async (first: Sample, sample: () => Promise<Sample>, options: TopOptions): Promise<void> => {
  const { interval, sort, limit, json } = options
  await pause(interval * 1_000)
  const rates = sortRates(ratesBetween(first, await sample()), sort)
  const text =
    json === true
      ? JSON.stringify({ ...rates, databases: rates.databases.slice(0, limit) }, undefined, 2)
      : describeRates(rates, { rowsMax: limit }).join('\n')
  process.stdout.write(`${text}\n`)
}

const watch = async (first: Sample, sample: () => Promise<Sample>, { interval, sort }: TopOptions): Promise<void> => {
  const screen = new TopScreen({ input: process.stdin, output: process.stdout }, sort)
  const { signal } = screen
  const poll = async (): Promise<void> => {
    let before = first
    while (await pause(interval * 1_000, true, { signal }).catch(() => false)) {
      try {
        const after = await sample()
        screen.show(ratesBetween(before, after))
        before = after
      } catch (error) {
        screen.showProblem(toDbClusterError(error).message)
      }
    }
  }
  screen.open()
  try {
    // Quit at once, even while a poll waits for a slow node.
    await Promise.race([poll(), once(signal, 'abort')])
  } finally {
    screen.close()
  }
}
