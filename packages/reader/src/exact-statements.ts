import { isWhole, type JsonRows } from '@dbcluster/protocol'
import { Catalog, withRealTexts } from '@dbcluster/sql'
import type { DatabaseSyncInstance, StatementSyncInstance } from '@photostructure/sqlite'
import { ExactJson } from './exact-json.js'
import { addFastDistances, mayCallFastDistance } from './functions/fast-distances.js'
import { addLibsqlFunctions } from './functions/libsql-functions.js'
import { addRealTexts } from './functions/real-texts.js'
import { FUNCTIONS, fieldsOf, mayBeRoundedInteger, queryAsJson } from './query-as-json.js'
import { ReadFailure } from './read-failure.js'
import type { ReadStatement, ResultLimits } from './types.js'
import { hasBareNames, variantOf } from './values.js'

/** A statement that is ready to run. */
export interface ExactStatement {
  /** The statement as it was given. The binding gives its values, row by row. */
  readonly plain: StatementSyncInstance
  /** The same, such that SQLite writes its rows as JSON. */
  readonly asJson: StatementSyncInstance | undefined
  readonly withObjects: boolean
  readonly columns: readonly string[]
  /** Declared types of the columns, if they are wanted. */
  readonly types: readonly (string | null)[] | undefined
}

/** The number of rows, and their arrays and objects as JSON, without the outer brackets. */
type Collected = readonly [count: number, arrays: string | null, objects?: string | null]

/** Runs the statements of one connection such that their rows come as SQLite holds them. A result ends soon after it exceeds a limit. */
export class ExactStatements {
  readonly #database: DatabaseSyncInstance
  /** The writer for the statement that is running. */
  #json: ExactJson | undefined
  #mayHaveRounded = false
  /** Few databases need them, and adding them takes milliseconds. */
  #hasFastDistances = false
  #catalog: Catalog | undefined

  /** @param database opened with `allowExtension` */
  constructor(database: DatabaseSyncInstance) {
    this.#database = database
    addLibsqlFunctions(database)
    addRealTexts(database)
    const options = { directOnly: true }
    database.function(FUNCTIONS.write, options, (value: unknown) => {
      this.#mayHaveRounded ||= mayBeRoundedInteger(value)
      return this.#json?.write(value)
    })
    database.function(FUNCTIONS.chargeText, options, (bytes: unknown) => {
      this.#json?.chargeText(sizeOf(bytes))
      return ''
    })
    database.function(FUNCTIONS.chargeRow, options, (chars: unknown) => {
      this.#json?.chargeRow(sizeOf(chars))
      return ''
    })
  }

  /** Call it after each change of the schema. */
  forgetSchema(): void {
    this.#catalog = undefined
  }

