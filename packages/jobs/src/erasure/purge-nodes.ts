/** The last step of a purge: each node deletes its own files of the purged generations. */
import { setTimeout as pause } from 'node:timers/promises'
import { type AdminComponents, nameOfNode, nodesUp, type StoreComponents } from '@dbcluster/admin'
import {
  DbClusterError,
  finalName,
  internalName,
  type JobInfo,
  type Operation,
  successorName,
  toDbClusterError,
} from '@dbcluster/protocol'
import { forward, type RequestContext } from '@dbcluster/replica'
import type { Remnant } from '@dbcluster/rqlite'
import { asOwnRequest } from '../source-replica.js'
import { isErased } from './is-erased.js'

/** What a node needs to delete its files of purged generations. */
export interface PurgeComponents extends StoreComponents, Pick<AdminComponents, 'remains'> {
  readonly jobs: {
    erase(
      of: Required<Pick<JobInfo, 'app' | 'database' | 'generation'>>,
      isWanted: (info: JobInfo) => boolean,
    ): Promise<void>
  }
  readonly pageLogs: { drop(name: string): void; settle(name: string): Promise<void> }
}

type FinishPurge = Extract<Operation, { op: 'finishPurge' }>

/** A node needs a moment to learn of the replacement, and to stop its old replica. */
const NODES_WITHIN_MS = 45_000
const POLL_MS = 100

/** A node that is down would keep its files. @throws DbClusterError `INSUFFICIENT_NODES` */
export const checkAllUp = (node: StoreComponents, database: string): void => {
  const up = nodesUp(node.network)
  const down = membersOf(node).filter((peerId) => !up.has(peerId))
  if (down.length === 0) return
  const names = down.map((peerId) => nameOfNode(node, peerId)).join(', ')
  throw new DbClusterError(
    'INSUFFICIENT_NODES',
    `a purge of ${database} needs all nodes, and these are down: ${names}`,
    {
      hint: 'nothing has changed. Start them, or remove them with `dbcluster node forget` and wipe their disks',
    },
  )
}

/** Resolves when no member has a file of the generations up to this one. @throws DbClusterError `NODE_UNREACHABLE` */
export const purgeNodes = async (
  node: PurgeComponents,
  context: RequestContext,
  { signal, ...about }: Omit<FinishPurge, 'op'> & { readonly signal: AbortSignal },
): Promise<void> => {
  const operation = { op: 'finishPurge', ...about } as const
  const untilMs = performance.now() + NODES_WITHIN_MS
  const askOnce = (peerId: string): Promise<unknown> =>
    asOwnRequest<unknown>(context, operation, (own) =>
      peerId === node.network.peerId
        ? deleteFiles(node, own, operation)
        : forward(node.network, peerId, own, { readOnly: true, endsAtSilence: true }),
    )
  const ask = async (peerId: string): Promise<unknown> => {
    for (;;) {
      try {
        return await askOnce(peerId)
      } catch (cause) {
        if (performance.now() > untilMs) throw unconfirmed(nameOfNode(node, peerId), cause)
        await pause(POLL_MS, undefined, { signal })
      }
    }
  }
  await Promise.all(membersOf(node).map(ask))
}

/** Answers the node that runs a purge. @throws DbClusterError `FORBIDDEN`; `DATABASE_UNAVAILABLE` while the old replica is in use */
export const finishPurge = async (
  node: PurgeComponents,
  context: RequestContext,
  operation: FinishPurge,
): Promise<object> => {
  if (context.hops === 0)
    throw new DbClusterError('FORBIDDEN', 'only a node may send finishPurge', { hint: 'send purgeHistory instead' })
  await deleteFiles(node, context, operation)
  return {}
}

/** Passes an error on, unless it only says that the bucket keeps old versions. */
export const unlessOnlyVersionsStay = (error: unknown): void => {
  if (toDbClusterError(error).details?.kept_versions === undefined) throw error
}

const deleteFiles = async (
  node: PurgeComponents,
  { principal: { app }, deadline: { signal } }: RequestContext,
  { database, generation }: FinishPurge,
): Promise<void> => {
  const { coordinator, network, remains, jobs, pageLogs } = node
  const name = internalName(app, database)
  const isPurged = (remnant: Remnant): boolean => {
    const [own, successor, { peerId }] = [coordinator.record(name), coordinator.record(successorName(name)), network]
    const record = own && { ...own, erasure: { generation, pending: [peerId] } }
    return isErased(remnant, { record, successor, peerId })
  }
  const inUse = (): DbClusterError => new DbClusterError('DATABASE_UNAVAILABLE', `the old replica of ${name} is in use`)
  const known = coordinator.record(name)
  if (known === undefined || known.decree.generation + Number(known.deleted) <= generation) throw inUse()
  for (const one of [successorName(name), name]) {
    const present = await remains.present(one)
    if (present !== undefined && isPurged(present)) throw inUse()
  }
  await jobs.erase({ app, database, generation }, mayHoldRows)
  pageLogs.drop(name)
  await pageLogs.settle(name)
  await remains.erase((other) => finalName(other) === name, isPurged)
  // This node may have uploaded the old replica meanwhile.
  await node.backups?.purge(name, { signal, through: generation }).catch(unlessOnlyVersionsStay)
}

/** An export has a file, and an error may quote a row. */
const mayHoldRows = ({ kind, error }: JobInfo): boolean => kind === 'export' || error !== undefined

const membersOf = ({ coordinator }: StoreComponents): readonly string[] =>
  (coordinator.roster?.members ?? []).map(({ peerId }) => peerId)

const unconfirmed = (node: string, cause: unknown): DbClusterError =>
  new DbClusterError(
    'NODE_UNREACHABLE',
    `the history is deleted, but the node ${node} may still have old values: ${toDbClusterError(cause).message}`,
    { cause },
  )
