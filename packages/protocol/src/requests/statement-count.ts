import { DbClusterError } from '../errors.js'
import { LIMITS } from '../limits.js'

/** Shows one statement that inserts many rows: a tenth of the time of as many statements, and no limit on their number. */
const MANY_ROWS =
  'to insert many rows send one statement: INSERT INTO t (a, b) SELECT value->>0, value->>1 FROM json_each(?), ' +
  'with all rows as one JSON text like [[1,"x"],[2,"y"]]'

/** Checks how many statements a batch or transaction has. @throws DbClusterError `REQUEST_TOO_LARGE` */
export const checkStatementCount = (count: number, max: number): void => {
  if (count <= max) return
  const message = `${count} statements in one request are more than the limit of ${max} (sql.max_statements of the node)`
  throw new DbClusterError('REQUEST_TOO_LARGE', message, { hint: MANY_ROWS })
}

/** Checks how many arguments a statement has. @param where such as `args` @throws DbClusterError `SQL_TOO_LARGE` */
export const checkArgumentCount = (count: number, where: string): void => {
  if (count <= LIMITS.parameters) return
  const message = `${where} has ${count} values, more than the limit of ${LIMITS.parameters} parameters in one statement`
  throw new DbClusterError('SQL_TOO_LARGE', message, { hint: `split the statement; ${MANY_ROWS}` })
}
