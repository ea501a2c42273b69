import { Deadline } from '@dbcluster/base'
import { type BackupFailure, type OperationResults, splitInternalName } from '@dbcluster/protocol'
import { holdersOf, peerAnswers, type RequestContext } from '@dbcluster/replica'
import type { StoreComponents } from '../components.js'

/** The time limit for a test write of three bytes to the backup store. A slower store counts as failing. */
const PROBE_LIMIT_MS = 15_000
/** How long to wait for other nodes to report their backup failures. Each node may first need time for a test write to its backup store. */
const ANSWER_LIMIT_MS = PROBE_LIMIT_MS + 5_000

type Failing = NonNullable<OperationResults['backups']['failing']>

/** The databases that this node should back up and cannot, with the reasons. */
export const failingHere = async ({ backups, coordinator }: StoreComponents): Promise<Failing> => {
  const reason = 'its configuration has no store for backups'
  if (backups === undefined) return coordinator.databases('').map(({ name }) => ({ database: name, reason }))
  const probe = new AbortController()
  const giveUp = (): void =>
    probe.abort(new Error(`the backup store gave no answer within ${PROBE_LIMIT_MS / 1_000} s`))
  const timer = setTimeout(giveUp, PROBE_LIMIT_MS)
  return backups.failing(probe.signal).finally(() => clearTimeout(timer))
}

/** Lists the nodes that host a database but fail to back it up. A node that is down does not count as failing: the others take over its backups. */
export const failuresOf = async (
  node: StoreComponents,
  context: RequestContext,
  name: string,
): Promise<readonly BackupFailure[]> => {
  const { coordinator, network } = node
  const record = coordinator.database(name)
  const holders = record === undefined ? [] : holdersOf(record)
  const others = network.connectedPeers().filter((peerId) => holders.includes(peerId))
  const operation = { op: 'backups', app: splitInternalName(name).app } as const
  // Use a new deadline. This code runs in a job, which can outlive the request in `context`.
  const deadline = new Deadline(ANSWER_LIMIT_MS)
  const options = { operation, timeoutMs: ANSWER_LIMIT_MS }
  const [own, answers] = await Promise.all([
    holders.includes(network.peerId) ? failingHere(node) : [],
    peerAnswers<OperationResults['backups']>(network, others, { ...context, deadline }, options),
  ]).finally(() => deadline.end())
  return holders.flatMap((peerId) => {
    const failing = peerId === network.peerId ? own : answers.get(peerId)?.failing
    const reason = failing?.find(({ database }) => database === name)?.reason
    return reason === undefined ? [] : { peer_id: peerId, node: nameOfNode(node, peerId), reason }
  })
}

/** The name that the operator gave a node, or else its peer id. */
export const nameOfNode = ({ coordinator }: StoreComponents, peerId: string): string =>
  coordinator.nodes().find((node) => node.peerId === peerId)?.info.value.name ?? peerId
