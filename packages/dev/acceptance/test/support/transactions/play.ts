import { setTimeout as pause } from 'node:timers/promises'
import type { Database } from '@dbcluster/client'
import type { Client, ResultSet } from '@libsql/client/http'
import type { Action, Script } from './scripts.js'

/** What an application saw of one statement. Without `result` and `code` it succeeded, but its result was not delivered. */
export interface Seen {
  readonly sql: string
  readonly result?: Result
  readonly code?: string
}

export interface Result {
  readonly rows: readonly (readonly unknown[])[]
  readonly changes: number
}

/** What an application saw of one transaction. */
export interface Played {
  readonly script: Script
  readonly seen: readonly Seen[]
  /** `ok` if the commit succeeded, the code of its error, or `rollback`. */
  readonly end: string
}

/** The two clients behind one interface. */
export interface Driver {
  atOnce(statements: readonly string[]): Promise<readonly Result[]>
  begin(mode: 'write' | 'deferred'): Promise<OpenDriver>
}

interface OpenDriver {
  batch(statements: readonly string[]): Promise<readonly Result[]>
  script(sql: string): Promise<unknown>
  commit(): Promise<void>
  rollback(): Promise<void>
}

const ofLibsql = (results: readonly ResultSet[]): readonly Result[] =>
  results.map(({ rows, rowsAffected }) => ({ rows: rows.map((row) => Array.from(row)), changes: rowsAffected }))

export const libsqlDriver = (client: Client): Driver => ({
  atOnce: async ([first = '', ...others]) =>
    ofLibsql(others.length === 0 ? [await client.execute(first)] : await client.batch([first, ...others], 'write')),
  begin: async (mode) => {
    const transaction = await client.transaction(mode)
    return {
      batch: async (statements) => ofLibsql(await transaction.batch([...statements])),
      script: (sql) => transaction.executeMultiple(sql),
      commit: () => transaction.commit(),
      rollback: () => transaction.rollback(),
    }
  },
})

type SdkResults = Awaited<ReturnType<ReturnType<Database['begin']>['batch']>>

const ofSdk = (results: SdkResults): readonly Result[] =>
  results.map(({ values = [], rowsAffected }) => ({ rows: values, changes: rowsAffected }))

export const sdkDriver = (database: Database): Driver => ({
  atOnce: async (statements) => ofSdk((await database.transaction(statements)).results),
  begin: async () => {
    const transaction = database.begin()
    return {
      batch: async (statements) => ofSdk(await transaction.batch(statements)),
      script: (sql) => transaction.execute(sql),
      commit: () => transaction.commit().catch((error) => transaction.rollback().finally(() => Promise.reject(error))),
      rollback: () => transaction.rollback(),
    }
  },
})

const codeOf = (error: unknown): string => (error as { readonly code?: string }).code ?? String(error)

/** Plays a script as an application that catches each error and goes on. */
export const play = async (script: Script, driver: Driver, killLeader: () => Promise<void>): Promise<Played> => {
  if (script.kind === 'at once') {
    return driver.atOnce(script.statements).then(
      (results) => ({
        script,
        end: 'ok',
        seen: script.statements.map((sql, at) => ({ sql, result: results[at] as Result })),
      }),
      (error) => ({ script, end: codeOf(error), seen: [] }),
    )
  }
  const open = await driver.begin(script.mode)
  const seen: Seen[] = []
  for (const action of script.actions) {
    if (action.kind === 'pause') await pause(action.ms)
    else if (action.kind === 'kill the leader') await killLeader()
    else seen.push(...(await send(open, action, script.api.startsWith('SDK'))))
  }
  if (script.end === 'commit') return { script, seen, end: await open.commit().then(() => 'ok', codeOf) }
  await open.rollback().catch(() => undefined)
  return { script, seen, end: 'rollback' }
}

const send = async (
  open: OpenDriver,
  { how, statements }: Extract<Action, { readonly kind: 'send' }>,
  isSdk: boolean,
): Promise<readonly Seen[]> => {
  const one = (sql: string): Promise<Seen> =>
    (how === 'script'
      ? open.script(sql).then(() => ({ sql }))
      : open.batch([sql]).then(([result]) => ({ sql, result: result as Result }))
    ).catch((error) => ({ sql, code: codeOf(error) }))
  if (how === 'pipelined') return Promise.all(statements.map(one))
  if (how !== 'batch') {
    const seen: Seen[] = []
    for (const sql of statements) seen.push(await one(sql))
    return seen
  }
  try {
    return (await open.batch(statements)).map((result, at) => ({ sql: statements[at] ?? '', result }))
  } catch (error) {
    const at = (error as { readonly statementIndex?: number }).statementIndex ?? 0
    const code = codeOf(error)
    // The SDK sends a batch as one request, and a node runs nothing of a request that fails its check.
    const ran = isSdk && ['SQL_FORBIDDEN', 'INVALID_VALUE'].includes(code) ? [] : statements.slice(0, at)
    return [...ran.map((sql) => ({ sql })), { sql: statements[at] ?? '', code }]
  }
}
