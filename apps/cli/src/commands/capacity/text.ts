import {
  type CapacityBasis,
  type CapacityPlan,
  type CapacityResult,
  type NodeCapacity,
  RESOURCES,
  type Resource,
  type ResourceUse,
  type StoreRequests,
} from '@dbcluster/protocol'
import { table } from '../../terminal/table.js'
import { formatBytes, formatCount } from '../../terminal/units.js'

const COLUMNS = 80
/** Node names are truncated to this length, so that the table of nodes fits in the terminal. */
const NAME_CHARS = 18

/** Formats the result of `dbcluster capacity` for a terminal of 80 columns. Shows the capacity plan if one was requested, or else the current state. */
export const describeCapacity = (result: CapacityResult): string => {
  const { plan, basis, silent_nodes: silent } = result
  const leftOut = `The figures leave out ${formatCount(silent.length, 'node')} that did not answer: ${silent.join(', ')}`
  return [
    ...(plan === undefined ? describeState(result) : describePlan(plan, result.replication_factor)),
    ...(silent.length === 0 ? [] : [wrap(leftOut)]),
    table([
      [plan === undefined ? 'COMPUTED WITH' : 'THIS NETWORK NOW', 'VALUE', 'SOURCE'],
      ...basis.map((figure) => [figure.name, formatFigure(figure), figure.measured ? 'measured' : 'default']),
    ]),
    ...(plan === undefined
      ? []
      : [`Set these keys in the configuration of each node:\n\n${plan.configuration.trimEnd()}`]),
  ].join('\n\n')
}

const describeState = (result: CapacityResult): readonly string[] => {
  const { network, nodes } = result
  const fullAt = network.disk_full_at
  const filling = nodes.find((node) => node.disk_full_at === fullAt)
  const present = `The network has ${formatCount(result.databases, 'database')}. A new one gets ${formatCount(result.replication_factor, 'replica')}.`
  return [
    `${wrap(result.summary)}\n${wrap(present)}`,
    table([
      ['NETWORK', 'USED', 'TOTAL', 'SHARE', 'MORE DATABASES'],
      ...RESOURCES.map((resource) => {
        const use = network.resources[resource]
        const fits = use.fits === null ? 'no limit' : formatNumber(use.fits)
        return [...useCells(resource, use), resource === network.first_limit ? `${fits} (first limit)` : fits]
      }),
    ]),
    table([
      ['NODE', 'PLACES', 'AWAKE', 'MEMORY', 'CORES', 'DISK', 'MORE REPLICAS'],
      ...nodes.map((node) => {
        const { places, memory, processor, disk } = node.resources
        return [
          labelOf(node, nodes),
          `${places.used}/${places.total}`,
          node.max_awake === undefined ? String(node.awake) : `${node.awake}/${node.max_awake}`,
          formatBytes(memory.used),
          processor.used.toFixed(2),
          formatShare(disk.used / disk.total),
          `${formatNumber(node.fits)} (${node.first_limit})`,
        ]
      }),
    ]),
    wrap(result.node_loss.summary),
    ...(result.zone_loss === undefined ? [] : [wrap(result.zone_loss.summary)]),
    ...(result.wakes === undefined ? [] : [wrap(result.wakes.summary)]),
    ...describeRequests('At the rate of the last day', result.store_requests),
    ...(fullAt === null || filling === undefined
      ? []
      : [wrap(`At the present growth, the disk of ${labelOf(filling, nodes)} is full on ${formatTime(fullAt)}.`)]),
  ]
}

const describePlan = (plan: CapacityPlan, replicationFactor: number): readonly string[] => {
  const load = `${formatCount(plan.databases, 'database')} of ${formatBytes(plan.size_bytes)}, ${formatShare(plan.awake_share)} awake`
  const isEnough = RESOURCES.every((resource) => plan.per_node[resource].used <= plan.per_node[resource].total)
  const need = isEnough ? `${formatCount(plan.nodes, 'node')} like the present ones` : 'larger nodes'
  const limit = plan.first_limit ?? `the replication factor, ${replicationFactor}`
  return [
    `${wrap(`For ${load}, you need ${need}.`)}\nThe deciding limit: ${limit}.`,
    ...(plan.warnings.length === 0 ? [] : [plan.warnings.map((warning) => wrap(`- ${warning}`, '  ')).join('\n')]),
    `${plan.nodes === 1 ? 'The node' : 'Each node, after the loss of one'}:\n${table([
      ['RESOURCE', 'USED', 'TOTAL', 'SHARE'],
      ...RESOURCES.map((resource) => useCells(resource, plan.per_node[resource])),
    ])}`,
    ...describeRequests('If all awake databases write all the time', plan.store_requests),
  ]
}

const describeRequests = (condition: string, requests: StoreRequests | undefined): readonly string[] => {
  if (requests === undefined) return []
  const counts = Object.entries(requests).map(([kind, count]) => `${formatNumber(count)} ${kind.toUpperCase()}`)
  return [wrap(`${condition}, the bucket for backups gets these requests in 30 days: ${counts.join(', ')}.`)]
}

const useCells = (resource: Resource, { used, total }: Pick<ResourceUse, 'used' | 'total'>): readonly string[] => {
  const format = {
    places: formatNumber,
    ports: formatNumber,
    memory: formatBytes,
    processor: formatCores,
    disk: formatBytes,
  }[resource]
  return [resource, format(used), format(total), total === 0 ? '-' : formatShare(used / total)]
}

/** Returns the node's name. Appends the end of the peer id if the name has to be truncated, or if another node has the same name. */
const labelOf = (node: NodeCapacity, all: readonly NodeCapacity[]): string => {
  const isClear = node.name.length <= NAME_CHARS && all.every((other) => other === node || other.name !== node.name)
  return isClear ? node.name : `${node.name.slice(0, NAME_CHARS - 6)} …${node.peer_id.slice(-4)}`
}

const formatNumber = (number: number): string => number.toLocaleString('en')
const formatCores = (cores: number): string =>
  `${Number(cores.toFixed(cores < 0.1 ? 3 : 2))} ${cores === 1 ? 'core' : 'cores'}`
const formatShare = (share: number): string => `${formatNumber(Number((100 * share).toFixed(share < 0.1 ? 1 : 0)))}%`
const formatTime = (time: string): string => `${time.slice(0, 10)} at ${time.slice(11, 16)} UTC`
const formatFigure = ({ unit, value }: CapacityBasis): string =>
  ({ bytes: formatBytes, cores: formatCores, share: formatShare })[unit](value)

const wrap = (text: string, indent = ''): string => {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.pop()
    if (last === undefined) lines.push(word)
    else if (last.length + 1 + word.length <= COLUMNS) lines.push(`${last} ${word}`)
    else lines.push(last, indent + word)
  }
  return lines.join('\n')
}
