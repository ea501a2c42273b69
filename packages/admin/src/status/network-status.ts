import { effectiveReplicas } from '@dbcluster/metadata'
import {
  formatDuration,
  type NetworkStatus,
  type NodeStatus,
  type RepairProgress,
  readVersion,
} from '@dbcluster/protocol'
import { peerAnswers, type RequestContext } from '@dbcluster/replica'
import { readBuild } from '@dbcluster/sql'
import type { AdminComponents } from '../components.js'
import { quarantineLeft } from './drained-node.js'
import { copiedElsewhere } from './other-copies.js'

/** The maximum number of databases that the status lists for a node that is being drained. */
const MAX_LEAVING = 100

/**
 * Returns the members of the network as this node sees them. The list comes from the roster, because the metadata still lists removed nodes.
 * Database names are included only for operators, so that no app sees the names of another app's databases.
 */
export const networkStatus = (
  { coordinator, network }: Pick<AdminComponents, 'coordinator' | 'network'>,
  forOperator: boolean,
): NetworkStatus => {
  const { level } = coordinator
  const infos = new Map(coordinator.nodes().map(({ peerId, info }) => [peerId, info.value]))
  const nodes = (coordinator.roster?.members ?? []).map(({ peerId }): NodeStatus => {
    // `info` is undefined until a new member has published its record. That takes milliseconds, unless the member stops right after joining.
    const info = infos.get(peerId)
    const health = peerId === network.peerId ? undefined : network.health(peerId)
    const seen = peerId === network.peerId ? new Date() : health?.lastSeenAt
    const release = info && readVersion(info.version)
    const isRefused = release !== undefined && release.level < level
    return {
      peer_id: peerId,
      name: info?.name ?? '',
      address: info?.address ?? '',
      health: isRefused ? 'unhealthy' : (health?.state ?? 'healthy'),
      last_seen: seen?.toISOString() ?? null,
      databases: info?.databases ?? 0,
      max_databases: info?.maxDatabases ?? 0,
      ...(info?.maxAwake === undefined ? {} : { awake: info.awake ?? 0, max_awake: info.maxAwake }),
      rqlite_version: readBuild(info?.rqliteVersion ?? '').version,
      ...release,
      ...(info?.zone === undefined ? {} : { zone: info.zone }),
      ...(info?.diskLow === true ? { disk_low: true } : {}),
      ...(info?.balancer === undefined ? {} : { balancer: info.balancer }),
      ...(info?.draining === true ? { draining: true } : {}),
      ...(info?.draining === true && forOperator ? { leaving: databasesOn(coordinator, peerId) } : {}),
    }
  })
  // Ignore the repairs reported by nodes that are down, because the other nodes take those repairs over.
  const up = nodes.filter(({ health }) => health !== 'unhealthy')
  const [first, ...others] = up.flatMap(({ peer_id }) => infos.get(peer_id)?.repairs ?? [])
  if (coordinator.upgradeWait !== undefined) return { nodes, level, waiting: coordinator.upgradeWait }
  if (coordinator.admitted) return { nodes, level, ...(first && { repairs: others.reduce(addProgress, first) }) }
  return { nodes, level, waiting: coordinator.admissionWait }
}

/** Returns the network's status. An operator also sees what each drained node still keeps in its quarantine folder. */
export const answerNetworkStatus = async (node: AdminComponents, context: RequestContext): Promise<NetworkStatus> => {
  const { coordinator, network, remains } = node
  const forOperator = context.principal.operator === true
  const status = { ...networkStatus(node, forOperator), ...defaultSettings(node) }
  const drained = status.nodes.filter((one) => one.draining && one.databases === 0 && one.health !== 'unhealthy')
  if (!forOperator || drained.length === 0) return status
  const others = drained.map(({ peer_id }) => peer_id).filter((peerId) => peerId !== network.peerId)
  const answers = await peerAnswers<NetworkStatus>(network, others, context)
  const own =
    others.length < drained.length
      ? await quarantineLeft(remains, coordinator, { peerId: network.peerId, copied: await copiedElsewhere(node) })
      : undefined
  const nodes = status.nodes.map((one) => {
    const { peer_id } = one
    const answered = answers.get(peer_id)?.nodes.find((other) => other.peer_id === peer_id)
    const quarantine = peer_id === network.peerId ? own : answered?.quarantine
    return quarantine === undefined ? one : { ...one, quarantine }
  })
  return { ...status, nodes }
}

const defaultSettings = ({
  hibernationTimeoutMs,
  maxSizeBytes,
}: AdminComponents): Pick<NetworkStatus, 'default_settings'> =>
  hibernationTimeoutMs === undefined
    ? {}
    : { default_settings: { hibernation_timeout: formatDuration(hibernationTimeoutMs), max_size: maxSizeBytes } }

const databasesOn = (coordinator: AdminComponents['coordinator'], peerId: string): readonly string[] =>
  coordinator
    .databases('')
    .filter((record) => effectiveReplicas(record).some((replica) => replica.peerId === peerId))
    .map(({ name }) => name)
    .slice(0, MAX_LEAVING)

const addProgress = (a: RepairProgress, b: RepairProgress): RepairProgress => ({
  ...b,
  ...a,
  waiting: a.waiting + b.waiting,
  running: a.running + b.running,
  stuck: a.stuck + b.stuck,
  done: a.done + b.done,
})
