import { randomBytes } from 'node:crypto'
import type { Database, StatementInput } from '@dbcluster/client'
import type { CsvRow, CsvTable } from '@dbcluster/copies/files'
import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import type { ImportTarget } from './import-target.js'
import { rowStatements } from './row-statements.js'

/** Characters of the values of one request. As JSON they may take several times as many bytes. */
const REQUEST_CHARS = 1_000_000
/** Rows that one statement adds. */
const STATEMENT_ROWS = 5_000
/** The last transaction must end within 60 s, and has at most 10,000 statements. */
const ROWS_MAX = 10_000_000

/** Where rows go. */
export interface AddInit {
  readonly database: Pick<Database, 'transaction' | 'query'>
  readonly table: string
  /** The table, if it exists; else the statement that creates it. */
  readonly target: ImportTarget | undefined
  readonly create: string | undefined
  readonly signal: AbortSignal
  readonly onProgress: (rows: number) => void
}

/** A statement that adds rows, from a line of the file on. */
interface Step {
  readonly statement: StatementInput
  readonly line: number
  /** The same as one statement for each row. */
  split(): Promise<readonly Step[]>
}

/**
 * Adds all rows in one transaction. If they do not fit into one request, they go to a staging table first.
 * @returns their number
 * @throws DbClusterError with the line of the row that the table refuses
 */
export const addRows = async (csv: CsvTable, init: AddInit): Promise<number> => {
  if (csv.rowCount > ROWS_MAX) {
    throw new DbClusterError('REQUEST_TOO_LARGE', `the file has ${csv.rowCount} rows, and .import takes ${ROWS_MAX}`, {
      hint: 'split the file, or make a new database of it with `dbcluster db import`',
    })
  }
  const [first = [], second] = requestsOf(csv)
  if (second !== undefined) return await addStaged(csv, init)
  const shape = { head: headOf(csv, init), wrap: (values: readonly string[]) => filled(values, csv, init) }
  const stepsOf = (some: readonly CsvRow[]): readonly Step[] =>
    rowStatements(some, shape).map(({ statement, rows }) => ({
      statement,
      line: rows[0]?.line ?? 0,
      split: async () => rows.flatMap((row) => stepsOf([row])),
    }))
  await commit(first.flatMap(stepsOf), init)
  return first.flat().length
}

const addStaged = async (csv: CsvTable, init: AddInit): Promise<number> => {
  const { database, signal, onProgress } = init
  const staging = `import_${randomBytes(8).toString('hex')}`
  const columns = csv.columns.map((_, at) => `c${at}`)
  const move = (line: number, last: number): Step => ({
    statement: [
      `${headOf(csv, init)} SELECT ${filled(columns, csv, init).join()} FROM ${staging} WHERE rowid BETWEEN ? AND ? ORDER BY rowid`,
      [line, last],
    ],
    line,
    split: async () => {
      const { values } = await database.query(`SELECT rowid FROM ${staging} WHERE rowid BETWEEN ? AND ?`, [line, last])
      return values.map(([one]) => move(Number(one), Number(one)))
    },
  })
  const starts: number[] = []
  let count = 0
  try {
    await database.transaction([`CREATE TABLE ${staging}(${columns.join()})`], { signal })
    for (const request of requestsOf(csv)) {
      // The rowid of a staged row is its line.
      const head = `INSERT INTO ${staging}(rowid,${columns.join()})`
      const numbered = request.map((rows) =>
        rows.map(({ line, values }) => ({ line, values: [BigInt(line), ...values] })),
      )
      await database.transaction(
        numbered
          .flatMap((rows) => rowStatements(rows, { head, wrap: (values) => values }))
          .map(({ statement }) => statement),
        { signal },
      )
      for (const { line } of request.flat()) if (count++ % STATEMENT_ROWS === 0) starts.push(line)
      onProgress(count)
    }
    await commit(
      starts.map((line, at) => move(line, (starts[at + 1] ?? Number.MAX_SAFE_INTEGER) - 1)),
      init,
    )
    return count
  } finally {
    // Its failure must not hide whether the rows were added.
    await database.transaction([`DROP TABLE IF EXISTS ${staging}`]).catch(() => undefined)
  }
}

/** SQLite does not say which of many rows it refuses. A second run, which is rolled back, has a statement for each of them. */
const commit = async (steps: readonly Step[], { database, create, target, signal }: AddInit): Promise<void> => {
  const before = create === undefined ? [] : [create]
  const attempt = (some: readonly Step[], ...after: readonly StatementInput[]) =>
    database.transaction([...before, ...some.map(({ statement }) => statement), ...after], { signal }).then(
      () => undefined,
      (thrown: unknown) => {
        const error = toDbClusterError(thrown)
        return { error, at: (error.statementIndex ?? -1) - before.length }
      },
    )
  const failure = before.length + steps.length === 0 ? undefined : await attempt(steps)
  if (failure === undefined) return
  const { error, at } = failure
  const step = steps[at]
  if (step === undefined || error.status >= 500) throw error
  const single = [...steps.slice(0, at), ...(await step.split())]
  const again = await attempt(single, { sql: 'SELECT 0', assert: true })
  const line = again?.error.message === error.message ? single[again.at]?.line : undefined
  const key = error.message === 'datatype mismatch' ? target?.columns.find(({ isKey }) => isKey) : undefined
  const cause = key === undefined ? error.message : `${error.message}: the column "${key.name}" takes only integers`
  throw new DbClusterError(
    error.code,
    `${line === undefined ? `at or below line ${step.line}` : `line ${line}`}: ${cause}`,
    {
      hint: `nothing was imported: ${error.code.startsWith('SQLITE_') ? 'correct or delete this row, and import the file again' : (error.hint ?? 'import the file again')}`,
      details: { line: line ?? step.line },
      cause: error,
    },
  )
}

/** The rows of each statement of each request. */
function* requestsOf(csv: CsvTable): Generator<readonly (readonly CsvRow[])[], void, undefined> {
  let request: CsvRow[][] = []
  let chars = 0
  for (const row of csv.rows()) {
    const last = request.at(-1)
    if (last === undefined || last.length === STATEMENT_ROWS) request.push([row])
    else last.push(row)
    for (const value of row.values)
      chars += 8 + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 8)
    if (chars < REQUEST_CHARS) continue
    yield request
    request = []
    chars = 0
  }
  if (request.length > 0) yield request
}

const headOf = ({ columns }: CsvTable, { table }: AddInit): string =>
  `INSERT INTO ${quoteIdentifier(table)}(${columns.map(({ name }) => quoteIdentifier(name)).join()})`

/** An empty field gets the default of its column if that is a key, or takes no NULL. */
const filled = (values: readonly string[], { columns }: CsvTable, { target }: AddInit): readonly string[] =>
  values.map((value, at) => {
    const column = columns[at]?.hasEmpty ? target?.columns.find(({ name }) => name === columns[at]?.name) : undefined
    if (column?.fallback === undefined || !(column.isKey || column.isNotNull)) return value
    return `coalesce(${column.isKey ? `nullif(${value},'')` : value},(${column.fallback}))`
  })