  /** @throws what SQLite says */
  prepare(statement: ReadStatement, rowsMax: number): ExactStatement {
    const { writtenSql = statement.sql, withObjects = false, withTypes, realArguments } = statement
    const given = this.#compile(statement.sql)
    this.#catalog ??= new Catalog((query, ...values) => String(this.#database.prepare(query).get(...values)[0]))
    const sql = realArguments ? withRealTexts(statement.sql, realArguments, this.#catalog) : statement.sql
    const plain = sql === statement.sql ? given : this.#compile(sql)
    plain.setAllowBareNamedParameters(hasBareNames(statement))
    const { columns, types } = columnsOf(writtenSql === statement.sql ? given : this.#database.prepare(writtenSql))
    plain.setReadBigInts(true)
    // Only the plain statement shows which whole numbers are reals.
    if (withTypes === true) return { plain, asJson: undefined, withObjects, columns, types }
    const wrapped = queryAsJson(sql, { columns, rowsMax, withObjects })
    const asJson = wrapped === undefined ? undefined : this.#database.prepare(wrapped)
    asJson?.setAllowBareNamedParameters(hasBareNames(statement))
    return { plain, asJson, withObjects, columns, types: undefined }
  }

  /** The columns of a statement, which does not run. @throws what SQLite says */
  describe(sql: string): JsonRows {
    return { count: 0, rows: '[]', ...columnsOf(this.#compile(sql)) }
  }

  /** @throws ReadFailure `rows`, `bytes`, and what SQLite says */
  run(prepared: ExactStatement, bound: readonly unknown[], { rowsMax, bytesMax }: ResultLimits): JsonRows {
    const { asJson, withObjects, columns, types } = prepared
    const resultOf = ([count, arrays, objects]: Collected, json: ExactJson): JsonRows => {
      if (count > rowsMax) throw new ReadFailure('rows', `more than ${rowsMax} rows`)
      const rows = json.finish(`[${arrays ?? ''}]`)
      if (!withObjects) return { columns, count, rows }
      return { columns, count, rows, objects: json.withBlobs(`[${objects ?? ''}]`) }
    }
    if (asJson !== undefined) {
      const json = new ExactJson(bytesMax, withObjects ? 2 : 1)
      const collected = this.#runAsJson(asJson, bound, json)
      if (collected !== undefined) return resultOf(collected, json)
    }
    const json = new ExactJson(bytesMax)
    const reals: number[] = []
    const rows = prepared.plain.iterate(...bound) as IterableIterator<readonly unknown[]>
    try {
      const result = resultOf(collect(prepared, rows, { json, rowsMax, reals }), json)
      return types === undefined ? result : { types, reals, ...result }
    } finally {
      // The binding does not reset a statement whose step has failed. The next run would get that error.
      rows.return?.()
    }
  }

  #compile(sql: string): StatementSyncInstance {
    if (!this.#hasFastDistances && mayCallFastDistance(sql)) {
      addFastDistances(this.#database)
      this.#hasFastDistances = true
    }
    return this.#database.prepare(sql)
  }

  /** @returns undefined if the rows may differ from those of the plain statement */
  #runAsJson(statement: StatementSyncInstance, bound: readonly unknown[], json: ExactJson): Collected | undefined {
    this.#json = json
    this.#mayHaveRounded = false
    try {
      const collected = statement.get(...bound) as unknown as Collected
      return this.#mayHaveRounded ? undefined : collected
    } finally {
      this.#json = undefined
    }
  }
}

const columnsOf = (statement: StatementSyncInstance): Required<Pick<JsonRows, 'columns' | 'types'>> => {
  const described = statement.columns()
  return { columns: described.map(({ name }) => String(name)), types: described.map(({ type }) => type ?? null) }
}

/**
 * What makes two statements differ once they are prepared. The binding's `iterate` keeps the values of the run before. So two runs share
 * a statement only if they bind the same parameters.
 */
export const keyOf = (statement: ReadStatement): string => {
  const { sql, writtenSql = sql, withObjects, withTypes, params, named } = statement
  const bound = named === undefined ? params.length : JSON.stringify([params.length, ...Object.keys(named)])
  return `${bound} ${withObjects} ${withTypes} ${writtenSql === sql ? '' : writtenSql}\0${variantOf(statement)}`
}

/** A tenant can call these functions too, and must not get a larger limit that way. */
const sizeOf = (value: unknown): number => (typeof value === 'number' && value > 0 ? value : 0)

/** The names in objects do not count for the limit of a result, but they must not grow without end. */
const NAMES_MAX_CHARS = 48 * 1024 * 1024

/** Reads rows one at a time, up to the first one beyond the limit. It adds the positions of whole reals to `reals`. */
const collect = (
  { columns, withObjects }: ExactStatement,
  rows: Iterable<readonly unknown[]>,
  { json, rowsMax, reals }: { readonly json: ExactJson; readonly rowsMax: number; readonly reals: number[] },
): Collected => {
  const fields = withObjects ? fieldsOf(columns).map(([name, at]) => [`${JSON.stringify(name)}:`, at] as const) : []
  const nameChars = fields.reduce((sum, [name]) => sum + name.length, 0)
  const arrays: string[] = []
  const objects: string[] = []
  for (const row of rows) {
    if (arrays.length === rowsMax) return [rowsMax + 1, null]
    const values = row.map((value, at) => {
      // The binding gives integers as bigints.
      if (isWhole(value)) reals.push(arrays.length * row.length + at)
      const written = json.write(value)
      json.chargeRow(written.length + 1)
      return written
    })
    arrays.push(`[${values.join(',')}]`)
    if (nameChars * arrays.length > NAMES_MAX_CHARS) throw new ReadFailure('bytes', 'the column names are too long')
    if (withObjects) objects.push(`{${fields.map(([name, at]) => name + values[at]).join(',')}}`)
  }
  return [arrays.length, arrays.join(','), objects.join(',')]
}
