import { chanceFrom, pick } from '../../chance.js'
import type { Statement, Value } from '../statement.js'
import { changeSchema, createTable } from './definitions.js'
import { read, readAll } from './reads.js'
import { type Schema, type Scope, several } from './schema.js'
import { firstRows, write } from './writes.js'

/** Statements of a scenario between its first rows and its last reads. */
const STEPS = 50

const MISTAKES = [
  ...[
    'SELECT nothing_here FROM @',
    'SELECT * FROM missing',
    'UPDATE @ SET missing = 1',
    'DELETE FROM missing RETURNING *',
  ],
  ...[
    'SELECT missing(id) FROM @',
    'UPDATE @ SET id = missing(id)',
    'INSERT INTO @ (id) VALUES (1, 2)',
    'SELECT FROM @',
  ],
  ...[
    "INSERT INTO @ (id) VALUES ('a') RETURNING id",
    'SELECT 1 UNION SELECT 1, 2',
    'CREATE TABLE @ (a)',
    'DROP TABLE missing',
  ],
  ...[
    "SELECT json('{') FROM @",
    "UPDATE @ SET id = id WHERE json('{')",
    'SELECT abs(-9223372036854775808)',
    'SELECT length()',
  ],
  ...['DELETE FROM @ RETURNING missing', 'SELECT id FROM @ ORDER BY 2', 'SELECT id FROM @ WHERE count(*)'],
]

/** The statements of a seed. They begin with an empty database, and end with reads of all its tables. */
export const scenarioOf = (seed: number): readonly Statement[] => {
  const chance = chanceFrom(seed)
  const schema: Schema = { tables: [], views: [], others: [], serial: 10 }
  const statements: Statement[] = []
  const add = (make: (scope: Scope) => string | readonly string[], takesArguments = true): void => {
    const values: Value[] = []
    const tables = [...schema.tables, ...schema.views]
    const made = make({ chance, schema, columns: [], tables, values: takesArguments ? values : undefined })
    const spelling = pick(chance, ['?', '?', '?', '?N', ':', '@', '$'] as const)
    for (const sql of [made].flat()) statements.push({ sql, values, spelling })
  }

  several(chance, [2, 3], () => add(createTable, false))
  for (const table of schema.tables) for (const key of [1, 4]) add((scope) => firstRows(scope, table, key))
  for (let step = 0; step < STEPS; step += 1) {
    const table = pick(chance, schema.tables)
    const roll = chance.integer(1, 100)
    if (roll <= (step < 8 ? 50 : 8)) add(changeSchema, false)
    else if (roll <= 55) add(read)
    else if (roll <= 57) add(() => pick(chance, MISTAKES).replace('@', table.name))
    else {
      add((scope) => write(scope, table))
      if (chance.happens(0.1)) add(() => 'SELECT changes(), last_insert_rowid()')
      if (chance.happens(0.2)) add(() => readAll(table))
    }
  }
  for (const table of schema.tables) add(() => readAll(table))
  return statements
}
