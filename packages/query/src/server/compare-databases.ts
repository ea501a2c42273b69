import { behind, compareSchemas, DEFINITIONS, type Definition } from '@dbcluster/admin'
import { Deadline } from '@dbcluster/base'
import { checkOriginal } from '@dbcluster/jobs'
import type { DiffOperation, Operation, OperationResults, RowsResult, SchemaDiff } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { QueryNode } from './components.js'

/** Handles a request of the same principal. */
type Run = (context: RequestContext) => Promise<{ readonly result: unknown }>

/** An unavailable database must not delay the list of the others. */
const NAMES_WITHIN_MS = 1_000

/** The operation `diff`. It reads both schemas with peeks. @throws DbClusterError as a peek does */
export const schemaDiff = async (
  { node, run }: { readonly node: QueryNode; readonly run: Run },
  context: RequestContext,
  { database, from }: DiffOperation,
): Promise<SchemaDiff> => {
  const definitionsOf = async (name: string): Promise<readonly Definition[]> =>
    (await peek(run, context, { database: name, sql: DEFINITIONS })).map(
      ([type, name, sql]) => ({ type, name, sql }) as Definition,
    )
  const [before, after] = await Promise.all([definitionsOf(from), definitionsOf(database)])
  const timeoutMs = context.deadline.leftMs()
  const original = await checkOriginal(node, context, { branch: database, original: from, timeoutMs })
  return { changes: compareSchemas(before, after), ...original }
}

/** The operation `behind`. */
export const listBehind = (
  { node, run }: { readonly node: QueryNode; readonly run: Run },
  context: RequestContext,
  operation: Extract<Operation, { readonly op: 'behind' }>,
): Promise<OperationResults['behind']> => {
  const readMigrations = async (database: string): Promise<readonly unknown[]> => {
    const [deadline, sql] = [new Deadline(NAMES_WITHIN_MS), 'SELECT name FROM dbcluster_migrations']
    return (await peek(run, { ...context, deadline }, { database, sql }).finally(() => deadline.end())).flat()
  }
  return behind({ ...node, readMigrations }, context, operation)
}

const peek = async (
  run: Run,
  context: RequestContext,
  { database, sql }: Record<'database' | 'sql', string>,
): Promise<RowsResult['rows']> => {
  const operation = { op: 'query', database, statement: { sql }, peek: true } as const
  const { result } = await run({ ...context, request: { ...context.request, operation } })
  return (result as RowsResult).rows
}
