import { expect, jest, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { WrittenFile } from './support/written-file.js'

/** Runs once, directly after a connection has read its schema. */
let afterSchema: (() => void) | undefined

// The methods of the binding are read-only, so only a subclass can put a write between two reads.
jest.unstable_mockModule('@photostructure/sqlite', () => ({
  DatabaseSync: class extends DatabaseSync {
    override prepare(sql: string) {
      const statement = super.prepare(sql)
      if (afterSchema === undefined || !sql.includes('sqlite_schema')) return statement
      const rows = statement.all()
      afterSchema()
      afterSchema = undefined
      return { all: () => rows } as typeof statement
    }
  },
}))
const { Connection } = await import('../src/connection.js')

test('a connection notices a change of the schema that comes while it reads the schema again', () => {
  const written = new WrittenFile()
  const connection = new Connection(written.file, 100_000)
  try {
    written.write('CREATE TABLE t (a)')
    afterSchema = () => written.write('ALTER TABLE t RENAME a TO b')
    const { columns } = connection.read({ sql: 'SELECT * FROM t', params: [] }, { rowsMax: 10, bytesMax: 1_000 })
    expect(columns).toEqual(['b'])
  } finally {
    connection.close()
    written.remove()
  }
})
