import { afterAll, expect, test } from '@jest/globals'
import { failureOf } from '../src/failure-of.js'
import { openDatabase } from '../src/open-database.js'
import { Bench } from './support/in-process.js'

const bench = new Bench()
afterAll(() => bench.remove())

test('a trigger on a table that is named like a part of a full-text index is refused, and not called damage', async () => {
  const path = bench.database('CREATE TABLE notes_content (body)')
  const database = openDatabase(path, { defensive: false })
  database.exec(`CREATE VIRTUAL TABLE notes USING fts5(body, content = 'notes_content');
    CREATE TRIGGER indexed AFTER INSERT ON notes_content BEGIN INSERT INTO notes VALUES (new.body); END`)
  database.close()
  expect(await (async () => bench.load(path))().catch(failureOf)).toMatchObject({
    code: 'IMPORT_REFUSED',
    message: expect.stringContaining('the trigger indexed'),
    hint: expect.stringContaining('drop the trigger'),
  })
})
