import { mapInSlices } from '@dbcluster/base'
import { isDbClusterError, type RowsResult } from '@dbcluster/protocol'
import { factsOf, type KnownSchema, knownSchemaOf } from '@dbcluster/sql'
import { forOwnReads, type ReadSource, readOne } from './read.js'

type Rows = RowsResult['rows']

/** The query for all objects of the schema. Pass its rows to {@link schemaOfRows}. */
export const DEFINITIONS = 'SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY rowid'

/**
 * Reads the rows of {@link DEFINITIONS}. An imported or older schema may be too large for one read. It is read in pages, so that it can shrink.
 * @returns undefined if the source cannot give the rows
 * @throws DbClusterError as the source does, or if SQLite reports an error
 */
export const readDefinitions = async (source: ReadSource): Promise<Rows | undefined> => {
  const rowsOf = async (sql: string): Promise<Rows | undefined | 'tooLarge'> => {
    try {
      return (await readOne(forOwnReads(source), { sql, params: [] }))?.rows
    } catch (error) {
      if (isDbClusterError(error) && error.code === 'RESULT_TOO_LARGE' && !sql.includes('LIMIT 1 ')) return 'tooLarge'
      throw error
    }
  }
  const all = await rowsOf(DEFINITIONS)
  if (all !== 'tooLarge') return all
  const rows: Rows[number][] = []
  for (let count = 1; ; ) {
    const page = await rowsOf(`${DEFINITIONS} LIMIT ${count} OFFSET ${rows.length}`)
    if (page === undefined || page.length === 0) return page && rows
    if (page !== 'tooLarge') for (const row of page) rows.push(row)
    count = page === 'tooLarge' ? Math.ceil(count / 8) : 2 * count
  }
}

/** Parses the definitions of a schema, in slices. @param earlier a schema whose unchanged definitions need no parsing */
export const schemaOfRows = async (rows: Rows, earlier?: KnownSchema): Promise<KnownSchema> => {
  const known = new Map(earlier?.definitions?.map((row) => [`${row.type} ${row.name}`, row]))
  const definitions = await mapInSlices(rows, (values) => {
    const [type = '', name = '', table = '', sql = ''] = values.map(String)
    const same = known.get(`${type} ${name}`)
    const row = same?.sql === sql && same.table === table ? same : { type, name, table, sql }
    factsOf(row)
    return row
  })
  return knownSchemaOf(definitions)
}
