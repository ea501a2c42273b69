import { Deadline } from '@dbcluster/base'
import type { CallerRequest } from '@dbcluster/coordinator'
import {
  type DatabaseRecord,
  type DataOperation,
  DbClusterError,
  LIMITS,
  type OperationResults,
  toDbClusterError,
} from '@dbcluster/protocol'
import {
  checkStatements,
  type DatabaseComponents,
  type LocalWork,
  type RequestContext,
  type Routing,
} from '@dbcluster/replica'
import { ASSERT_EMPTY } from '@dbcluster/rqlite'
import { SEAL_PRAGMA } from '@dbcluster/sql'
import { checkSameTarget, notEmpty, type Situation } from './plan.js'

/** The components that a job needs to run its own statements on the target database. */
export interface TargetComponents extends Pick<DatabaseComponents, 'coordinator' | 'planner' | 'limits'> {
  readonly router: Pick<Routing, 'route'>
  readonly operations: LocalWork
}

/** The existing database that an install would replace. */
interface Target {
  /** The database's name within its app. */
  readonly database: string
  readonly record: DatabaseRecord
}

/** Whether the database has a table or a view. */
export const hasTables = async (
  node: TargetComponents,
  context: RequestContext,
  { database, ...target }: Target & Pick<OwnRequest, 'timeoutMs'>,
): Promise<boolean> => {
  const result = await runOwn(node, context, { ...target, operation: { op: 'schema', database } })
  return (result as OperationResults['schema']).tables.length > 0
}

/** An install that may take the place of an empty database. */
interface Filling {
  readonly seen: Pick<Situation, 'request' | 'seenGeneration'>
  readonly request: CallerRequest<'seed'>
  readonly signal: AbortSignal
}

/**
 * Creates a database from a file. If a database with that name exists and has no tables, it is replaced.
 * @throws DbClusterError `CONFLICT` if the existing database has a table, or any error of the coordinator's `seed` request
 */
export const seedIfEmpty = async (
  node: TargetComponents,
  context: RequestContext,
  { seen, request, signal }: Filling,
): Promise<void> => {
  // Drop the generation limit `replacesUpTo`: an empty database may be replaced however new it is. A mere query may have just created it.
  const { replacesUpTo: _, ...wanted } = request
  // Block new tables in the old database, because the replacement would destroy them.
  await seedAfterSeal(
    node,
    { ...wanted, ifEmpty: true },
    {
      signal,
      seal: async (due) => {
        checkSameTarget(seen, due.record)
        await sealEmpty(node, context, { database: seen.request.target, ...due })
      },
    },
  )
}

/** The coordinator's request to seal a database for the generation that is to replace it. */
interface Due {
  readonly record: DatabaseRecord
  readonly generation: number
}

/**
 * Like {@link seedDatabase}, but calls `seal` whenever the coordinator asks for it. The final vote waits for that call.
 * @throws DbClusterError the error of `seal`, which cancels the request
 */
export const seedAfterSeal = async (
  node: Pick<TargetComponents, 'coordinator'>,
  request: CallerRequest<'seed'>,
  { signal, seal }: { readonly signal: AbortSignal; readonly seal: (due: Due) => Promise<void> },
): Promise<void> => {
  signal.throwIfAborted()
  const { name, seed } = request
  const sealWhenDue = async (sealed: number): Promise<void> => {
    const { due } = await node.coordinator.ask({ kind: 'sealSeed', name, seed, sealed })
    if (due !== undefined) await seal(due).then(() => sealWhenDue(due.generation))
  }
  const unsealed = new AbortController()
  const seeded = seedDatabase(node, request, AbortSignal.any([signal, unsealed.signal]))
  void sealWhenDue(0).catch((error: unknown) => unsealed.abort(error))
  try {
    await seeded
  } catch (error) {
    throw toDbClusterError(error).code === 'CANCELLED' && unsealed.signal.aborted ? unsealed.signal.reason : error
  }
}

/**
 * Asks the coordinator to create a database from a file. The signal cancels the request.
 * @throws DbClusterError `CANCELLED`, or any error of the coordinator's `seed` request
 */
export const seedDatabase = async (
  { coordinator }: Pick<TargetComponents, 'coordinator'>,
  request: CallerRequest<'seed'>,
  signal: AbortSignal,
): Promise<void> => {
  signal.throwIfAborted()
  const { name, seed } = request
  // Ignore errors from `cancelSeed`. They occur only while the node shuts down, and then the `seed` request fails anyway.
  const cancel = (): void => void coordinator.ask({ kind: 'cancelSeed', name, seed }).catch(() => undefined)
  signal.addEventListener('abort', cancel)
  try {
    await coordinator.ask(request)
  } finally {
    signal.removeEventListener('abort', cancel)
  }
}

/** Blocks new tables in the existing database. @throws DbClusterError `CONFLICT` if a table already exists */
const sealEmpty = async (
  node: TargetComponents,
  context: RequestContext,
  { database, record, generation }: Target & Due,
): Promise<void> => {
  const statements = [ASSERT_EMPTY, { sql: `PRAGMA ${SEAL_PRAGMA} = ${generation}` }]
  try {
    await runOwn(node, context, { record, operation: { op: 'transaction', database, statements } })
  } catch (thrown) {
    const { code, message } = toDbClusterError(thrown)
    if (code === 'ASSERTION_FAILED') throw notEmpty(database)
    if (code !== 'OUTCOME_UNKNOWN') throw thrown
    throw new DbClusterError('DATABASE_UNAVAILABLE', `could not confirm that ${database} is empty: ${message}`, {
      hint: 'the file was not used: send it again',
      cause: thrown,
    })
  }
}

/** A replacement may be the repair of an unavailable database, so it waits only this long for a read of it. */
export const TARGET_WAITS_MS = 5_000

/** Whether the database is known to have no table or view. */
export const isKnownEmpty = (node: TargetComponents, context: RequestContext, target: Target): Promise<boolean> =>
  hasTables(node, context, { ...target, timeoutMs: TARGET_WAITS_MS }).then(
    (has) => !has,
    () => false,
  )

interface OwnRequest {
  readonly record: DatabaseRecord
  readonly operation: DataOperation
  /** @default that of a query */
  readonly timeoutMs?: number
}

/** Runs a database operation on behalf of a job. The operation gets a new deadline, because the request that started the job may have timed out. */
export const runOwn = async (
  node: TargetComponents,
  context: RequestContext,
  { record, operation, timeoutMs = LIMITS.queryTimeoutMs }: OwnRequest,
): Promise<unknown> => {
  const { statements, readOnly } = checkStatements(node, operation)
  const deadline = new Deadline(timeoutMs)
  try {
    const { principal } = context
    const own = { ...context, request: { ...context.request, operation }, deadline, hops: 0 }
    const route = { record, operation, statements, readOnly, principal, deadline, context: own, local: node.operations }
    return (await node.router.route(route)).result
  } finally {
    deadline.end()
  }
}
