import { type CapacityWish, DbClusterError, LIMITS } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { Environment } from '../../connection/choose-data-dir.js'
import { withOperatorLine } from '../../connection/operator-line.js'
import { integerOption, nodeOption, percentOption, sizeOption } from '../../terminal/options.js'
import { describeCapacity } from './text.js'

interface CapacityOptions {
  readonly dataDir?: string
  readonly json?: true
  readonly databases?: number
  readonly awake?: number
  readonly size?: number
}

/** `dbcluster capacity`: shows how many more databases fit in the network, or how many nodes a planned load needs. */
export const addCapacityCommand = (program: Command, environment: Environment): void => {
  program
    .command('capacity')
    .description('show how many more databases fit, or plan the nodes for a load')
    .addOption(nodeOption())
    .option('--databases <count>', 'plan for this many databases in all', integerOption(1, LIMITS.plannedDatabases))
    .option(
      '--awake <percent>',
      'how many of them are awake at one time, such as 5% (default: the peak of the last day, at least 10%)',
      percentOption,
    )
    .option('--size <size>', 'the size of one, such as 20MB (default: as now)', sizeOption(LIMITS.plannedSizeBytes))
    .option('--json', 'as JSON')
    .action(async ({ dataDir, json, ...options }: CapacityOptions) => {
      const wish = wishOf(options)
      const result = await withOperatorLine({ ...environment, dataDir }, (line) =>
        line.ask({ op: 'capacity', ...(wish && { wish }) }),
      )
      process.stdout.write(`${json === true ? JSON.stringify(result, undefined, 2) : describeCapacity(result)}\n`)
    })
}

const wishOf = ({ databases, awake, size }: CapacityOptions): CapacityWish | undefined => {
  if (databases !== undefined) {
    return {
      databases,
      ...(awake === undefined ? {} : { awakeShare: awake }),
      ...(size === undefined ? {} : { sizeBytes: size }),
    }
  }
  if (awake === undefined && size === undefined) return undefined
  throw new DbClusterError('INVALID_REQUEST', `${awake === undefined ? '--size' : '--awake'} needs --databases`, {
    hint: 'give the number of databases to plan for: dbcluster capacity --databases 5000 --awake 5% --size 20MB',
  })
}
