import { valuesOf } from '@dbcluster/protocol'
import { afterAll, afterEach, beforeEach, expect, test } from '@jest/globals'
import { FileReader, type Trial } from '../src/index.js'
import { readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

let written: WrittenFile
const reader = new FileReader({ program: readerProgram(), processesMax: 2 })
afterAll(() => reader.close())

beforeEach(() => {
  written = new WrittenFile()
  written.write('CREATE TABLE t (id INTEGER PRIMARY KEY, x); INSERT INTO t VALUES (1, 1.5)')
})

afterEach(() => {
  written.remove()
})

const take = async () => (await reader.copy(written.file.path, true)) as Trial

const tried = async (trial: Trial, ...sql: readonly string[]) =>
  (await trial.try(sql.map((text) => ({ sql: text, params: [] }))))?.map((result) => valuesOf(result).rows)

test('statements on a copy return their usual results and change nothing', async () => {
  const trial = await take()
  const insert = "INSERT INTO t (x) VALUES ('a' || char(0))"
  expect(await tried(trial, insert, 'SELECT last_insert_rowid()', 'SELECT x FROM t')).toEqual([
    [],
    [[2]],
    [[1.5], ['a\0']],
  ])
  expect(await tried(trial, 'SELECT count(*) FROM t')).toEqual([[[1]]])
})

test('a copy stays as it was when it was taken', async () => {
  const trial = await take()
  written.write('DELETE FROM t')
  expect(await tried(trial, 'SELECT count(*) FROM t')).toEqual([[[1]]])
  expect(await tried(await take(), 'SELECT count(*) FROM t')).toEqual([[[0]]])
})

test('a statement that fails gives nothing, and the copy serves on', async () => {
  const trial = await take()
  expect(await tried(trial, 'DELETE FROM t', 'INSERT INTO none VALUES (1)')).toBeUndefined()
  expect(await tried(trial, 'SELECT count(*) FROM t')).toEqual([[[1]]])
})
