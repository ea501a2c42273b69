import type { OperationOf } from '@dbcluster/client'
import {
  type DatabaseOverview,
  type DatabaseSummary,
  type InventoryResult,
  isDbClusterError,
  LIMITS,
  type ListRequest,
} from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { askForLabels, type LabelOf } from '../../connection/find-node.js'
import { type AskNetwork, type JsonOptions, type ProcessInit, withNetwork } from '../../connection/key-connection.js'
import { fetchPages, PAGE_SIZE } from '../../connection/list-pages.js'
import { namesInMap, noteCopies } from '../../selection/left-out-copies.js'
import { type FilterOptions, filterOptions, filtersOf } from '../../selection/selector.js'
import { APP_KEY, gatewayOption, integerOption, nodeOption } from '../../terminal/options.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import { table } from '../../terminal/table.js'
import { formatAge, formatBytes } from '../../terminal/units.js'
import { alignRight, formatDuration, formatNumber } from '../../terminal/usage-figures.js'

interface ListOptions extends JsonOptions, FilterOptions {
  readonly limit?: number
  readonly cursor?: string
  readonly unhealthy?: true
  readonly sort?: keyof typeof SORTS
}

/** A database in the list. The usage fields are set only if the list is sorted by requests or by time. */
interface Listed extends DatabaseOverview {
  readonly requests?: number
  readonly time_ms?: number
}

/** Returns the size of the largest replica, because each node with a replica needs that much disk space. */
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

const STATUSES_AT_ONCE = 8
/** A node measures so many replicas within seconds. */
const LONG_LIST = 1_000

/** `dbcluster db list`. */
export const addListCommand = (db: Command, environment: ProcessInit): void => {
  filterOptions(db.command('list'))
    .description(
      'every database of the network, or with --url those of one app: health, size on disk, last query, and why it is awake',
    )
    .addOption(new Option('--app <name>', 'only databases of this app').conflicts('url'))
    .option('--unhealthy', 'only databases with a replica that is missing, still starts, or is stuck in a write')
    .addOption(new Option('--sort <order>', 'the largest first (default: by name)').choices(Object.keys(SORTS)))
    .option('--limit <count>', 'only the first databases (default: all)', integerOption(1, LIMITS.databasesPerPage))
    .addOption(
      new Option('--cursor <cursor>', 'go on where a list with --limit ended').conflicts(['sort', 'unhealthy']),
    )
    .addOption(nodeOption())
    .addOption(gatewayOption(APP_KEY))
    .option('--json', 'as JSON, with each replica')
    .action((options: ListOptions) =>
      withNetwork({ ...environment, dataDir: options.dataDir, url: options.url, needs: APP_KEY }, async (ask) => {
        const inventory = await fetchList(ask, options)
        await noteCopies(filtersOf(options), namesInMap(ask, options.url !== undefined))
        if (options.json === true) return void process.stdout.write(`${JSON.stringify(inventory, undefined, 2)}\n`)
        const labelOf = await askForLabels({ ask })
        process.stdout.write(`${describeInventory(inventory, { labelOf, nowMs: Date.now() })}\n`)
        if (inventory.next_cursor) process.stderr.write(`There are more: add --cursor ${inventory.next_cursor}\n`)
      }),
    )
}

/** Fetches what `db list` shows. */
export const fetchList = async (ask: AskNetwork, options: ListOptions): Promise<InventoryResult> => {
  const { url, unhealthy, sort = 'name', limit, cursor } = options
  const filters = filtersOf(options)
  // The server cannot filter by --unhealthy, and sorts only by name. If the CLI must filter or sort, fetch all pages and apply --limit afterwards.
  const isOnePage = limit !== undefined && sort === 'name' && unhealthy !== true
  const request = { ...filters, ...(isOnePage && { limit }), ...(cursor !== undefined && { cursor }) }
  const candidates = await candidatesOf(ask, options)
  const pages = await (candidates === undefined
    ? inventoryOf(ask, request, url)
    : inventoryByName(ask, candidates, url))
  const usage =
    sort === 'requests' || sort === 'time'
      ? usageByName(candidates ?? (await summariesOf(ask, filters)), url)
      : undefined
  const databases = pages
    .flatMap((page) => page.databases)
    .filter((one) => unhealthy !== true || lacksReplica(one))
    .map((one): Listed => ({ ...one, ...(usage && (usage.get(one.database) ?? { requests: 0, time_ms: 0 })) }))
    .sort((a, b) => SORTS[sort](b) - SORTS[sort](a))
    .slice(0, limit)
  const silent_nodes = [...new Set(pages.flatMap((page) => page.silent_nodes))].sort()
  return { databases, silent_nodes, ...(isOnePage && { next_cursor: pages[0]?.next_cursor ?? null }) }
}

/** The `--unhealthy` filter: a replica is missing, stuck or still starting. A rolling restart can therefore wait until no database matches. */
export const lacksReplica = ({ replicas_up, replication_factor, replicas }: DatabaseOverview): boolean =>
  replicas_up < replication_factor || replicas.some(({ write_stuck }) => write_stuck)

