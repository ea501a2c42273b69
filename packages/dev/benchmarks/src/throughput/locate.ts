import type { BareCluster, TestCluster } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { processTree } from '../processor-time.js'
import type { Turn } from './load.js'
import { isBare, type TargetName } from './targets.js'

export const DATABASE = 'bench'

/** Both clusters, with the same tables. */
export interface Clusters {
  readonly bare: BareCluster
  readonly ours: TestCluster
}

/** Where the load of a target goes now, and which processes work for it. Leaders may change between two turns. */
export const locate = async (
  target: TargetName,
  { bare, ours }: Clusters,
): Promise<Pick<Turn, 'address' | 'processes'>> => {
  if (isBare(target)) {
    const leader = await bare.leader()
    const others = bare.members.filter((member) => member !== leader)
    const { httpPort } = target === 'rqlited' ? leader : followerOf(bare.members, leader)
    return {
      address: { kind: 'rqlited', url: `http://127.0.0.1:${httpPort}` },
      processes: { rqlited: [leader.pid], others: others.map(({ pid }) => pid) },
    }
  }
  const leader = await leadingNode(ours, DATABASE)
  const rqlited = leader.rqliteds().map(({ pid }) => pid)
  const node = processTree(leader.pid).filter((pid) => !rqlited.includes(pid))
  const all = [...ours.nodes.flatMap(({ pid }) => processTree(pid)), ...ours.rqliteds().map(({ pid }) => pid)]
  const others = [...new Set(all)].filter((pid) => !node.includes(pid) && !rqlited.includes(pid))
  const { key, networkKey, gateway } = ours
  if (target === 'sdk') {
    const peers = ours.nodes.flatMap(({ multiaddrs }) => multiaddrs)
    return {
      address: { kind: 'sdk', peers, networkKey, key, database: DATABASE },
      processes: { node, rqlited, others },
    }
  }
  if (target === 'node' || target === 'follower') {
    const { url } = target === 'node' ? leader : followerOf(ours.nodes, leader)
    return {
      address: { kind: 'api', url, key, database: DATABASE },
      processes: { node, rqlited, others },
    }
  }
  return {
    address: { kind: 'api', url: gateway.url, key, database: DATABASE },
    processes: { node, rqlited, others, gateway: processTree(gateway.pid) },
  }
}

/** Each of the three members has a replica, so any member but the leader is a follower. */
const followerOf = <Member>(members: readonly Member[], leader: Member): Member => {
  const follower = members.find((member) => member !== leader)
  if (follower === undefined) throw new Error('the cluster has no follower')
  return follower
}
