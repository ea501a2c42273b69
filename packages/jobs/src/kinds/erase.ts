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
import { refusalIfUnreached, settingsOf } from '@dbcluster/metadata'
import {
  DbClusterError,
  type ErasureReport,
  finalName,
  internalName,
  isJobActive,
  LIMITS,
  lifeOf,
  type OperationResults,
  splitInternalName,
  type TransferStatus,
} from '@dbcluster/protocol'
import { checkUnprotected, type RequestContext } from '@dbcluster/replica'
import { findCopies } from '../erasure/find-copies.js'
import { goesWith } from '../erasure/owners.js'
import { unfinished } from '../erasure/unfinished.js'
import type { JobContext, JobOrder, Stage } from '../work.js'

/** What an erasure needs of a node. */
export type EraseComponents = StoreComponents & KeyListComponents & JobListComponents

interface Subject {
  readonly app: string
  readonly database: string
  /** The database's internal name, which includes the app prefix. */
  readonly name: string
  /** Of a copy: its life, so that a later database of its name is spared. */
  readonly life?: number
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
  { database, repeated, withCopies = false, start }: JobOrder<'erase'>,
): Promise<TransferStatus> => {
  const { app } = context.principal
  const subject = { app, database, name: internalName(app, database) }
  checkManagesKeys(context.principal, 'erase a database, which changes other keys')
  const family = [subject, ...(withCopies ? copiesToErase(node, subject) : [])]
  await checkUnused(node, context, new Set(family.map((one) => one.database)))
  checkErasable(node, subject)
  if (repeated === true) checkFirstOwner(node, subject)
  return start(async (job) => {
    // Record on disk that the erasure has begun. From here on, cancelling the job does not stop the erasure.
    await job.intend({ generation: 0, result: { phase: 'erasing', bytes: null } })
    try {
      return await erase(node, { ...subject, withCopies }, job)
    } catch (error) {
      throw unfinished('erasure', database, error)
    }
  })
}

/** Lists the copies that an erasure with copies would take, and those that it would leave. @throws DbClusterError `FORBIDDEN`, `DATABASE_NOT_FOUND` */
export const previewErasure = (
  node: EraseComponents,
  { principal }: RequestContext,
  { database }: { readonly database: string },
): OperationResults['previewErasure'] => {
  const { app } = principal
  const name = internalName(app, database)
  checkManagesKeys(principal, 'list the copies that an erasure would take')
  checkHasExisted(node, name, database)
  const taken = new Set(copiesToErase(node, { app, database, name }).map((copy) => copy.database))
  const left = findCopies(node.coordinator.records(`${app}_`), database).filter((copy) => !taken.has(copy.database))
  return {
    erased_copies: [...taken].sort().slice(0, LIMITS.databasesPerPage),
    erased_count: taken.size,
    copies: left.slice(0, LIMITS.databasesPerPage),
  }
}

