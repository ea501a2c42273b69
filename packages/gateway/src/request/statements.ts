import {
  checkArgumentCount,
  checkStatementCount,
  DbClusterError,
  fromJsonArgument,
  LIMITS,
  type Operation,
  type SqlArgument,
} from '@dbcluster/protocol'

/** A statement as the gateway sends it to the nodes. */
export type WireStatement = Extract<Operation, { readonly op: 'execute' }>['statement']

/** A statement as the client sends it. */
export interface StatementInput {
  readonly sql: string
  readonly args?: unknown
  readonly assert?: boolean
  readonly types?: boolean
}

/**
 * Converts a statement's arguments to SQL values.
 * @param path of the statement in the request, or `''` if its fields are at the top level
 * @throws DbClusterError `INVALID_VALUE`, `INVALID_REQUEST` or `SQL_TOO_LARGE`
 */
export const toStatement = ({ sql, args, assert, types }: StatementInput, path: string): WireStatement => ({
  sql: checkSql(sql, path === '' ? 'sql' : `${path}.sql`),
  ...(args === undefined ? {} : { args: toArgs(args, path === '' ? 'args' : `${path}.args`) }),
  ...(assert === undefined ? {} : { assert }),
  ...(types === true && { types }),
})

/**
 * Converts the statements of a batch or transaction. A string is a statement without arguments.
 * @throws DbClusterError `REQUEST_TOO_LARGE` when there are more statements than a node accepts
 */
export const toStatements = (queries: readonly (string | StatementInput)[]): WireStatement[] => {
  checkStatementCount(queries.length, LIMITS.statementsPerRequest)
  return queries.map((query, index) =>
    toStatement(typeof query === 'string' ? { sql: query } : query, `queries[${index}]`),
  )
}

/** @throws DbClusterError `INVALID_REQUEST` when the SQL is empty, `SQL_TOO_LARGE` when it exceeds the limit */
export const checkSql = (sql: string, path: string): string => {
  if (sql.trim() === '') throw new DbClusterError('INVALID_REQUEST', `${path} must not be empty`, { hint: 'send SQL' })
  if (Buffer.byteLength(sql) > LIMITS.sqlBytes) {
    throw new DbClusterError('SQL_TOO_LARGE', `${path} is larger than ${LIMITS.sqlBytes} bytes`, {
      hint: 'bind large values as args, or split the statement',
    })
  }
  return sql
}

const toArgs = (args: unknown, path: string): NonNullable<WireStatement['args']> => {
  checkArgumentCount(Array.isArray(args) ? args.length : Object.keys(args as object).length, path)
  if (Array.isArray(args)) return args.map((value, index) => fromJsonArgument(value, `${path}[${index}]`))
  const named = Object.entries(args as object).map(([name, value]): [string, SqlArgument] => {
    if (/^[:@$]/.test(name)) {
      throw new DbClusterError('INVALID_VALUE', `${path} has an argument named ${JSON.stringify(name.slice(0, 60))}`, {
        hint: `leave out the first character: ${JSON.stringify(name.slice(1, 60))}`,
      })
    }
    return [name, fromJsonArgument(value, `${path}.${name.slice(0, 60)}`)]
  })
  return Object.fromEntries(named)
}
