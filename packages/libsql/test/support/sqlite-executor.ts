import { DbClusterError, type SqlValue, type WriteResult } from '@dbcluster/protocol'
import { DatabaseSync } from '@photostructure/sqlite'
import {
  type Executor,
  hasFailed,
  type Interacted,
  type Interaction,
  type Outcome,
  type Statement,
} from '../../src/executor.js'

/** Runs statements in SQLite, in memory, and notes how many came at a time. It has room for one open transaction. */
export class SqliteExecutor implements Executor {
  readonly requests: string[] = []
  readonly #database = new DatabaseSync(':memory:', { returnArrays: true })

  async each(statements: readonly Statement[]): Promise<readonly Outcome[]> {
    this.requests.push(`each ${statements.length}`)
    return statements.map((statement) => {
      this.#prepareFor(true)
      return this.run(statement)
    })
  }

  async together(statements: readonly Statement[], foreignKeys: boolean): Promise<readonly Outcome[]> {
    this.requests.push(`together ${statements.length}`)
    if (!foreignKeys && statements.some(({ isRead, returning }) => isRead || returning))
      throw new Error('a transaction without foreign keys gives no rows')
    this.#prepareFor(foreignKeys)
    this.#database.exec('BEGIN')
    const outcomes = this.#untilFailure(statements)
    const failure = outcomes.some(hasFailed) ? undefined : this.#end('commit')
    if (this.isInTransaction) this.#database.exec('ROLLBACK')
    if (failure !== undefined) throw failure
    return outcomes
  }

  async interact({ transaction, foreignKeys = true, statements, end }: Interaction): Promise<Interacted> {
    this.requests.push(`interact ${statements.length}${end === undefined ? '' : ` ${end}`}`)
    this.#prepareFor(foreignKeys)
    if (transaction === undefined) this.#database.exec('BEGIN')
    const outcomes = this.#untilFailure(statements)
    const error = end === undefined || outcomes.some(hasFailed) ? undefined : this.#end(end)
    const all = error === undefined ? outcomes : [...outcomes, { error }]
    return { transaction: this.#database.isTransaction ? 'open' : undefined, outcomes: all }
  }

  get isInTransaction(): boolean {
    return this.#database.isTransaction
  }

  /** Runs one statement as it is. */
  run({ sql, args, isRead }: Statement): Outcome {
    try {
      const statement = this.#database.prepare(sql)
      const names = sql.match(/:\w+/g)
      // The binding takes parameters that have names by these only.
      const byName =
        names === null ? args : Object.fromEntries(names.map((name, at) => [name, Object.values(args)[at]]))
      const bound = (Array.isArray(byName) ? byName : [byName]) as never[]
      const described = statement.columns()
      const columns = described.map(({ name }) => String(name))
      const types = described.map(({ type }) => type ?? null)
      if (isRead) {
        const rows = statement.all(...bound) as unknown as SqlValue[][]
        return { columns, types, rows, rowsAffected: 0, lastInsertId: 0 }
      }
      const { changes, lastInsertRowid } = statement.run(...bound)
      const lastInsertId = /^INSERT/.test(sql) && changes > 0 ? lastInsertRowid : 0
      return { rowsAffected: Number(changes), lastInsertId } satisfies WriteResult
    } catch (error) {
      const { message } = error as Error
      const [kind] = /^(?:UNIQUE|FOREIGN KEY)/.exec(message) ?? []
      return { error: new DbClusterError(kind ? `SQLITE_CONSTRAINT_${kind.replace(' ', '')}` : 'SQL_ERROR', message) }
    }
  }

  /** Clients share the connection of a node: another one has written on it since the last request. */
  #prepareFor(foreignKeys: boolean): void {
    this.#database.exec(`PRAGMA foreign_keys=${foreignKeys};
      CREATE TEMP TABLE IF NOT EXISTS others (id INTEGER PRIMARY KEY); REPLACE INTO others VALUES (97), (98), (99)`)
  }

  /** @returns why the commit failed */
  #end(end: 'commit' | 'rollback'): DbClusterError | undefined {
    const outcome = this.run({ sql: end, args: [], isRead: false })
    return hasFailed(outcome) ? outcome.error : undefined
  }

  #untilFailure(statements: readonly Statement[]): readonly Outcome[] {
    const outcomes: Outcome[] = []
    for (const statement of statements) {
      outcomes.push(this.run(statement))
      if (outcomes.some(hasFailed)) break
    }
    return outcomes
  }
}

/** The collaborators of a socket that accepts every credential, and counts nothing. */
export const OPEN_SOCKET = { verify: async () => undefined, onRefused: () => undefined, hold: () => () => undefined }
