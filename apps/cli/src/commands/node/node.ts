import { setTimeout as pause } from 'node:timers/promises'
import { nodeLabel } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { Environment } from '../../connection/choose-data-dir.js'
import { argumentFor, findNode } from '../../connection/find-node.js'
import type { ConnectionOptions } from '../../connection/key-connection.js'
import { type OperatorLine, withOperatorLine } from '../../connection/operator-line.js'
import { describeNodes } from '../../terminal/describe-nodes.js'
import { nodeOption } from '../../terminal/options.js'
import { DrainProgress, quarantineOf, replicas } from './drain-progress.js'

/** How often to check the progress of a drain. */
const LOOK_EVERY_MS = 1_000
/** How many polls `node drain` waits silently for the quarantine folder to empty, before it prints what it is waiting for. */
const QUIET_LOOKS = 5

const NODE_ARGUMENT = 'name of the node, or the beginning of its peer id'

/** `dbcluster node`: lets operators list, drain and remove the nodes of a network. */
export const addNodeCommand = (program: Command, environment: Environment): void => {
  const node = program
    .command('node')
    .description('manage the nodes of the network, through a node that runs on this machine')

  node
    .command('list')
    .description('list the nodes of the network')
    .addOption(nodeOption())
    .option('--json', 'as JSON')
    .action(({ dataDir, json }: ConnectionOptions & { readonly json?: true }) =>
      withOperatorLine({ ...environment, dataDir }, async (line) => {
        const status = await line.ask({ op: 'networkStatus' })
        process.stdout.write(`${json === true ? JSON.stringify(status, undefined, 2) : describeNodes(status)}\n`)
      }),
    )

  node
    .command('drain')
    .description('move all replicas of a node to other nodes, so that you can stop it for good')
    .argument('[node]', `${NODE_ARGUMENT} (default: the one of --data-dir)`)
    .addOption(nodeOption())
    .option('--undo', 'let the node take replicas again')
    .option('--no-wait', 'do not wait until the node is empty')
    .action(
      (
        given: string | undefined,
        { dataDir, ...options }: ConnectionOptions & { readonly undo?: true; readonly wait: boolean },
      ) =>
        withOperatorLine({ ...environment, dataDir }, async (line) => {
          const { peerId, label, argument } = await find(line, given ?? line.peerId)
          const on = options.undo !== true
          const { databases } = await line.ask({ op: 'drainNode', peerId, on })
          process.stdout.write(`${label} ${on ? `is being drained: ${replicas(databases)}` : 'takes replicas again'}\n`)
          if (!on) return
          const progress = new DrainProgress(peerId, { databases, nowMs: performance.now() })
          while (options.wait && !progress.isEmpty) {
            await pause(LOOK_EVERY_MS)
            const { nodes, repairs } = await line.ask({ op: 'networkStatus' })
            for (const text of progress.look(nodes, performance.now(), repairs)) process.stdout.write(`${text}\n`)
          }
          if (!options.wait) return
          process.stdout.write(`${await emptied(line, peerId)} Stop it, then: dbcluster node forget ${argument}\n`)
        }),
    )

  node
    .command('forget')
    .description('remove a node that is down and will not come back')
    .argument('<node>', NODE_ARGUMENT)
    .addOption(nodeOption())
    .action((given: string, { dataDir }: ConnectionOptions) =>
      withOperatorLine({ ...environment, dataDir }, async (line) => {
        const { peerId, label } = await find(line, given)
        const { members } = await line.ask({ op: 'forgetNode', peerId })
        process.stdout.write(`${label} is forgotten; the network has ${members} nodes\n`)
        process.stdout.write('Wipe its disk. It holds keys, and may hold rows that a later erasure cannot remove.\n')
      }),
    )
}

/** Waits until a drained node has emptied its quarantine folder. @returns a message that says which data remains on the node */
const emptied = async (line: OperatorLine, peerId: string): Promise<string> => {
  const sinceMs = performance.now()
  for (let looks = 1; ; looks += 1) {
    const left = quarantineOf(await line.ask({ op: 'networkStatus' }), peerId, performance.now() - sinceMs)
    if (left !== undefined) return left
    if (looks === QUIET_LOOKS)
      process.stdout.write(
        'It deletes its quarantine when those databases have all replicas: dbcluster db list --unhealthy\n',
      )
    await pause(LOOK_EVERY_MS)
  }
}

const find = async (
  line: OperatorLine,
  given: string,
): Promise<{ readonly peerId: string; readonly label: string; readonly argument: string }> => {
  const { nodes } = await line.ask({ op: 'networkStatus' })
  const node = findNode(nodes, given)
  return { peerId: node.peer_id, label: nodeLabel(node.peer_id, node.name), argument: argumentFor(node, nodes) }
}
