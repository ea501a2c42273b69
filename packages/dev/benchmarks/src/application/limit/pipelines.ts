import { createHash } from 'node:crypto'
import type { Replica, Transaction } from './replica.js'
import { headOf, NO_COUNTS, type Value } from './sqlite.js'

const RATE = { perMs: 1e3, most: 1e9 } as const
const NO_ROWS = headOf([]) + NO_COUNTS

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

export interface PipelinesInit {
  readonly node: number
  readonly credential: string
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
    const leads = replica.leader === this.#init.node
    if (!leads && (baton || requests.some(({ stmt }) => stmt && this.#formOf(stmt.sql).verb !== 'SELECT')))
      return undefined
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
        open = await replica.begin()
        out += NO_ROWS
      } else if (open !== undefined && verb === 'COMMIT') {
        await open.commit()
        open = undefined
        out += NO_ROWS
      } else if (open !== undefined) out += open.run(sql, args, verb === 'SELECT')
      else out += verb === 'SELECT' ? replica.read(sql, args) : await replica.write(sql, args)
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
