/** Finds the deleted and replaced databases in a drained node's quarantine that have another copy. Only those may go (invariant I5). */
import type { Backups } from '@dbcluster/backup'
import type { Coordinator } from '@dbcluster/coordinator'
import {
  createChecker,
  decodeMessage,
  encodeMessage,
  QUARANTINE_PROTOCOL,
  QUARANTINE_QUESTION_MAX,
  type QuarantinedReplicas,
  QuarantinedReplicasSchema,
} from '@dbcluster/protocol'
import type { AdminComponents } from '../components.js'

const ANSWER_WITHIN_MS = 3_000
const checker = createChecker(QuarantinedReplicasSchema)

/** What a node needs to compare its quarantine with those of the other nodes. */
export interface OtherCopiesComponents extends Pick<AdminComponents, 'network' | 'removedReplicas'> {
  readonly coordinator: Pick<Coordinator, 'nodes' | 'roster'>
  readonly backups: Pick<Backups, 'hasLastCopy'> | undefined
}

/** The cluster ids of the replicas whose last state is also in the backup store, or undamaged on a node that is up and not being drained. */
export const copiedElsewhere = async (node: OtherCopiesComponents): Promise<ReadonlySet<string>> => {
  const { coordinator, network, removedReplicas, backups } = node
  const own = await removedReplicas.list()
  const found = new Set(own.map(({ clusterId }) => clusterId).filter((id) => backups?.hasLastCopy(id) === true))
  const wanted = own.flatMap(({ clusterId, position }) =>
    found.has(clusterId) || position === undefined
      ? []
      : { clusterId, recovery: position.recovery, index: position.index },
  )
  const members = coordinator.roster?.members ?? []
  const ask = async (peerId: string): Promise<void> => {
    for (let at = 0; at < wanted.length; at += QUARANTINE_QUESTION_MAX) {
      const payload = encodeMessage(wanted.slice(at, at + QUARANTINE_QUESTION_MAX))
      const response = await network.request(peerId, QUARANTINE_PROTOCOL, payload, { timeoutMs: ANSWER_WITHIN_MS })
      for (const { clusterId } of checker.check(decodeMessage(response))) found.add(clusterId)
    }
  }
  await Promise.allSettled(
    network
      .connectedPeers()
      .filter((id) => members.some(({ peerId }) => peerId === id))
      .map(ask),
  )
  return found
}

/** Handles a request on `QUARANTINE_PROTOCOL`. Accept it from members only. @throws DbClusterError `INVALID_REQUEST` */
export const answerQuarantine = async (
  { coordinator, network, removedReplicas }: Omit<OtherCopiesComponents, 'backups'>,
  payload: Uint8Array,
): Promise<Uint8Array> => {
  const asked = checker.check(decodeMessage(payload))
  // Two drained nodes would otherwise each delete their copy because the other has one.
  const isStaying = coordinator.nodes().some(({ peerId, info }) => peerId === network.peerId && !info.value.draining)
  const replicas = new Map((await removedReplicas.list()).map((replica) => [replica.clusterId, replica]))
  const isKept = async ({ clusterId, recovery, index }: QuarantinedReplicas[number]): Promise<boolean> => {
    const replica = replicas.get(clusterId)
    if (replica?.position === undefined || replica.position.estimated === true) return false
    const isAsNew = (replica.position.recovery - recovery || replica.position.index - index) >= 0
    return isAsNew && (await removedReplicas.isSound(replica)) !== false
  }
  // If the verifications outlast the request, the drained node keeps its replicas and asks again.
  const kept: QuarantinedReplicas[number][] = []
  for (const one of isStaying ? asked : []) if (await isKept(one)) kept.push(one)
  return encodeMessage(kept)
}
