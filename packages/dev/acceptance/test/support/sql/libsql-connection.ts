import { type Address, type Connection, type Exchange, postJson } from './connection.js'
import { bindStatement, isFailure, type Outcome, type Statement, type Value } from './statement.js'

interface WireValue {
  readonly type: string
  readonly value?: string | number | null
  readonly base64?: string
}

interface WireError {
  readonly message: string
  readonly code: string
  readonly extended_code?: string
}

interface WireResult {
  readonly cols: readonly { readonly name: string; readonly decltype: string | null }[]
  readonly rows: readonly (readonly WireValue[])[]
  readonly affected_row_count: number
  readonly last_insert_rowid: string | null
  readonly step_results: readonly (WireResult | null)[]
  readonly step_errors: readonly (WireError | null)[]
}

interface Answer extends WireError {
  readonly baton?: string | null
  readonly results?: readonly { readonly response?: { readonly result: WireResult }; readonly error?: WireError }[]
}

/** One stream of the libSQL protocol over HTTP. No client stands in between, since each converts some values. */
export const libsqlConnection = ({ url, key, database }: Address): Connection => {
  let baton: string | null = null
  const send = async (request: object): Promise<WireResult | WireError> => {
    const headers = { authorization: `Bearer ${key}` }
    const answer = await postJson<Answer>(`${url}/db/${database}/v3/pipeline`, headers, { baton, requests: [request] })
    baton = answer.baton ?? null
    const [first] = answer.results ?? []
    return first?.response?.result ?? first?.error ?? answer
  }

  const alone: Connection['alone'] = async (statement) => [
    { statement, outcome: toOutcome(await send({ type: 'execute', stmt: toWire(statement) })) },
  ]

  const steps = async (
    statements: readonly Statement[],
    conditionOf: (step: number) => object | undefined = () => undefined,
  ): Promise<readonly Exchange[]> => {
    const list = statements.map((statement, step) => ({ stmt: toWire(statement), condition: conditionOf(step) }))
    const result = await send({ type: 'batch', batch: { steps: list } })
    return statements.flatMap((statement, step) => {
      const own = 'code' in result ? result : (result.step_results[step] ?? result.step_errors[step])
      return own ? [{ statement, outcome: toOutcome(own) }] : []
    })
  }

  /** As `batch()` of `@libsql/client` sends it. */
  const transaction: Connection['transaction'] = (statements) =>
    steps([{ sql: 'BEGIN IMMEDIATE' }, ...statements, { sql: 'COMMIT' }, { sql: 'ROLLBACK' }], (step) => {
      const afterSuccess = { type: 'ok', step: step - 1 }
      if (step === 0) return undefined
      return step === statements.length + 2 ? { type: 'not', cond: afterSuccess } : afterSuccess
    })

  const open: Connection['open'] = async ([first = [], ...others], end) => {
    const exchanges = [...(await steps([{ sql: 'BEGIN' }, ...first]))]
    for (const part of others)
      exchanges.push(...(await (part.length === 1 ? alone(part[0] as Statement) : steps(part))))
    exchanges.push(...(await alone({ sql: end })))
    return isFailure(exchanges.at(-1)?.outcome) ? [...exchanges, ...(await alone({ sql: 'ROLLBACK' }))] : exchanges
  }

  return {
    keepsState: true,
    carried: (value) => value,
    alone,
    batch: (statements) => steps(statements),
    transaction,
    open,
  }
}

const toWire = (statement: Statement): object => {
  const { sql, args, names } = bindStatement(statement)
  const values = args.map(toWireValue)
  if (names === undefined) return { sql, args: values }
  return { sql, named_args: names.map((name, at) => ({ name, value: values[at] })) }
}

const toWireValue = (value: Value): WireValue => {
  if (value === null) return { type: 'null' }
  if (typeof value === 'bigint') return { type: 'integer', value: String(value) }
  if (typeof value === 'object') return { type: 'blob', base64: Buffer.from(value).toString('base64') }
  return { type: typeof value === 'string' ? 'text' : 'float', value }
}

const fromWireValue = ({ type, value = null, base64 = '' }: WireValue): Value => {
  if (type === 'blob') return Buffer.from(base64, 'base64')
  return type === 'integer' ? BigInt(value ?? '') : value
}

const toOutcome = (result: WireResult | WireError): Outcome => {
  if ('code' in result) return { code: result.extended_code ?? result.code, message: result.message }
  return {
    columns: result.cols.map(({ name }) => name),
    types: result.cols.map(({ decltype }) => decltype),
    rows: result.rows.map((row) => row.map(fromWireValue)),
    changes: result.affected_row_count,
    rowid: BigInt(result.last_insert_rowid ?? 0),
  }
}
