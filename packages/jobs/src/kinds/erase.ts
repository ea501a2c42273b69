import { setTimeout as pause } from 'node:timers/promises'
import {
  checkHasExisted,
  checkManagesKeys,
  type JobListComponents,
  type KeyListComponents,
  type KeyNaming,
  keysNaming,
  nameOfNode,
  nodesUp,
  runningJobsOfApp,
  type StoreComponents,
} from '@dbcluster/admin'
import {
  DbClusterError,
  type ErasureReport,
  internalName,
  isJobActive,
  LIMITS,
  lifeOf,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { checkUnprotected, type RequestContext } from '@dbcluster/replica'
import { findCopies } from '../erasure/find-copies.js'
import type { JobContext, JobOrder, Stage } from '../work.js'

/** What an erasure needs of a node. */
export type EraseComponents = StoreComponents & KeyListComponents & JobListComponents

interface Subject {
  readonly app: string
  readonly database: string
  /** The database's internal name, which includes the app prefix. */
  readonly name: string
}

/** How long the job waits for the reachable nodes to erase their data. The report names the nodes that take longer. */
const NODES_WITHIN_MS = 45_000
const POLL_MS = 100

/**
 * Starts a job that erases all data stored under a database name, including the data of deleted databases.
 * The job records the erasure in the metadata. Each node's `Eraser` then deletes its local data.
 * @throws DbClusterError `FORBIDDEN`, `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`, `INSUFFICIENT_NODES`, `CONFLICT`
 */
export const eraseDatabase = async (
  node: EraseComponents,
  context: RequestContext,
  { database, repeated, start }: JobOrder<'erase'>,
): Promise<TransferStatus> => {
  const { app } = context.principal
  const subject = { app, database, name: internalName(app, database) }
  checkManagesKeys(context.principal, 'erase a database, which changes other keys')
  await checkUnused(node, context, database)
  checkErasable(node, subject)
  if (repeated === true) checkFirstOwner(node, subject)
  return start(async (job) => {
    // Record on disk that the erasure has begun. From here on, cancelling the job does not stop the erasure.
    await job.intend({ generation: 0, result: { phase: 'erasing', bytes: null } })
    try {
      return await erase(node, subject, job)
    } catch (error) {
      throw incomplete(database, error)
    }
  })
}

/** Builds the error for an erasure that failed midway. Some of the data may already be deleted. */
export const incomplete = (database: string, cause: unknown): DbClusterError => {
  const { code, message, hint, details } = toDbClusterError(cause)
  const why = code === 'INTERNAL' ? 'it failed inside the node' : message
  return new DbClusterError('OUTCOME_UNKNOWN', `the erasure of ${database} has begun, and may be incomplete: ${why}`, {
    hint: `erase it again${code === 'BACKUP_STORE_FAILED' && hint ? `. Before that: ${hint}` : ''}`,
    details: { ...details, cause: code },
    cause,
  })
}

const checkErasable = ({ coordinator, network }: EraseComponents, { name, database }: Subject): void => {
  checkHasExisted({ coordinator }, name, database)
  const record = coordinator.record(name)
  if (record?.deleted === false && !record.established)
    throw new DbClusterError('CONFLICT', `${database} is being created`, { hint: 'erase it when it exists' })
  if (record?.deleted === false) checkUnprotected(record)
  const [members, up] = [coordinator.roster?.members ?? [], nodesUp(network)]
  const count = members.filter(({ peerId }) => up.has(peerId)).length
  if (2 * count > members.length) return
  throw new DbClusterError(
    'INSUFFICIENT_NODES',
    `only ${count} of ${members.length} nodes are up, so ${database} is not erased`,
    {
      hint: 'nothing has changed: start a majority of the nodes',
    },
  )
}

/** Refuses a retried erasure if the name has ever been reused. The retry could erase a database that someone created after the first attempt. */
const checkFirstOwner = ({ coordinator }: EraseComponents, { name, database }: Subject): void => {
  const record = coordinator.database(name)
  if (record === undefined || lifeOf(record) === 1) return
  throw new DbClusterError(
    'CONFLICT',
    `${database} may have a new owner since the first attempt. Check whose it is, and erase it with a new call`,
  )
}

/** Refuses the erasure while a job copies from or to the database. The job could bring rows back, or make a copy that the erasure fails to report. */
const checkUnused = async (node: EraseComponents, context: RequestContext, database: string): Promise<void> => {
  const other = (await runningJobsOfApp(node, context)).find(
    (job) => isJobActive(job) && (job.source === database || (job.source !== undefined && job.database === database)),
  )
  if (other === undefined) return
  throw new DbClusterError('CONFLICT', `a ${other.kind} of ${other.source} as ${other.database} is running`, {
    hint: `nothing has changed: wait for it, or stop it with \`dbcluster jobs cancel ${other.job}\``,
  })
}

const erase = async (node: EraseComponents, subject: Subject, job: JobContext): Promise<Stage> => {
  const { coordinator, backups } = node
  const { app, database, name } = subject
  const keys = keysNaming(node, app, database)
  const takeOut = (some: readonly KeyNaming[]) =>
    Promise.all(some.map(({ recordId: id }) => coordinator.ask({ kind: 'putKey', id, without: database })))
  // Start with the API keys that stay valid after a deletion: revoke their access. Otherwise their requests could recreate the database.
  await takeOut(keys.filter(({ outlasts }) => outlasts))
  const generation = await endGeneration(node, name)
  const pending = (coordinator.roster?.members ?? []).map(({ peerId }) => peerId)
  await coordinator.ask({ kind: 'putErasure', name, generation, pending })
  await takeOut(keys.filter(({ outlasts }) => !outlasts))
  await awaitNodes(node, name, job)
  await backups?.purge(name, { signal: job.stopping, through: generation })
  const stored = (await backups?.catalog().listAll(job.stopping, name)) ?? []
  const copies = findCopies(coordinator.records(`${app}_`), database)
  const erased: ErasureReport = {
    keys: keys.map(({ id }) => id),
    copies: copies.slice(0, LIMITS.databasesPerPage),
    other_networks: [...new Set(stored.map(({ network }) => network))].filter(
      (id) => id !== coordinator.roster?.networkId,
    ),
    pending_nodes: pendingNodes(node, name).map((peer_id) => ({ peer_id, name: nameOfNode(node, peer_id) })),
  }
  const notes = notesOn(erased, {
    database,
    copies: copies.length,
    existsAgain: coordinator.database(name) !== undefined,
  })
  return { phase: 'done', bytes: null, erased, ...(notes.length > 0 && { notes }) }
}

const endGeneration = async ({ coordinator }: EraseComponents, name: string): Promise<number> => {
  const known = coordinator.record(name)
  return (known?.deleted === true ? known : (await coordinator.ask({ kind: 'delete', name })).record).decree.generation
}

const pendingNodes = ({ coordinator }: EraseComponents, name: string): readonly string[] => {
  const members = new Set(coordinator.roster?.members.map(({ peerId }) => peerId))
  return coordinator.record(name)?.erasure?.pending.filter((peerId) => members.has(peerId)) ?? []
}

const awaitNodes = async (node: EraseComponents, name: string, { signal, stopping }: JobContext): Promise<void> => {
  const untilMs = performance.now() + NODES_WITHIN_MS
  const isAwaited = (peerId: string): boolean => nodesUp(node.network).has(peerId)
  while (pendingNodes(node, name).some(isAwaited) && performance.now() < untilMs && !signal.aborted)
    await pause(POLL_MS, undefined, { signal: stopping })
}

const notesOn = (
  { pending_nodes, other_networks }: ErasureReport,
  {
    database,
    copies,
    existsAgain,
  }: { readonly database: string; readonly copies: number; readonly existsAgain: boolean },
): readonly string[] => [
  ...pending_nodes.map(
    ({ name }) => `The node ${name} has not erased ${database} yet. It does so by itself when it is back.`,
  ),
  ...other_networks.map(
    (id) => `The network ${id} has backups of ${database} in the store. Only its own nodes delete those.`,
  ),
  ...(copies > LIMITS.databasesPerPage ? [`Only ${LIMITS.databasesPerPage} of its ${copies} copies are listed.`] : []),
  ...(existsAgain ? [`A request has created a new database ${database} meanwhile.`] : []),
]
