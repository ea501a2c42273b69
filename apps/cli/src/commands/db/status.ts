import type { DatabaseStatusResult } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { Environment } from '../../connection/choose-data-dir.js'
import { askForLabels, type LabelOf } from '../../connection/find-node.js'
import { withOperatorLine } from '../../connection/operator-line.js'
import { nodeOption } from '../../terminal/options.js'
import { table } from '../../terminal/table.js'
import { formatAge, formatBytes } from '../../terminal/units.js'
import { settingPairs } from './set.js'

const COMMANDS = [
  ['status', 'show the replicas of a database and their state'],
  ['hibernate', 'put a database to sleep; refused while it works on queries'],
  ['wake', 'wake a database; queries wake it too'],
] as const

/** `dbcluster db status`, `hibernate`, `wake`. */
export const addStatusCommands = (db: Command, environment: Environment): void => {
  for (const [op, description] of COMMANDS) {
    db.command(op)
      .description(description)
      .argument('<name>', 'app and name of the database, such as myapp_users')
      .addOption(nodeOption())
      .option('--json', 'as JSON')
      .action((name: string, { dataDir, json }: { readonly dataDir?: string; readonly json?: true }) =>
        withOperatorLine({ ...environment, dataDir }, async (line) => {
          const { app, database } = await line.findName(name)
          const status = await line.ask({ op, database }, app)
          const text =
            json === true
              ? JSON.stringify(status, undefined, 2)
              : describeStatus(name, status, { labelOf: await askForLabels(line), nowMs: Date.now() })
          process.stdout.write(`${text}\n`)
        }),
      )
  }
}

/** Formats the status of a database as a summary, followed by a table of its replicas. */
export const describeStatus = (
  name: string,
  { status, summary, rqlite_version, cluster_id, replicas, settings, moving }: DatabaseStatusResult,
  { labelOf, nowMs }: { readonly labelOf: LabelOf; readonly nowMs: number },
): string => {
  const rows = replicas.map(({ peer_id, status, leader, http_port, raft_port, last_query, write_stuck }) => [
    labelOf(peer_id),
    `${status}${leader ? ', leader' : ''}${write_stuck ? ', stuck in a write' : ''}`,
    String(http_port),
    String(raft_port),
    last_query === null ? '-' : formatAge(nowMs - Date.parse(last_query)),
  ])
  const pairs = settingPairs(settings)
  const move =
    moving === undefined ? '' : `\nA replica is moving from ${labelOf(moving.from)} to ${labelOf(moving.to)}.`
  const logs = replicas.map(({ peer_id, page_log: log }) =>
    log === undefined
      ? ''
      : `\nEmbedded replicas sync from ${labelOf(peer_id)}, last ${formatAge(nowMs - Date.parse(log.last_sync))}. Their log of pages takes ${formatBytes(log.size_bytes)}.`,
  )
  const damages = replicas.flatMap(({ peer_id, damage, differs }) => [
    ...(damage === undefined ? [] : [`\nThe replica on ${labelOf(peer_id)} is damaged: ${damage}`]),
    ...(differs ? [`\nThe replica on ${labelOf(peer_id)} differs from the others, and no majority agrees.`] : []),
  ])
  return `${name} is ${status}: ${summary}, rqlite ${rqlite_version}, cluster ${cluster_id}${pairs.length === 0 ? '' : `\nSettings: ${pairs.join(', ')}`}${move}${logs.join('')}${damages.join('')}

${table([['NODE', 'REPLICA', 'HTTP PORT', 'RAFT PORT', 'LAST QUERY'], ...rows])}`
}
