import type { BareCluster, BareMember, TestCluster, TestNode } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { processTree } from '../processor-time.js'
import { DATABASE, type Servers } from './clusters.js'
import type { Turn } from './load.js'
import type { HttpAddress } from './protocols.js'
import { TARGETS, type TargetName } from './targets.js'

/** Where a load goes, and which processes work for it. */
export type Location = Pick<Turn, 'address' | 'processes'>

/** Where the load of a target goes now, and which processes work for it. Leaders may change between two turns. */
export const locate = async (target: TargetName, clusters: Servers): Promise<Location> => {
  const { role, way } = TARGETS[target]
  if (way === 'bare' || way === 'plain') return locateBare(clusters[way], role)
  const { ours, databases } = clusters
  const { nodes, key, networkKey } = ours
  if (role === 'all') {
    const addresses = nodes.flatMap(({ url }) =>
      databases.map((database): HttpAddress => ({ kind: 'api', url, key, database })),
    )
    return { address: { kind: 'spread', addresses }, processes: processesOf(ours, nodes) }
  }
  const leader = await leadingNode(ours, DATABASE)
  const asked = role === 'leader' ? leader : followerOf(nodes, leader)
  const processes = processesOf(ours, [asked])
  if (way === 'sdk') {
    const peers = nodes.flatMap(({ multiaddrs }) => multiaddrs)
    return { address: { kind: 'sdk', peers, networkKey, key, database: DATABASE }, processes }
  }
  if (way !== 'gateway') return { address: { kind: way, url: asked.url, key, database: DATABASE }, processes }
  return {
    address: { kind: 'api', url: ours.gateway.url, key, database: DATABASE },
    processes: { ...processes, gateway: processTree(ours.gateway.pid) },
  }
}

/** The same for hand-started clusters. A leader or follower is one of the first cluster. */
export const locateBare = async (
  clusters: readonly BareCluster[],
  role: 'leader' | 'follower' | 'all',
): Promise<Location> => {
  const members = clusters.flatMap((cluster) => cluster.members)
  if (role === 'all') {
    return { address: { kind: 'spread', addresses: members.map(addressOf) }, processes: { rqlited: pidsOf(members) } }
  }
  const leader = await clusters[0]?.leader()
  if (leader === undefined) throw new Error('no hand-started cluster runs')
  const asked = role === 'leader' ? leader : followerOf(members, leader)
  const others = pidsOf(members.filter((member) => member !== asked))
  return { address: addressOf(asked), processes: { rqlited: [asked.pid], others } }
}

const addressOf = ({ httpPort, headers }: BareMember): HttpAddress => ({
  kind: 'rqlited',
  url: `http://127.0.0.1:${httpPort}`,
  headers,
})

const processesOf = (ours: TestCluster, asked: readonly TestNode[]): Location['processes'] => {
  const rqlited = asked.flatMap((one) => pidsOf(one.rqliteds()))
  const node = asked.flatMap(({ pid }) => processTree(pid)).filter((pid) => !rqlited.includes(pid))
  const all = [...ours.nodes.flatMap(({ pid }) => processTree(pid)), ...pidsOf(ours.rqliteds())]
  const others = [...new Set(all)].filter((pid) => !node.includes(pid) && !rqlited.includes(pid))
  return { node, rqlited, others }
}

const pidsOf = (processes: readonly { readonly pid: number }[]): readonly number[] => processes.map(({ pid }) => pid)

/** Each of the three members has a replica, so any member but the leader is a follower. */
export const followerOf = <Member>(members: readonly Member[], leader: Member): Member => {
  const follower = members.find((member) => member !== leader)
  if (follower === undefined) throw new Error('the cluster has no follower')
  return follower
}
