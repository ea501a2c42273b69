import { expect, test } from '@jest/globals'
import { clientDefinition } from '../src/internal.js'

const trigger = (message: string) => `CREATE TRIGGER r BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT,${message}); END`

test.each([
  [
    "CREATE TABLE t (a_1 DEFAULT -1_000, b CHECK (b < 1_0.0_1 OR b = '1_0'))",
    "CREATE TABLE t (a_1 DEFAULT -1000, b CHECK (b < 10.01 OR b = '1_0'))",
  ],
  ['CREATE INDEX i ON t (iif(a,1_0))', 'CREATE INDEX i ON t ((CASE WHEN a THEN 10 END))'],
  [
    'CREATE VIEW v AS SELECT if(a,1,b,iif(c,2,3),if(d,4))',
    'CREATE VIEW v AS SELECT (CASE WHEN a THEN 1 WHEN b THEN iif(c,2,3) ELSE (CASE WHEN d THEN 4 END) END)',
  ],
  [trigger("'over '||1_000"), trigger("''")],
  [trigger("'too much'"), trigger("'too much'")],
])('an embedded replica gets %s in a form of SQLite 3.45', (stored, served) => {
  expect(clientDefinition(stored)).toBe(served)
})

test.each([`json_array(${Array(128).fill(1)})`, `${'(SELECT '.repeat(20)}1${')'.repeat(20)}`])(
  'a definition beyond its limits has no such form (%#)',
  (value) => {
    expect(clientDefinition(`CREATE VIEW v AS SELECT ${value}`)).toBeUndefined()
  },
)
