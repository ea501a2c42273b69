import { quoteIdentifier } from '@dbcluster/sql'
import { OK, type Pointer } from '../../wasm/c-api.js'
import type { SqliteInstance } from '../../wasm/instance.js'

/** The modules that rqlited has and this build lacks, with the columns that they add to those of a table's arguments. */
const MODULES: Readonly<Record<string, (table: string, given: readonly string[]) => readonly string[]>> = {
  fts3: (table, given) => fullTextColumns(table, given),
  fts4: (table, given) => fullTextColumns(table, given),
  fts4aux: () => ['term', 'col', 'documents', 'occurrences', 'languageid HIDDEN'],
  fts3tokenize: () => ['input', 'token', 'start', 'end', 'position'],
  geopoly: (_, given) => ['_shape', ...given.map(firstWord)],
}

/** The names for which {@link createStandIn} gives a module. */
export const STAND_IN_MODULES: readonly string[] = Object.keys(MODULES)

/** Functions that only those modules compute. Without rows they never run, but statements with them must compile. */
export const STAND_IN_FUNCTIONS: readonly string[] = ['matchinfo', 'offsets', 'optimize']

/** Enough for `sqlite3_vtab` and `sqlite3_vtab_cursor`. */
const STRUCT_BYTES = 16

/**
 * A module whose tables are empty, and drop what is written to them (https://sqlite.org/vtab.html). With it, a view still shows
 * whether the rest of a statement ends.
 * @param onUse is called whenever a statement uses such a table
 */
export const createStandIn = (sqlite: SqliteInstance, onUse: () => void): Pointer => {
  const use = (): number => {
    onUse()
    return OK
  }
  const allocate = (out: Pointer): number => {
    const struct = sqlite.allocate(STRUCT_BYTES)
    sqlite.heap.fill(0, struct, struct + STRUCT_BYTES).writeUInt32LE(struct, out)
    return use()
  }
  const free = (struct: Pointer): number => {
    sqlite.c.sqlite3_free(struct)
    return OK
  }
  const connect = (...[database, , count, texts, out]: readonly [Pointer, Pointer, number, Pointer, Pointer]) => {
    const textAt = (_: unknown, at: number): string => sqlite.textAt(sqlite.pointerAt(texts + 4 * at))
    const [name = '', , table = '', ...given] = Array.from({ length: count }, textAt)
    const definition = `CREATE TABLE x(${MODULES[name.toLowerCase()]?.(table, given)})`
    onUse()
    return sqlite.withCopy(definition, (sql) => sqlite.c.sqlite3_declare_vtab(database, sql)) || allocate(out)
  }
  const [useWithTwo, freeWithOne] = [sqlite.addressOf('ii', use), sqlite.addressOf('i', free)]
  return sqlite.structOf({
    iVersion: 1,
    // With the same address for both, each name of a module would be a table too.
    xCreate: sqlite.addressOf('iiiiii', connect),
    xConnect: sqlite.addressOf('iiiiii', connect),
    xBestIndex: useWithTwo,
    xDisconnect: freeWithOne,
    xDestroy: sqlite.addressOf('i', (table: Pointer) => use() || free(table)),
    xOpen: sqlite.addressOf('ii', (_: Pointer, out: Pointer) => allocate(out)),
    xClose: freeWithOne,
    xFilter: sqlite.addressOf('iiiii', use),
    xNext: 0,
    xEof: sqlite.addressOf('i', () => 1),
    xColumn: 0,
    xRowid: 0,
    xUpdate: sqlite.addressOf('iiii', use),
    xBegin: 0,
    xSync: 0,
    xCommit: 0,
    xRollback: 0,
    xFindFunction: 0,
    xRename: useWithTwo,
  })
}

const fullTextColumns = (table: string, given: readonly string[]): readonly string[] => {
  const columns = given.filter((argument) => !/^tokenize\W|^\w+\s*=/i.test(argument)).map(firstWord)
  const language = given.flatMap((argument) => /^languageid\s*=(.+)/i.exec(argument)?.[1] ?? [])
  const hidden = [quoteIdentifier(table), 'docid', language[0] ?? '__langid']
  return [...(columns.length === 0 ? ['content'] : columns), ...hidden.map((name) => `${name} HIDDEN`)]
}

const firstWord = (argument: string): string =>
  /^(?:(?:"[^"]*")+|(?:'[^']*')+|(?:`[^`]*`)+|\[[^\]]*\])/.exec(argument)?.[0] ??
  quoteIdentifier(argument.split(/\s/)[0] ?? '')
