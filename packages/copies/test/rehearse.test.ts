import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { openDatabase } from '../src/open-database.js'
import { copiesProgram } from './support/copies-program.js'
import { Workshop } from './support/workshop.js'

let workshop: Workshop
beforeEach(() => {
  workshop = new Workshop(copiesProgram())
})
afterEach(() => workshop.remove())

/** Makes a parent table anew on a copy, in which the child rows refer to it. */
const rebuild = (last: string) => {
  const copy = workshop.path('copy.sqlite')
  const database = openDatabase(copy)
  database.exec(`CREATE TABLE parent (id INTEGER PRIMARY KEY); INSERT INTO parent VALUES (1);
    CREATE TABLE child (parent REFERENCES parent ON DELETE CASCADE); INSERT INTO child VALUES (1)`)
  database.close()
  const statements = ['CREATE TABLE new (id INTEGER PRIMARY KEY)', 'INSERT INTO new SELECT * FROM parent', last]
  return workshop.copies.rehearse({ copy, statements }, { signal: workshop.signal })
}

test('a rehearsal runs a trigger on a table that is named like a part of a full-text index', async () => {
  const copy = workshop.path('copy.sqlite')
  const database = openDatabase(copy, { defensive: false })
  database.exec(`CREATE TABLE notes_content (body);
    CREATE VIRTUAL TABLE notes USING fts5(body, content = 'notes_content');
    CREATE TRIGGER indexed AFTER INSERT ON notes_content BEGIN INSERT INTO notes (rowid, body) VALUES (new.rowid, new.body); END`)
  database.close()
  const statements = ["INSERT INTO notes_content VALUES ('word')"]
  expect(await workshop.copies.rehearse({ copy, statements }, { signal: workshop.signal })).toEqual({})
})

test('a rehearsal tells the first statement that fails, and why', async () => {
  expect(await rebuild('DROP TABLE parent')).toEqual({})
  workshop.remove()
  workshop = new Workshop(copiesProgram())
  expect(await rebuild('DROP TABLE parents')).toEqual({ failed: { at: 2, message: 'no such table: parents' } })
})
