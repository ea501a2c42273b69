import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ChangePage, Client, DatabaseChange } from '@dbcluster/client'
import { DbClusterError, type ErrorCode, type SqlValue } from '@dbcluster/protocol'
import { DatabaseSync } from '@photostructure/sqlite'
import { type CollectInit, collect } from '../../src/collect/collect.js'
import { CollectReport } from '../../src/collect/collect-report.js'

type Change = DatabaseChange<unknown>

/** One step of a feed: a page, or a function that runs between two pages. */
export type Step = ChangePage<unknown> | (() => unknown)

/** A database with these rows. */
export const gave = (
  database: string,
  values: readonly (readonly SqlValue[])[],
  { columns = ['v'], reals = [] as number[], position = `${database}-1` } = {},
): Change => ({ database, change: 'changed', position, result: { columns, values, reals } }) as unknown as Change

/** A deleted database. */
export const deleted = (database: string): Change => ({ database, change: 'deleted' })

/** A database that fails. With a position, the statement fails in its present data. */
export const failed = (database: string, code: ErrorCode, position?: string): Change => ({
  database,
  error: new DbClusterError(code, `failed with ${code}`, { hint: `mend ${code}` }),
  ...(position !== undefined && { position }),
})

/** A page in the middle of a pass. */
export const page = (...changes: Change[]): ChangePage<unknown> => ({ ...last(...changes), isLast: false })

/** The last page of a pass. */
export const last = (...changes: Change[]): ChangePage<unknown> => ({
  changes,
  positions: new Map(),
  done: 3,
  total: 3,
  isLast: true,
})

/** A directory, and runs of `collect` on scripted feeds. */
export const createPlayground = () => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-collect-'))
  const path = join(directory, 'all.db')
  const open = () => new DatabaseSync(path, { returnArrays: true, readBigInts: true })

  /** When the steps have run out, a following run is stopped. A new feed continues with the next step. */
  const run = async (given: readonly Step[], init: Partial<CollectInit> = {}) => {
    const steps = [...given]
    const stop = new AbortController()
    const since: Record<string, string>[] = []
    async function* pages(): AsyncGenerator<ChangePage<unknown>> {
      for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
        if (typeof step === 'function') await step()
        else yield step
        if (typeof step !== 'function' && step.isLast && !init.follow) return
      }
      stop.abort()
      throw new DbClusterError('CANCELLED', 'stopped')
    }
    const changes: Client['databases']['changes'] = (_filters, options) => {
      since.push(Object.fromEntries(options?.since ?? []))
      return { pages } as never
    }
    let said = ''
    let checks = 0
    const screen = { write: (text: string) => (said += text) }
    const report = new CollectReport('all.db', { stdout: screen, stderr: screen }, async () => void checks++)
    const usual = { path, app: 'shop', filters: { match: ['a*', 'b*'] }, sql: 'SELECT v FROM t', table: 'rows' }
    const outcome = await collect(
      { changes },
      { ...usual, follow: false, timeoutMs: 1_000, signal: stop.signal, ...init },
      report,
    )
    report.end(outcome)
    return { ...outcome, since, said, checks }
  }

  /** Runs one statement, as another program does. */
  const sql = (text: string): unknown[] => {
    const file = open()
    try {
      return JSON.parse(JSON.stringify(file.prepare(text).all(), (_, v) => (typeof v === 'bigint' ? Number(v) : v)))
    } finally {
      file.close()
    }
  }

  return {
    directory,
    path,
    open,
    run,
    sql,
    rows: () => sql('SELECT * FROM rows ORDER BY 1, 2').map(String),
    errors: () => sql('SELECT database, kind, code FROM dbcluster_errors').map(String),
    files: () => readdirSync(directory),
    /** All bytes of the file, and of its log or journal. */
    bytes: () => Buffer.concat(readdirSync(directory).map((name) => readFileSync(join(directory, name)))),
    dispose: () => rmSync(directory, { recursive: true, force: true }),
  }
}
