import { valuesOf } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { OpenFiles } from '../src/process/open-files.js'
import { WrittenFile } from './support/written-file.js'

const LIMITS = { rowsMax: 1_000, bytesMax: 1_000_000 }

let files: OpenFiles
let one: WrittenFile
let other: WrittenFile

beforeEach(() => {
  files = new OpenFiles()
  one = new WrittenFile()
  other = new WrittenFile()
})
afterEach(() => {
  files.closeAll()
  one.remove()
  other.remove()
})

const count = ({ file }: WrittenFile): unknown =>
  valuesOf(files.connect(file).read({ sql: 'SELECT count(*) FROM about', params: [] }, LIMITS)).rows

/** rqlited does not use SQLite's defensive mode. */
const writeAsRqlited = ({ file }: WrittenFile, sql: string): void => {
  const writer = new DatabaseSync(file.path, { defensive: false })
  writer.exec(sql)
  writer.close()
}

it('reads a database with a trigger on a table that is named like a part of a full-text index', () => {
  writeAsRqlited(
    one,
    `CREATE TABLE notes_content (body);
     CREATE VIRTUAL TABLE notes USING fts5(body, content = 'notes_content');
     CREATE TRIGGER indexed AFTER INSERT ON notes_content BEGIN INSERT INTO notes VALUES (new.body); END`,
  )
  expect(count(one)).toEqual([[0]])
})

it('reads other databases after one whose schema has become unreadable', () => {
  count(one)
  writeAsRqlited(
    one,
    `PRAGMA writable_schema = ON; CREATE TABLE bad (a); UPDATE sqlite_schema SET sql = 'CREATE nonsense' WHERE name = 'bad'`,
  )
  expect(() => count(one)).toThrow('malformed database schema')
  expect(count(other)).toEqual([[0]])
})
