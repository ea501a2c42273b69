import { DatabaseSync } from '@photostructure/sqlite'
import { dump } from './dump.js'

/** Everything that a SQLite file holds, as text; the same for all copies of one database. */
export const dumpOfFile = async (path: string): Promise<string> => {
  const database = new DatabaseSync(path, { readOnly: true, returnArrays: true })
  try {
    return await dump(async (sql) => database.prepare(sql).all() as unknown as readonly (readonly unknown[])[])
  } finally {
    database.close()
  }
}
