import { expect, test } from '@jest/globals'
import { encodeDefault } from '../src/determinism/marker.js'
import {
  type BindEncoding,
  bind,
  type CreateTablePlan,
  createSqlPlanner,
  planCreateTable,
  planStatement,
  restoreDefaults,
} from '../src/index.js'

test('bind with an encoding gives parameters that JSON can carry', () => {
  const encoding: BindEncoding = { blobs: 'array', hexText: 'plain' }
  const bound = bind(planStatement('SELECT ?, ?'), [Uint8Array.of(1, 255), 'a'], encoding)
  expect(bound).toEqual({ sql: 'SELECT  unhex(?1), ?', params: ['01ff', 'a'] })
})

test('planCreateTable has the fields of the first release', () => {
  const planned: CreateTablePlan = planCreateTable(createSqlPlanner(), 'CREATE TABLE IF NOT EXISTS t (a)')
  expect(planned).toMatchObject({ table: 't', ifNotExists: true, plan: { verb: 'CREATE TABLE' } })
})

test('restoreDefaults gives a definition as it was written', () => {
  const sql = 'CREATE TABLE t (a DEFAULT (random()))'
  const stored = `CREATE TABLE t (a DEFAULT ${encodeDefault('(random())')})`
  expect(restoreDefaults(stored)).toBe(sql)
})
