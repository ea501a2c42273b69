import type { AdminComponents } from '@dbcluster/admin'
import { internalName, type RowsResult, valuesOf } from '@dbcluster/protocol'
import { carriedMarks, LIST_MARKS, type RequestContext } from '@dbcluster/replica'
import { runOwn, TARGET_WAITS_MS, type TargetComponents } from './empty-target.js'

/** The file of an install, and the name that it is for. */
interface Seed {
  readonly database: string
  readonly seed: string
  readonly file: string
  readonly signal: AbortSignal
}

/**
 * Gives a seed the marks of the callers that have sent `PRAGMA foreign_keys=OFF` to the database that it replaces. They do not notice
 * the replacement, and their next DELETE would cascade. A replacement also repairs a database that cannot be read, so it then goes on.
 */
export const carryMarks = async (
  node: TargetComponents & Pick<AdminComponents, 'copies'>,
  context: RequestContext,
  { database, seed, file, signal }: Seed,
): Promise<void> => {
  const record = node.coordinator.database(internalName(context.principal.app, database))
  if (record === undefined) return
  const operation = { op: 'query', database, statement: { sql: LIST_MARKS }, peek: true } as const
  const names = await runOwn(node, context, { record, operation, timeoutMs: TARGET_WAITS_MS }).then(
    (result) => valuesOf(result as RowsResult).rows.map(([name]) => String(name)),
    () => [],
  )
  const statements = carriedMarks(names, record.decree, seed)
  if (statements.length > 0) await node.copies.amendCopy(file, statements, { signal })
}