/** In a long list, the databases that may pass `--unhealthy`, or lead an order. Measuring all replicas to find them would take minutes. */
const candidatesOf = async (ask: AskNetwork, options: ListOptions): Promise<readonly DatabaseSummary[] | undefined> => {
  const { unhealthy, sort = 'name', limit } = options
  if (unhealthy !== true && (sort === 'name' || limit === undefined)) return undefined
  const { nodes, waiting } = await ask<'networkStatus'>({ op: 'networkStatus' })
  if (waiting !== undefined || nodes.every(({ databases }) => databases <= LONG_LIST)) return undefined
  const filters = filtersOf(options)
  if (unhealthy !== true) return summariesOf(ask, { ...filters, sort, ...(limit !== undefined && { limit }) })
  // For the server, a database whose replicas still start is healthy.
  const found = await Promise.all(
    (['unhealthy', 'awake'] as const).map((filter) => summariesOf(ask, { ...filters, filter })),
  )
  return found.flat()
}

const summariesOf = async (
  ask: AskNetwork,
  request: Omit<OperationOf<'databases'>, 'op'>,
): Promise<readonly DatabaseSummary[]> =>
  (await fetchPages<'databases'>(ask, { op: 'databases', ...request })).flatMap((page) => page.databases)

/** The name that `db list` shows. Without `--url`, it has the app as a prefix. */
const shownName = ({ app, database }: DatabaseSummary, url: string | undefined): string =>
  url === undefined ? `${app}_${database}` : database

const inventoryOf = async (
  ask: AskNetwork,
  request: ListRequest,
  url: string | undefined,
): Promise<readonly InventoryResult[]> => {
  if (url === undefined) return fetchPages<'inventory'>(ask, { op: 'inventory', ...request })
  const pages = await fetchPages<'list'>(ask, { op: 'list', ...request })
  const names = pages.flatMap((page) => page.databases)
  return [{ ...(await inventoryOfApp(ask, names)), next_cursor: pages.at(-1)?.next_cursor ?? null }]
}

const inventoryByName = async (
  ask: AskNetwork,
  databases: readonly DatabaseSummary[],
  url: string | undefined,
): Promise<readonly InventoryResult[]> => {
  const names = [...new Set(databases.map((one) => shownName(one, url)))].sort()
  if (url !== undefined) return [await inventoryOfApp(ask, names)]
  const pages: InventoryResult[] = []
  while (names.length > 0)
    pages.push(await ask<'inventory'>({ op: 'inventory', names: names.splice(0, PAGE_SIZE), limit: PAGE_SIZE }))
  return pages
}

/** Emulates the operator-only `inventory` operation with an app's credential. Requests each database's status, without waking the database. */
const inventoryOfApp = async (ask: AskNetwork, names: readonly string[]): Promise<InventoryResult> => {
  const statusOf = (database: string): Promise<DatabaseOverview | []> =>
    ask<'status'>({ op: 'status', database }).catch((error: unknown): [] => {
      if (isDbClusterError(error) && error.code === 'DATABASE_NOT_FOUND') return []
      throw error
    })
  const progress = new ProgressLine(process.stderr)
  const databases: DatabaseOverview[] = []
  try {
    for (let at = 0; at < names.length; at += STATUSES_AT_ONCE) {
      progress.show(`${at} of ${names.length} databases`)
      databases.push(...(await Promise.all(names.slice(at, at + STATUSES_AT_ONCE).map(statusOf))).flat())
    }
  } finally {
    progress.clear()
  }
  const silent = databases.flatMap(({ replicas }) => replicas.filter(({ status }) => status === 'unreachable'))
  return { databases, silent_nodes: silent.map(({ peer_id }) => peer_id) }
}

const usageByName = (
  databases: readonly DatabaseSummary[],
  url: string | undefined,
): ReadonlyMap<string, Pick<Listed, 'requests' | 'time_ms'>> =>
  new Map(databases.map((one) => [shownName(one, url), { requests: one.reads + one.writes, time_ms: one.time_ms }]))

/** A table of the databases, and a line with the nodes that did not answer. */
export const describeInventory = (
  { databases, silent_nodes }: InventoryResult & { readonly databases: readonly Listed[] },
  { labelOf, nowMs }: { readonly labelOf: LabelOf; readonly nowMs: number },
): string => {
  const listed: readonly Listed[] = databases
  const usage = listed.some(({ requests }) => requests !== undefined) ? ['REQUESTS', 'TIME'] : []
  const hasLabels = listed.some(({ labels }) => labels !== undefined)
  const header = [
    'DATABASE',
    'STATUS',
    'HEALTH',
    ...(hasLabels ? ['LABELS'] : []),
    ...usage,
    'SIZE',
    'LAST QUERY',
    'AWAKE BECAUSE',
  ]
  const rows = listed.map((one) => [
    one.database,
    one.status,
    one.summary,
    ...(hasLabels ? [describeLabels(one)] : []),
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

const describeLabels = ({ labels = {} }: Listed): string =>
  Object.entries(labels)
    .map((label) => label.join('='))
    .join(',') || '-'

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
