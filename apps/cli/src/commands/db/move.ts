import { setTimeout as pause } from 'node:timers/promises'
import { type DatabaseStatusResult, DbClusterError, type MoveStatus } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { Environment } from '../../connection/choose-data-dir.js'
import { findNode, type LabelOf, labelsFrom } from '../../connection/find-node.js'
import { withOperatorLine } from '../../connection/operator-line.js'
import { nodeOption } from '../../terminal/options.js'

/** How often to check the progress of a move. */
const POLL_MS = 250

interface MoveOptions {
  readonly dataDir?: string
  readonly to: string
  readonly from?: string
  readonly wait: boolean
  readonly json?: true
}

/** `dbcluster db move`. */
export const addMoveCommand = (db: Command, environment: Environment): void => {
  db.command('move')
    .description('move one replica of a database to another node, while the database serves')
    .argument('<name>', 'app and name of the database, such as myapp_users')
    .requiredOption('--to <node>', 'name of the node that gets the replica, or the beginning of its peer id')
    .option(
      '--from <node>',
      'the node that gives its replica up (default: that in the most crowded zone, or the fullest)',
    )
    .option('--no-wait', 'do not wait until the replica has moved')
    .addOption(nodeOption())
    .option('--json', 'as JSON, without progress')
    .action((name: string, { dataDir, to, from, wait, json }: MoveOptions) =>
      withOperatorLine({ ...environment, dataDir }, async (line) => {
        const { app, database } = await line.findName(name)
        const { nodes } = await line.ask({ op: 'networkStatus' })
        const labelOf = labelsFrom(nodes)
        const source = from === undefined ? {} : { from: findNode(nodes, from).peer_id }
        const move = await line.ask({ op: 'moveReplica', database, to: findNode(nodes, to).peer_id, ...source }, app)
        const print = (text: string): void => void (json === true || process.stdout.write(`${text}\n`))
        print(`Moving a replica of ${name} from ${labelOf(move.from)} to ${labelOf(move.to)}`)
        let printed: string | undefined
        while (wait) {
          const step = stepOf(await line.ask({ op: 'status', database }, app), move, labelOf)
          if (step === undefined) break
          if (step !== printed) print(step)
          printed = step
          await pause(POLL_MS)
        }
        print(wait ? 'The replica has moved' : `\`dbcluster db status ${name}\` shows the progress`)
        if (json === true)
          process.stdout.write(`${JSON.stringify({ database: name, ...move, moved: wait }, undefined, 2)}\n`)
      }),
    )
}

/**
 * Describes the current step of a replica's move. Returns undefined when the move is done.
 * @throws DbClusterError `CONFLICT` if the nodes have abandoned the move
 */
export const stepOf = (
  { moving, replicas }: Pick<DatabaseStatusResult, 'moving' | 'replicas'>,
  { from, to }: MoveStatus,
  labelOf: LabelOf,
): string | undefined => {
  const [source, target] = [from, to].map((peerId) => replicas.find(({ peer_id }) => peer_id === peerId))
  if (source === undefined && target !== undefined) return undefined
  if (moving?.from !== from)
    throw new DbClusterError('CONFLICT', `the replica was not moved from ${labelOf(from)} to ${labelOf(to)}`, {
      hint: `no data is lost. ${labelOf(from)} logs "A move was given up", and the node of the leader may log "A failed node is not replaced", each with the reason`,
    })
  if (source?.status === 'unreachable')
    return `${labelOf(from)} does not answer: the move goes on when it is back, or counts as dead`
  if (target === undefined) return `${labelOf(to)} starts a new replica`
  return target.status === 'active' ? `${labelOf(from)} hands its replica over` : `${labelOf(to)} copies the data`
}
