import { createHash } from 'node:crypto'
import type { Replica, Statement, Write } from './replica.js'
import { headOf, tailOf, type Value, writeValue } from './sqlite.js'

const RATE = { perMs: 1e3, most: 1e9 } as const
const NO_COUNTS = tailOf(0)
const COUNTS: Statement = ['SELECT changes(), last_insert_rowid()']
/** Fails the entry if the condition that follows is true. */
const FAIL_IF = "INSERT INTO temp._dbcluster_insert SELECT 'failed' WHERE"

interface Request {
  readonly stmt?: { readonly sql: string; readonly args: readonly { readonly type: string; readonly value: string }[] }
}

/** All that depends only on a text. A time becomes a parameter. */
interface Form {
  readonly verb: string
  readonly sql: string
  readonly timeAt: number
  calls: number
  ms: number
}

interface Transaction {
  readonly statements: Statement[]
  readonly commit: (write: Write) => void
}

export interface PipelinesInit {
  readonly node: number
  readonly credential: string
  /** Whether it checks the log before a read at the leader, checks a commit, and reports true counts. */
  readonly hasChecks: boolean
  /** Whether the other nodes have answered a heartbeat lately. */
  readonly isSupported: (atMs: number) => boolean
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

/** The whole way of a request in libSQL's protocol: a credential and its rate, prepared forms, reads, writes and open transactions. */
export class Pipelines {
  readonly #init: PipelinesInit
  readonly #principals = new Map<string, { tokens: number; atMs: number }>()
  readonly #forms = new Map<string, Form>()
  readonly #open = new Map<string, Transaction>()
  #batons = 0

  constructor(init: PipelinesInit) {
    this.#init = init
  }

  /** A read never waits. @returns undefined at a follower, for anything but reads. @throws Error */
  async serve(replica: Replica, credential: string, text: string): Promise<string | undefined> {
    const startedMs = performance.now()
    this.#admit(credential, startedMs)
    const { baton, requests } = JSON.parse(text) as { readonly baton?: string; readonly requests: readonly Request[] }
    const leads = replica.init.leader.node === this.#init.node
    if (!leads && (baton || requests.some(({ stmt }) => stmt && this.#formOf(stmt.sql).verb !== 'SELECT')))
      return undefined
    const { hasChecks } = this.#init
    let [open, out] = [this.#open.get(baton ?? ''), '']
    this.#open.delete(baton ?? '')
    for (const { stmt } of requests) {
      if (out !== '') out += ','
      if (stmt === undefined) {
        out += '{"type":"ok","response":{"type":"close"}}'
        continue
      }
      const form = this.#formOf(stmt.sql)
      const { verb, sql, timeAt } = form
      const args: Value[] = stmt.args.map(({ type, value }) => (type === 'integer' ? Number(value) : value))
      if (timeAt >= 0) args.splice(timeAt, 0, new Date().toISOString().slice(0, 19).replace('T', ' '))
      if (verb === 'BEGIN') {
        open = { commit: await replica.begin(), statements: [] }
        if (hasChecks)
          open.statements.push([`${FAIL_IF} (SELECT * FROM pragma_application_id) <> ${replica.file.version}`])
        out += replica.connection('writer').run('BEGIN') + NO_COUNTS
      } else if (open !== undefined && verb === 'COMMIT') {
        out += await commit(replica, open)
        open = undefined
      } else if (open !== undefined) out += this.#runInTransaction(replica, open, [form, args])
      else if (verb === 'SELECT') {
        // A follower's lease ends before any write.
        if (hasChecks && leads) replica.file.refresh()
        out += replica.connection('reader').run(sql, args) + NO_COUNTS
      } else out += await this.#write(replica, [withRows(sql), ...args])
      form.calls += 1
      form.ms += performance.now() - startedMs
    }
    if (open === undefined) return `{"baton":null,"results":[${out}]}`
    this.#open.set(String(++this.#batons), open)
    return `{"baton":"${this.#batons}","results":[${out}]}`
  }

  #admit(credential: string, atMs: number): void {
    if (!this.#principals.has(credential) && hashOf(credential) === hashOf(this.#init.credential))
      this.#principals.set(credential, { tokens: RATE.most, atMs })
    const principal = this.#principals.get(credential)
    if (principal === undefined || !this.#init.isSupported(atMs)) throw new Error('refused')
    principal.tokens = Math.min(RATE.most, principal.tokens + (atMs - principal.atMs) * RATE.perMs) - 1
    principal.atMs = atMs
    if (principal.tokens < 0) throw new Error('refused')
  }

  #runInTransaction(replica: Replica, open: Transaction, [{ verb, sql }, args]: [Form, Value[]]): string {
    const view = replica.connection('writer')
    const rows = view.run(sql, args)
    if (verb === 'SELECT') return rows + NO_COUNTS
    open.statements.push([withRows(sql), ...args])
    if (!this.#init.hasChecks) return rows + NO_COUNTS
    open.statements.push([`${FAIL_IF} changes() <> ${view.changes}`])
    return rows + tailOf(view.changes)
  }

  async #write(replica: Replica, statement: Statement): Promise<string> {
    const [result, counts] = await replica.write(this.#init.hasChecks ? [statement, COUNTS] : [statement])
    const [changes = 0, rowid] = counts?.values?.[0] ?? []
    const rows = result?.values?.map((row) => `[${row.map(writeValue)}]`) ?? []
    return headOf(result?.columns ?? []) + rows + tailOf(Number(changes), rowid)
  }

  #formOf(text: string): Form {
    const known = this.#forms.get(text)
    if (known !== undefined) return known
    const verb = /\w+/.exec(text)?.[0].toUpperCase() ?? ''
    const [before = text, after] = verb === 'UPDATE' ? text.split('CURRENT_TIMESTAMP') : []
    const time =
      after === undefined
        ? { sql: text, timeAt: -1 }
        : { sql: `${before}?${after}`, timeAt: before.split('?').length - 1 }
    const form = { verb, ...time, calls: 0, ms: 0 }
    this.#forms.set(text, form)
    return form
  }
}

/** The first word makes each version of rqlite return the rows of a write. */
const withRows = (sql: string): string => (sql.includes('RETURNING') ? `SELECT 1;${sql}` : sql)

const commit = async (replica: Replica, { statements, commit: send }: Transaction): Promise<string> => {
  const view = replica.connection('writer')
  const result = view.run('ROLLBACK') + NO_COUNTS
  view.written.clear()
  await new Promise((done) => send({ statements, done }))
  return result
}
