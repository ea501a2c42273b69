import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError, type NodeStatus } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { Environment } from '../connection/choose-data-dir.js'
import { type OperatorLine, withOperatorLine } from '../connection/operator-line.js'
import { askUser } from '../terminal/ask-user.js'
import { nodeOption } from '../terminal/options.js'
import { table } from '../terminal/table.js'
import { recoverAll } from './db/recover.js'

const LOOK_EVERY_MS = 1_000
/** The admission of a node copies the votes on all databases. */
const ADMISSION_MAX_MS = 5 * 60_000

/** `dbcluster network`: the network as a whole, for operators. */
export const addNetworkCommand = (program: Command, environment: Environment): void => {
  program
    .command('network')
    .description('manage the network as a whole, through a node that runs on this machine')
    .command('recover')
    .description(
      'let the network go on from this node after a majority of the nodes was lost for good, or set back to older disks',
    )
    .addOption(nodeOption())
    .option('--yes', 'do not ask')
    .action(({ dataDir, yes }: { readonly dataDir?: string; readonly yes?: true }) =>
      withOperatorLine({ ...environment, dataDir }, async (line) => {
        const { nodes } = await line.ask({ op: 'networkStatus' })
        const rows = nodes.map(({ name, address, health }) => ['', name, address, health])
        const up = nodes.filter(({ health }) => health !== 'unhealthy')
        // Nodes that have just died still count as up.
        const isSetBack = up.length > nodes.length / 2 && (await hasOldDisks(line))
        process.stdout.write(`The nodes of the network:\n${table(rows)}\n\n${isSetBack ? SET_BACK_WARNING : WARNING}\n`)
        if (yes !== true && (await askUser('Type "yes" to recover the network: ')) !== 'yes')
          throw new DbClusterError('CANCELLED', 'nothing was done')
        await line.ask({ op: 'recoverNetwork' })
        if (isSetBack) return finishSetBack(line, up)
        process.stdout.write(
          'The network goes on from this node. Other nodes that are up join it again within seconds.\nNext: dbcluster db recover --all\n',
        )
      }),
    )
}

const hasOldDisks = async (line: OperatorLine): Promise<boolean> =>
  (await line.ask({ op: 'overview' })).problems.some(({ condition }) => condition === 'DbclusterDisksSetBack')

/** Waits until the nodes are members again, and recovers the databases of which too few disks have a replica. */
const finishSetBack = async (line: OperatorLine, expected: readonly NodeStatus[]): Promise<void> => {
  process.stdout.write('The network goes on with the older disks. Waiting for the other nodes to join it again.\n')
  const untilMs = performance.now() + ADMISSION_MAX_MS
  for (let missing = expected; missing.length > 0; ) {
    if (performance.now() > untilMs)
      throw new DbClusterError(
        'TIMEOUT',
        `${missing.map(({ name }) => name).join(', ')} did not join the network again`,
        {
          hint: 'look at the logs of these nodes. When `dbcluster node list` shows them, run `dbcluster db recover --all`',
        },
      )
    const { nodes } = await line.ask({ op: 'networkStatus' })
    missing = missing.filter(({ peer_id }) => !nodes.some((node) => node.peer_id === peer_id))
    // The last pause lets the last node report its replicas.
    await pause(LOOK_EVERY_MS)
  }
  await recoverAll(line, true)
}

const SET_BACK_WARNING = [
  'The disks of most nodes were set back. After a recovery, each database goes on from its newest replica.',
  'Later writes are only in the backup store. Start all nodes first, and wipe a node that stays down.',
].join('\n')

const WARNING = [
  'Nodes that are not up leave the network. If one of them comes back, it is admitted again like a new node. Make sure that',
  'they are down: if most of the nodes are only cut off, they go on without this one, and what they do is lost later.',
].join('\n')
