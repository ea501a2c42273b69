import type { OperationOf } from '@dbcluster/client'
import { DbClusterError, type JobKind, toDbClusterError, valuesOf } from '@dbcluster/protocol'
import type { Call } from './call.js'
import { defineTool, type Tool } from './define-tool.js'
import type { Outcome } from './results.js'
import { WorkBranches } from './work-branches.js'

/** The settings of `dbcluster mcp`. */
export interface McpConfig {
  readonly mode: 'read' | 'branch' | 'full'
  readonly maxRows: number
  /** How long a branch of the mode `branch` lives. */
  readonly branchLifeMs: number
  /** The most branches that the credential may have at once, in all processes. */
  readonly maxBranches: number
}

const SQL =
  'The dialect is SQLite. Bind values with args; write bytes as {"$blob":"BASE64"}, and integers beyond 2^53 as {"$int":"DIGITS"}.'
const WRITE = { name: 'write', fields: ['database', 'queries', 'foreign_keys', 'idempotency_key'] }

/** The tools of a mode. No other tool can be called. */
export const createTools = (config: McpConfig, credential: string): readonly Tool[] => {
  const { mode, maxRows, branchLifeMs: lifeMs, maxBranches: countMax } = config
  if (mode !== 'branch') return [...readingTools(maxRows), ...(mode === 'full' ? fullTools() : [])]
  const branches = new WorkBranches({ credential, lifeMs, countMax })
  return [...readingTools(maxRows, branches), ...branchTools(branches)]
}

const readingTools = (maxRows: number, branches?: WorkBranches): readonly Tool[] => {
  const page = async (call: Call, operation: OperationOf<'list' | 'history'>): Promise<Outcome> => ({
    data: await call.ask<'list' | 'history'>({ ...operation, limit: Math.min(operation.limit ?? maxRows, maxRows) }),
  })
  const read = async (call: Call, operation: OperationOf<'schema' | 'query'>): Promise<Outcome> => {
    const branch = await branches?.find(call, operation.database)
    return { branch, data: await peek(call, operation) }
  }
  return [
    defineTool('list', {
      fields: ['pattern', 'search', 'label', 'limit', 'cursor'],
      advice: `A page has at most ${maxRows}.`,
      run: page,
    }),
    defineTool('schema', { fields: ['database'], advice: 'Query sqlite_schema for indexes and triggers.', run: read }),
    defineTool('query', {
      fields: ['database', 'sql', 'args'],
      advice: `The result has at most ${maxRows} rows, so use LIMIT or aggregates. ${SQL}`,
      run: read,
    }),
    defineTool('history', {
      fields: ['database', 'since', 'until', 'match', 'min_rows', 'values', 'limit', 'cursor'],
      advice: 'A branch has its own history, under its own name.',
      run: page,
    }),
    defineTool('diff', {
      name: 'compare',
      fields: ['database', 'from'],
      defaults: ({ database }) => ({ from: database }),
      advice:
        'Without from, it compares a branch with its original. original_changed says whether a promotion would discard writes. With original_deleted, the name belongs to another database now: do not promote. Rows are not compared.',
      run: async (call, operation) => {
        const { database } = operation
        const branch = await branches?.find(call, database)
        const from = operation.from === database ? await originalOf(call, database) : operation.from
        return { branch, data: await call.ask<'diff'>({ op: 'diff', database, from }) }
      },
    }),
  ]
}

const branchTools = (branches: WorkBranches): readonly Tool[] => [
  defineTool('transaction', {
    ...WRITE,
    advice: `They run on a branch. Each write that names the original makes a new one, so in all later calls, give the name of your branch as database. The original changes only when a person promotes the branch. ${SQL}`,
    isHarmless: true,
    run: async (call, operation) => {
      const branch = await branches.forWrite(call, operation.database)
      // Without the name of the branch, the agent's next attempt would make another one.
      const outcome = await write(call, { ...operation, database: branch.name }).catch((error: unknown) => ({ error }))
      return { branch, ...outcome }
    },
  }),
  // The agent cannot choose the name: a branch may replace a database without tables, or take the name of a future customer.
  defineTool('branch', {
    fields: ['database', 'at', 'before'],
    defaults: ({ database }) => ({ as: database }),
    advice:
      'Use it to start over from the original, or from its past (scope admin). In all later calls, give the name of the new branch as database.',
    isHarmless: true,
    run: async (call, { database, atMs, before }) => {
      const moment = { ...(atMs !== undefined && { atMs }), ...(before !== undefined && { before }) }
      return { branch: await branches.restart(call, database, moment), data: { phase: 'done' } }
    },
  }),
]

const fullTools = (): readonly Tool[] => [
  defineTool('transaction', { ...WRITE, advice: `It creates a missing database. ${SQL}`, run: write }),
  defineTool('branch', {
    fields: ['database', 'as', 'at', 'before', 'expires_at'],
    advice: 'The call waits until it is done. Use a branch to try a change. It replaces a database without tables.',
    run: job,
  }),
  defineTool('promote', {
    fields: ['database', 'as'],
    advice: 'The call waits until it is done. database is the branch. Nothing is merged, so call compare first.',
    run: job,
  }),
  defineTool('restore', {
    fields: ['database', 'as', 'at', 'before', 'replace'],
    advice:
      'The call waits until it is done. To undo a write and all later ones, give its position from history as before.',
    run: job,
  }),
]

/** Any other read would create a missing database. */
const peek = async (call: Call, operation: OperationOf<'schema' | 'query'>): Promise<object> => {
  const attempt = () => call.ask<'schema' | 'query'>({ ...operation, peek: true })
  const result = await attempt().catch(async (error: unknown) => {
    if (toDbClusterError(error).details?.asleep !== true) throw error
    // A peek fails if only a running replica can answer it.
    await call.ask<'wake'>({ op: 'wake', database: operation.database })
    return attempt()
  })
  return 'tables' in result ? result : valuesOf(result)
}

const write = async (call: Call, operation: OperationOf<'transaction'>): Promise<Outcome> => {
  const { results, replayed } = await call.ask<'transaction'>(operation)
  const named = results.map(({ rowsAffected, lastInsertId, ...rows }) => ({
    rows_affected: rowsAffected,
    last_insert_id: lastInsertId,
    ...rows,
  }))
  return { data: { results: named, replayed } }
}

const job = async (call: Call, operation: OperationOf<JobKind>): Promise<Outcome> => {
  const { phase, reached, tables, rows, original_changed, notes } = await call.job(operation)
  return { data: { phase, reached, tables, rows, original_changed, notes } }
}

const originalOf = async (call: Call, database: string): Promise<string> => {
  const { labels } = await call.ask<'settings'>({ op: 'settings', database })
  if (labels.branch_of !== undefined) return labels.branch_of
  throw new DbClusterError('INVALID_REQUEST', `${database} is no branch`, { hint: 'name another database in from' })
}
