import { type Address, type Connection, control, type Exchange, postJson } from './connection.js'
import { bindStatement, type Failure, type Outcome, type Statement, type Value } from './statement.js'

type Json = null | number | string | { readonly $int?: string; readonly $blob?: string; readonly $real?: string }

interface Answer {
  readonly columns?: readonly string[]
  readonly rows?: readonly (readonly Json[])[]
  readonly rows_affected?: number
  readonly last_insert_id?: Json
  readonly results?: readonly Answer[]
  readonly transaction?: string
  readonly error?: Failure & { readonly statement_index?: number }
  readonly failure?: Failure
}

const READ = /^(?:SELECT|VALUES|PRAGMA(?!.*=)|WITH(?!.* INTO ))/s

/** The HTTP API of a node, without the SDK. */
export const httpConnection = ({ url, key, database }: Address): Connection => {
  const headers = { 'x-api-key': key, accept: 'application/vnd.dbcluster+json' }
  const post = (endpoint: string, fields: object): Promise<Answer> =>
    postJson(`${url}/v1/database/${endpoint}`, headers, { database, ...fields })

  const alone: Connection['alone'] = async (statement) => {
    const answer = await post(READ.test(statement.sql) ? 'query' : 'exec', toQuery(statement))
    return [{ statement, outcome: toOutcome(answer) }]
  }

  const batch: Connection['batch'] = async (statements) => {
    if (statements.length === 0) return []
    const { results = [], error } = await post('batch', { queries: statements.map(toQuery) })
    if (error === undefined) return exchangesOf(statements, results)
    // A node runs nothing of a request in which it refuses one statement.
    const at = error.statement_index ?? 0
    const before = await batch(statements.slice(0, at))
    return [...before, ...exchangesOf(statements.slice(at), [{ error }]), ...(await batch(statements.slice(at + 1)))]
  }

  const transaction: Connection['transaction'] = async (statements) => {
    const { results = [], error } = await post('transaction', { queries: statements.map(toQuery) })
    if (error === undefined) return [control('BEGIN'), ...exchangesOf(statements, results), control('COMMIT', DONE)]
    const at = error.statement_index ?? statements.length
    const unseen = statements.slice(0, at).map((statement) => ({ statement }))
    const failed = { statement: statements[at] ?? { sql: 'COMMIT' }, outcome: error }
    return [control('BEGIN'), ...unseen, failed, control('ROLLBACK')]
  }

  const open: Connection['open'] = async (parts, end) => {
    const exchanges = [control('BEGIN')]
    const waiting = [...parts]
    let name: string | undefined
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      if (part.length === 0) continue
      const answer = await post('interact', { transaction: name, queries: part.map(toQuery) })
      const { results = [], failure, error } = answer
      const at = error === undefined ? results.length : (error.statement_index ?? 0)
      name = answer.transaction ?? name
      if (error !== undefined && at > 0) waiting.unshift(part.slice(0, at), part.slice(at))
      else {
        const failed = error ?? failure
        exchanges.push(...exchangesOf(part, failed === undefined ? results : [...results, { error: failed }]))
        waiting.unshift(part.slice(at + 1))
      }
    }
    if (name === undefined) return [...exchanges, control('ROLLBACK')]
    const ended = await post('interact', { transaction: name, queries: [], end: end.toLowerCase() })
    const failure = ended.error ?? ended.failure
    if (failure === undefined) return [...exchanges, control(end, DONE)]
    await post('interact', { transaction: ended.transaction ?? name, queries: [], end: 'rollback' })
    return [...exchanges, control(end, failure), control('ROLLBACK')]
  }

  return { keepsState: false, carried, alone, batch, transaction, open }
}

const DONE: Outcome = { columns: [], types: undefined, rows: [], changes: 0, rowid: 0n }

/** JSON has one kind of number. The API takes one without a fraction for an INTEGER. */
const carried = (value: Value): Value => (Number.isSafeInteger(value) ? BigInt(value as number) : value)

const toQuery = (statement: Statement): object => {
  const { sql, args, names } = bindStatement(statement)
  const values = args.map(toJson)
  return { sql, args: names === undefined ? values : Object.fromEntries(names.map((name, at) => [name, values[at]])) }
}

const toJson = (value: Value): Json => {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : { $int: String(value) }
  return typeof value === 'object' && value !== null ? { $blob: Buffer.from(value).toString('base64') } : value
}

const fromJson = (value: Json): Value => {
  if (typeof value !== 'object' || value === null) return carried(value)
  if (value.$blob !== undefined) return Buffer.from(value.$blob, 'base64')
  return value.$int === undefined ? Number(value.$real) : BigInt(value.$int)
}

const toOutcome = ({ error, columns = [], rows = [], rows_affected = 0, last_insert_id = 0 }: Answer): Outcome =>
  error ?? {
    columns,
    types: undefined,
    rows: rows.map((row) => row.map(fromJson)),
    changes: rows_affected,
    rowid: fromJson(last_insert_id) as bigint,
  }

const exchangesOf = (statements: readonly Statement[], answers: readonly Answer[]): readonly Exchange[] =>
  answers.map((answer, at) => ({ statement: statements[at] as Statement, outcome: toOutcome(answer) }))