const checkErasable = ({ coordinator, network }: EraseComponents, { name, database }: Subject): void => {
  checkHasExisted({ coordinator }, name, database)
  const record = coordinator.record(name)
  if (record?.deleted === false && !record.established)
    throw new DbClusterError('CONFLICT', `${database} is being created`, { hint: 'erase it when it exists' })
  if (record?.deleted === false) checkUnprotected(record)
  const [members, up] = [coordinator.roster?.members ?? [], nodesUp(network)]
  const count = members.filter(({ peerId }) => up.has(peerId)).length
  if (2 * count <= members.length)
    throw new DbClusterError(
      'INSUFFICIENT_NODES',
      `only ${count} of ${members.length} nodes are up, so ${database} is not erased`,
      { hint: 'nothing has changed: start a majority of the nodes' },
    )
  const refusal = record?.deleted === false && refusalIfUnreached(record, members, (peerId) => up.has(peerId))
  if (refusal) throw refusal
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
const checkUnused = async (
  node: EraseComponents,
  context: RequestContext,
  names: ReadonlySet<string>,
): Promise<void> => {
  const other = (await runningJobsOfApp(node, context)).find(
    (job) => isJobActive(job) && job.source !== undefined && (names.has(job.source) || names.has(job.database)),
  )
  if (other === undefined) return
  throw new DbClusterError('CONFLICT', `a ${other.kind} of ${other.source} as ${other.database} is running`, {
    hint: `nothing has changed: wait for it, or stop it with \`dbcluster jobs cancel ${other.job}\``,
  })
}

/** A protected copy stays, and the report lists it. One that an earlier call has erased everywhere needs nothing. */
const copiesToErase = (node: EraseComponents, { app, database }: Subject): readonly Subject[] => {
  const recordOf = (other: string) => node.coordinator.record(internalName(app, other))
  return node.coordinator.records(`${app}_`).flatMap((record) => {
    if (record.name !== finalName(record.name) || !goesWith(recordOf, record, database)) return []
    const { name, deleted, erasure, decree } = record
    const isErased = erasure?.generation === decree.generation && pendingNodes(node, [record]).length === 0
    const stays = !deleted && settingsOf(record).protected
    return isErased || stays ? [] : { name, life: lifeOf(record), ...splitInternalName(name) }
  })
}

const erase = async (
  node: EraseComponents,
  subject: Subject & { readonly withCopies: boolean },
  job: JobContext,
): Promise<Stage> => {
  const { coordinator, backups } = node
  const { app, database, name, withCopies } = subject
  // The original goes first, so that it gets no further copy.
  const ordered = [await order(node, subject)]
  const own = withCopies ? copiesToErase(node, subject) : []
  for (const [at, copy] of own.entries()) {
    job.report({ phase: 'erasing', bytes: null, progress: at / own.length })
    ordered.push(await order(node, copy))
  }
  await awaitNodes(node, ordered, job)
  const networks = new Set<string>()
  for (const one of ordered) {
    await backups?.purge(one.name, { signal: job.stopping, through: one.generation, withAbandoned: true })
    for (const { network } of (await backups?.catalog().listAll(job.stopping, one.name)) ?? []) networks.add(network)
  }
  const copies = findCopies(coordinator.records(`${app}_`), database)
  const erased: ErasureReport = {
    keys: [...new Set(ordered.flatMap(({ keys }) => keys))],
    copies: copies.slice(0, LIMITS.databasesPerPage),
    ...(withCopies && {
      erased_copies: own
        .map((one) => one.database)
        .sort()
        .slice(0, LIMITS.databasesPerPage),
    }),
    other_networks: [...networks].filter((id) => id !== coordinator.roster?.networkId),
    pending_nodes: pendingNodes(node, ordered).map((peer_id) => ({ peer_id, name: nameOfNode(node, peer_id) })),
  }
  const notes = notesOn(erased, {
    database,
    copies: copies.length,
    existsAgain: coordinator.database(name) !== undefined,
  })
  return { phase: 'done', bytes: null, erased, ...(notes.length > 0 && { notes }) }
}

/** A name whose erasure is in the metadata, and the ids of the keys that have lost it. */
interface Ordered {
  readonly name: string
  readonly generation: number
  readonly keys: readonly string[]
}

/** Deletes a database, and tells all nodes to erase it. */
const order = async (node: EraseComponents, { app, database, name, life }: Subject): Promise<Ordered> => {
  const { coordinator } = node
  const before = coordinator.record(name)
  if (before !== undefined && lifeOf(before) !== (life ?? lifeOf(before)))
    throw new DbClusterError('CONFLICT', `another database has taken the name of its copy ${database}`)
  const keys = keysNaming(node, app, database)
  const takeOut = (some: readonly KeyNaming[]) =>
    Promise.all(some.map(({ recordId: id }) => coordinator.ask({ kind: 'putKey', id, without: database })))
  // Start with the API keys that stay valid after a deletion: revoke their access. Otherwise their requests could recreate the database.
  await takeOut(keys.filter(({ outlasts }) => outlasts))
  const known = coordinator.record(name)
  const deletion = { kind: 'delete', name, erases: true, ...(life !== undefined && { life }) } as const
  const { generation } = (known?.deleted === true ? known : (await coordinator.ask(deletion)).record).decree
  const pending = (coordinator.roster?.members ?? []).map(({ peerId }) => peerId)
  await coordinator.ask({ kind: 'putErasure', name, generation, pending })
  await takeOut(keys.filter(({ outlasts }) => !outlasts))
  return { name, generation, keys: keys.map(({ id }) => id) }
}

const pendingNodes = (
  { coordinator }: EraseComponents,
  erased: readonly Pick<Ordered, 'name'>[],
): readonly string[] => {
  const pending = new Set(erased.flatMap(({ name }) => coordinator.record(name)?.erasure?.pending ?? []))
  return coordinator.roster?.members.flatMap(({ peerId }) => (pending.has(peerId) ? peerId : [])) ?? []
}

const awaitNodes = async (
  node: EraseComponents,
  erased: readonly Ordered[],
  { signal, stopping }: JobContext,
): Promise<void> => {
  const untilMs = performance.now() + NODES_WITHIN_MS
  const isAwaited = (peerId: string): boolean => nodesUp(node.network).has(peerId)
  while (pendingNodes(node, erased).some(isAwaited) && performance.now() < untilMs && !signal.aborted)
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
