import { type Engine, isOlder } from '@dbcluster/sql'
import { messageOf } from '../failure-of.js'
import type { Database } from '../open-database.js'
import { rebuildIndex } from '../schema/computed-indexes.js'
import type { Finding } from '../schema/stored-schema.js'

/** `SQLITE_LIMIT_PARSER_DEPTH`, and the size of the parser's stack before SQLite 3.46. */
const PARSER_DEPTH = 12
const OLD_PARSER_DEPTH = 100

/** Reads the stored schema again with the limits of rqlited's SQLite. It could not open the database otherwise. */
export const unreadableDefinitions = (database: Database, { version }: Engine): readonly Finding[] => {
  if (!isOlder(version, '3.46.0')) return []
  const limited = database as Database & { setLimit(limit: number, value: number): number }
  limited.setLimit(PARSER_DEPTH, OLD_PARSER_DEPTH)
  try {
    database.exec('PRAGMA writable_schema = RESET; SELECT count(*) FROM sqlite_schema')
    return []
  } catch (error) {
    const [, name = ''] = /\((.*)\) - /s.exec(messageOf(error)) ?? []
    if (!/Recursion limit|stack overflow/.test(messageOf(error))) throw error
    const hint = 'nest fewer calls and subqueries, or have the operator upgrade to an rqlite with SQLite 3.46 or newer'
    return [
      { where: `"${name}"`, message: "rqlited's SQLite does not support expressions that are nested so deep", hint },
    ]
  }
}

/** Computes indexes again. @returns those that are unique, and then have equal entries */
export const rebuildIndexes = (database: Database, names: Iterable<string>): readonly Finding[] =>
  [...new Set(names)].flatMap((name) => {
    try {
      rebuildIndex(database, name)
      return []
    } catch (error) {
      if (!messageOf(error).startsWith('UNIQUE')) throw error
      const message = "two rows have the same entry when a REAL has 15 digits as a text, as in rqlited's SQLite"
      return [{ where: `index "${name}"`, message, hint: 'index the number itself' }]
    }
  })
