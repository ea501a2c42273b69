import { setTimeout as pause } from 'node:timers/promises'
import { createClient, type InStatement, LibsqlError, type Transaction } from '@libsql/client/web'
import type { Invocation, Step } from '../history/event.js'
import type { Random } from '../random.js'

/** A transaction of the stock libSQL client. */
export type MarksWrite = Extract<Invocation, { f: 'marks.write' }>

/** The HTTP API of a node or gateway, as the libSQL client reaches it. */
export interface LibsqlEndpoint {
  readonly via: string
  /** With the scheme `http` or `ws`. */
  readonly url: string
  readonly authToken: string
}

/** How a transaction ended. `output` has `ok` or the error code for each step that was sent. */
export type Ending = { readonly output: readonly string[] } & (
  | { readonly type: 'ok' }
  | { readonly type: 'fail' | 'info'; readonly error: string; readonly text: string }
)

/** The client has no timeout of its own. This one is longer than the 5 s that a writer waits for the lock. */
const REQUEST_LIMIT_MS = 6_000
/** Longer than the 2 s after which a node rolls an idle transaction back if others wait. */
const LONG_PAUSE_MS = 2_500
const SHORT_PAUSE_MAX_MS = 60
const MIDDLE: readonly Step[] = ['mark', 'mark', 'read', 'read', 'violate', 'violate', 'refused', 'refused']
/** Errors of COMMIT that say that nothing was applied. After any other error, the outcome is unknown. */
const NOT_COMMITTED = /^(TRANSACTION_CLOSED|STREAM_EXPIRED|SQLITE_BUSY.*)$/

/** Plans a transaction with at least two marks, and other steps between them. */
export const planTransaction = (random: Random, database: string, id: number): MarksWrite => {
  const middle = Array.from(
    { length: random.integer(1, 3) },
    (): Step => (random.chance(0.05) ? 'abort' : random.pick(MIDDLE)),
  )
  const steps: readonly Step[] = [...(random.chance(0.3) ? ['read' as const] : []), 'mark', ...middle, 'mark']
  return {
    f: 'marks.write',
    key: `${database}/marks`,
    value: id,
    mode: random.chance(0.5) ? 'write' : 'deferred',
    steps,
    pause: {
      after: random.integer(0, steps.length - 1),
      ms: random.chance(0.03) ? LONG_PAUSE_MS : random.integer(0, SHORT_PAUSE_MAX_MS),
    },
    end: random.chance(0.8) ? 'commit' : 'rollback',
  }
}

/** Runs a transaction on a new connection, as an application that catches each error and continues. */
export const runTransaction = async ({ url, authToken }: LibsqlEndpoint, plan: MarksWrite): Promise<Ending> => {
  const client = createClient({ url: `${url}/db/${plan.key.slice(0, plan.key.indexOf('/'))}/`, authToken })
  const output: string[] = []
  let commitSent = false
  try {
    const transaction = await limited(client.transaction(plan.mode))
    await runSteps(transaction, plan, output)
    if (plan.end === 'rollback') {
      await limited(transaction.rollback())
      return { type: 'fail', error: 'ROLLED_BACK', text: 'the application rolled back', output }
    }
    commitSent = true
    await limited(transaction.commit())
    return { type: 'ok', output }
  } catch (thrown) {
    const error = codeOf(thrown)
    const type = commitSent && !NOT_COMMITTED.test(error) ? 'info' : 'fail'
    return { type, error, text: String(thrown).slice(0, 300), output }
  } finally {
    client.close()
  }
}

const runSteps = async (transaction: Transaction, plan: MarksWrite, results: string[]): Promise<void> => {
  for (const [at, step] of plan.steps.entries()) {
    results.push(await limited(transaction.execute(statementOf(step, plan.value, at)).then(() => 'ok', codeOf)))
    if (at === plan.pause.after) await pause(plan.pause.ms)
  }
}

const statementOf = (step: Step, id: number, at: number): InStatement => {
  switch (step) {
    case 'mark':
      return { sql: 'INSERT INTO marks (id, step) VALUES (?, ?)', args: [id, at] }
    case 'read':
      return { sql: 'SELECT count(*) FROM marks WHERE id = ?', args: [id] }
    case 'violate':
      return { sql: 'INSERT INTO marks (id, step) VALUES (?, ?), (?, NULL)', args: [id, at, id] }
    case 'refused':
      return 'UPDATE marks SET step = total_changes()'
    case 'abort':
      return { sql: 'INSERT OR ROLLBACK INTO marks (id, step) VALUES (?, NULL)', args: [id] }
  }
}

/** The client passes errors of `fetch` on as they are; they have the error of the socket as their cause. */
const codeOf = (thrown: unknown): string => {
  if (thrown instanceof LibsqlError) {
    const { status } = (thrown.cause ?? {}) as { readonly status?: number }
    return status === undefined ? thrown.code : `HTTP_${status}`
  }
  return /fetch failed|terminated/.test(String(thrown)) ? 'CONNECTION_LOST' : 'NOT_OURS'
}

const limited = async <T>(request: Promise<T>): Promise<T> => {
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new LibsqlError('no response in time', 'NO_RESPONSE')), REQUEST_LIMIT_MS)
  })
  try {
    return await Promise.race([request, timeout])
  } finally {
    clearTimeout(timer)
  }
}
