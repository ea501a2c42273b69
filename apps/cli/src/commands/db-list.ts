import { type DatabaseOverview, type InventoryResult, isDbClusterError, LIMITS } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { type LabelOf, labelsFrom } from './find-node.js'
import { type AskNetwork, type ConnectionOptions, type ProcessInit, withNetwork } from './key-connection.js'
import { gatewayOption, nodeOption } from './options.js'
import { ProgressLine } from './progress-line.js'
import { table } from './table.js'
import { formatAge, formatBytes } from './units.js'
import { alignRight, formatDuration, formatNumber } from './usage-figures.js'

interface ListOptions extends ConnectionOptions {
  readonly app?: string
  readonly unhealthy?: true
  readonly sort?: keyof typeof SORTS
  readonly json?: true
}

/** A database in the list. It has its usage if the list is sorted by that. */
interface Listed extends DatabaseOverview {
  /** Reads and writes. */
  readonly requests?: number
  readonly time_ms?: number
}

/** The size is that of the largest replica, because every node needs that much room. */
const sizeOf = ({ replicas }: DatabaseOverview): number | undefined => {
  const sizes = replicas.flatMap(({ size_bytes }) => size_bytes ?? [])
  return sizes.length === 0 ? undefined : Math.max(...sizes)
}

const SORTS = {
  name: (): number => 0,
  size: (one: Listed): number => sizeOf(one) ?? 0,
  requests: (one: Listed): number => one.requests ?? 0,
  time: (one: Listed): number => one.time_ms ?? 0,
} as const

const CREDENTIAL = 'an API key of the application'

/** `dbcluster db list`. */
export const addListCommand = (db: Command, place: ProcessInit): void => {
  db.command('list')
    .description(
      'every database of the network, or with --url those of one app: health, size on disk, last query, and why it is awake',
    )
    .addOption(new Option('--app <name>', 'only databases of this app').conflicts('url'))
    .option('--unhealthy', 'only databases with a replica that is missing, or still starts')
    .addOption(new Option('--sort <order>', 'the largest first (default: by name)').choices(Object.keys(SORTS)))
    .addOption(nodeOption())
    .addOption(gatewayOption(CREDENTIAL))
    .option('--json', 'as JSON, with each replica')
    .action(({ dataDir, url, app, unhealthy, sort = 'name', json }: ListOptions) =>
      withNetwork({ ...place, dataDir, url, needs: CREDENTIAL }, async (ask) => {
        const found = await (url === undefined
          ? ask<'inventory'>({ op: 'inventory', ...(app === undefined ? {} : { app }) })
          : inventoryOfApp(ask))
        const usage = sort === 'requests' || sort === 'time' ? await usageByName(ask, { app, url }) : undefined
        const databases = found.databases
          .filter((one) => unhealthy !== true || lacksReplica(one))
          .map((one): Listed => ({ ...one, ...(usage && (usage.get(one.database) ?? { requests: 0, time_ms: 0 })) }))
          .sort((a, b) => SORTS[sort](b) - SORTS[sort](a))
        const inventory = { ...found, databases }
        if (json === true) return void process.stdout.write(`${JSON.stringify(inventory, undefined, 2)}\n`)
        const labelOf = labelsFrom((await ask<'networkStatus'>({ op: 'networkStatus' })).nodes)
        process.stdout.write(`${describeInventory(inventory, { labelOf, nowMs: Date.now() })}\n`)
      }),
    )
}

/** A replica that still starts counts as lacking: operators wait for an empty list before they restart the next node. */
export const lacksReplica = ({ replicas_up, replication_factor }: DatabaseOverview): boolean =>
  replicas_up < replication_factor

/** Only operators get an inventory. An application asks for the status of each database, which wakes none of them. */
const inventoryOfApp = async (ask: AskNetwork): Promise<InventoryResult> => {
  const { databases: names } = await ask<'list'>({ op: 'list' })
  const progress = new ProgressLine(process.stderr)
  const databases: DatabaseOverview[] = []
  try {
    for (const [at, database] of names.entries()) {
      progress.show(`${at} of ${names.length} databases`)
      const status = await ask<'status'>({ op: 'status', database }).catch((error: unknown) => {
        if (!isDbClusterError(error) || error.code !== 'DATABASE_NOT_FOUND') throw error
      })
      if (status !== undefined) databases.push(status)
    }
  } finally {
    progress.clear()
  }
  const silent = databases.flatMap(({ replicas }) => replicas.filter(({ status }) => status === 'unreachable'))
  return { databases, silent_nodes: [...new Set(silent.map(({ peer_id }) => peer_id))].sort() }
}

/** The usage of all databases, under the names that the list has: full ones for an operator. */
const usageByName = async (
  ask: AskNetwork,
  { app, url }: { readonly app: string | undefined; readonly url: string | undefined },
): Promise<ReadonlyMap<string, Pick<Listed, 'requests' | 'time_ms'>>> => {
  const usage = new Map<string, Pick<Listed, 'requests' | 'time_ms'>>()
  const limit = LIMITS.databasesPerPage
  for (let offset = 0; ; offset += limit) {
    const { databases, total } = await ask<'databases'>({ op: 'databases', limit, offset, ...(app && { app }) })
    for (const { app: owner, database, reads, writes, time_ms } of databases)
      usage.set(url === undefined ? `${owner}_${database}` : database, { requests: reads + writes, time_ms })
    if (offset + limit >= total) return usage
  }
}

/** A table of the databases, and a line with the nodes that did not answer. */
export const describeInventory = (
  { databases, silent_nodes }: InventoryResult & { readonly databases: readonly Listed[] },
  { labelOf, nowMs }: { readonly labelOf: LabelOf; readonly nowMs: number },
): string => {
  const listed: readonly Listed[] = databases
  const usage = listed.some(({ requests }) => requests !== undefined) ? ['REQUESTS', 'TIME'] : []
  const header = ['DATABASE', 'STATUS', 'HEALTH', ...usage, 'SIZE', 'LAST QUERY', 'AWAKE BECAUSE']
  const rows = listed.map((one) => [
    one.database,
    one.status,
    one.summary,
    ...describeCounts(one),
    ...describeActivity(one, nowMs),
  ])
  const list = table(
    alignRight(
      [header, ...rows],
      usage.map((title) => header.indexOf(title)),
    ),
  )
  if (silent_nodes.length === 0) return list
  return `${list}\n\nThese nodes did not answer, so sizes and last queries may be missing: ${silent_nodes.map(labelOf).join(', ')}`
}

const describeCounts = ({ requests, time_ms = 0 }: Listed): readonly string[] =>
  requests === undefined ? [] : [formatNumber(requests), formatDuration(time_ms)]

const describeActivity = (one: DatabaseOverview, nowMs: number): readonly string[] => {
  const { replicas, awake_because } = one
  const size = sizeOf(one)
  const last = replicas.reduce((a, b) => ((b.last_query ?? '') > (a.last_query ?? '') ? b : a), NO_QUERY)
  return [
    size === undefined ? '-' : formatBytes(size),
    last.last_query === null ? '-' : `${formatAge(nowMs - Date.parse(last.last_query))} (${last.last_operation})`,
    awake_because ?? '-',
  ]
}

const NO_QUERY: Pick<DatabaseOverview['replicas'][number], 'last_query' | 'last_operation'> = {
  last_query: null,
  last_operation: null,
}
