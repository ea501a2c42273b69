import { addLibsqlFunctions } from '@dbcluster/reader'
import { calledFunctions, INDEX_FUNCTION } from '@dbcluster/sql'
import { type Database, openDatabase, rowsOf } from '../open-database.js'

/** The longest name of a function that SQLite takes. */
const NAME_MAX_BYTES = 255

/** Finds the functions in definitions that no SQLite of dbcluster has. */
export class LackingFunctions {
  readonly #present: ReadonlySet<string>

  constructor() {
    const empty = openDatabase(':memory:')
    addLibsqlFunctions(empty)
    this.#present = new Set(rowsOf<[string]>(empty, 'SELECT name FROM pragma_function_list').flat())
    empty.close()
  }

  /** Those that a definition calls, in lower case. */
  in(sql: string): readonly string[] {
    return calledFunctions(sql).filter((name) => !this.#present.has(name) && name !== INDEX_FUNCTION)
  }

  /**
   * Lets a connection compile a definition, so that the import gets to its list of all findings. A row that needs such a function
   * fails with the name of the object.
   */
  standIn(database: Database, sql: string, object: string): void {
    for (const name of this.in(sql).filter((one) => Buffer.byteLength(one) <= NAME_MAX_BYTES)) {
      database.function(name, { deterministic: true, varargs: true, useBigIntArguments: true }, () => {
        throw new Error(`no such function: ${name}, which "${object}" calls`)
      })
    }
  }
}

/** Gives a connection that loads a file the functions of libSQL. Its indexes of vectors stay empty, until they get their stored form. */
export const addLoadingFunctions = (database: Database): void => {
  addLibsqlFunctions(database)
  database.function(INDEX_FUNCTION, { deterministic: true, varargs: true, useBigIntArguments: true }, () => null)
}
