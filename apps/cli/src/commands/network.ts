import { DbClusterError } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { Environment } from '../connection/choose-data-dir.js'
import { withOperatorLine } from '../connection/operator-line.js'
import { askUser } from '../terminal/ask-user.js'
import { nodeOption } from '../terminal/options.js'
import { table } from '../terminal/table.js'

/** `dbcluster network`: the network as a whole, for operators. */
export const addNetworkCommand = (program: Command, environment: Environment): void => {
  program
    .command('network')
    .description('manage the network as a whole, through a node that runs on this machine')
    .command('recover')
    .description('let the network go on from this node after a majority of the nodes was lost for good')
    .addOption(nodeOption())
    .option('--yes', 'do not ask')
    .action(({ dataDir, yes }: { readonly dataDir?: string; readonly yes?: true }) =>
      withOperatorLine({ ...environment, dataDir }, async (line) => {
        const { nodes } = await line.ask({ op: 'networkStatus' })
        const rows = nodes.map(({ name, address, health }) => ['', name, address, health])
        process.stdout.write(`The nodes of the network:\n${table(rows)}\n\n${WARNING}\n`)
        if (yes !== true && (await askUser('Type "yes" to recover the network: ')) !== 'yes')
          throw new DbClusterError('CANCELLED', 'nothing was done')
        await line.ask({ op: 'recoverNetwork' })
        process.stdout.write(
          'The network goes on from this node. Other nodes that are up join it again within seconds.\nNext: dbcluster db recover --all\n',
        )
      }),
    )
}

const WARNING = [
  'Nodes that are not up leave the network. If one of them comes back, it is admitted again like a new node. Make sure that',
  'they are down: if most of the nodes are only cut off, they go on without this one, and what they do is lost later.',
].join('\n')
