import type { Database, StatementOutcome, Transaction } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import { foreignKeysPragma, type StatementKind, transactionControl } from '@dbcluster/sql'
import { formatCount } from '../terminal/units.js'
import type { Rows } from './modes.js'
import { checkStatement } from './waiting-transaction.js'
import type { WriteKeys } from './write-keys.js'

/** Where statements run, and with which keys. */
export interface Target {
  readonly database: Database
  readonly keys: WriteKeys
  /** Whether rows must show which whole numbers are REALs. @default false */
  readonly needsReals?: boolean
}

/** What one statement did. */
export interface Outcome {
  /** Of a read, or of RETURNING. */
  readonly rows: Rows | undefined
  /** What to say about it: `3 rows`. */
  readonly summary: string
}

/** A read in a transaction that was applied before. */
const NOT_KEPT: Outcome = { rows: undefined, summary: 'rows not kept' }

/** Runs one statement. @throws DbClusterError */
export const perform = async (target: Target, sql: string, signal: AbortSignal): Promise<Outcome> => {
  const { database, keys, needsReals } = target
  if (foreignKeysPragma(sql)?.on === false) throw looksLikeDump()
  const kind = kindOf(sql)
  if (needsReals && (kind === 'read' || /returning/i.test(sql))) return performTyped(target, sql, signal)
  if (kind !== 'read') {
    const [result = {}] = await keys.send([sql], async (idempotencyKey) => {
      const outcome = await database.execute(sql, [], { signal, idempotencyKey })
      return { results: [outcome], replayed: outcome.replayed }
    })
    return describe(kind, result)
  }
  const { columns, values } = await database.query(sql, [], { signal })
  return describe(kind, { columns, values })
}

/** Only a statement in a list can ask for types. A write with a key is a transaction anyway. */
const performTyped = async ({ database, keys }: Target, sql: string, signal: AbortSignal): Promise<Outcome> => {
  const [kind, statements] = [kindOf(sql), [{ sql, types: true }]]
  const alone = async (): Promise<{ readonly results: readonly StatementOutcome[] }> => {
    const { results } = await database.batch(statements, { signal })
    return {
      results: results.map((result) => {
        if ('error' in result) throw result.error
        return result
      }),
    }
  }
  const [result = {}] =
    kind === 'read'
      ? (await alone()).results
      : await keys.send([sql], (idempotencyKey) =>
          idempotencyKey === false ? alone() : database.transaction(statements, { signal, idempotencyKey }),
        )
  return describe(kind, result)
}

const looksLikeDump = (): DbClusterError =>
  new DbClusterError('SQL_FORBIDDEN', 'this shell cannot switch foreign keys off', {
    hint: 'if this is a dump, `dbcluster db import NAME FILE` makes a database of it, all or nothing; FILE may be - for a pipe',
  })

/** Runs one statement, or a savepoint, in a transaction that stays open. @throws DbClusterError */
export const performWithin = async (
  transaction: Transaction,
  statement: { readonly sql: string; readonly types: boolean },
  signal: AbortSignal,
): Promise<Outcome> => {
  const [result = {}] = await transaction.batch([statement], { signal })
  return describe(transactionControl(statement.sql) === undefined ? kindOf(statement.sql) : 'ddl', result)
}

/** Runs statements as one transaction. @throws DbClusterError with `statementIndex` */
export const performTogether = async (
  { database, keys, needsReals: types = false }: Target,
  statements: readonly string[],
  signal: AbortSignal,
): Promise<readonly Outcome[]> => {
  const results = await keys.send(statements, (idempotencyKey) =>
    database.transaction(
      statements.map((sql) => ({ sql, types })),
      { signal, idempotencyKey },
    ),
  )
  return results.map((result, index) => {
    const kind = kindOf(statements[index] ?? '')
    return kind === 'read' && result.values === undefined ? NOT_KEPT : describe(kind, result)
  })
}

/** The nodes check each statement. What this program does not understand goes to them as a read, for their answer. */
const kindOf = (sql: string): Exclude<StatementKind, 'pragma-read'> => {
  try {
    const { kind } = checkStatement(sql)
    return kind === 'pragma-read' ? 'read' : kind
  } catch {
    return 'read'
  }
}

const describe = (
  kind: StatementKind,
  { columns, values, reals, rowsAffected = 0 }: Partial<StatementOutcome>,
): Outcome => ({
  rows:
    columns === undefined || columns.length === 0 || values === undefined
      ? undefined
      : { columns, rows: values, ...(reals && { reals }) },
  summary:
    kind === 'read'
      ? formatCount(values?.length ?? 0, 'row')
      : kind === 'ddl'
        ? 'done'
        : `${formatCount(rowsAffected, 'row')} affected`,
})
