import { expect, test } from '@jest/globals'
import { transactionControl } from '../src/index.js'

test.each([
  ['BEGIN', { kind: 'begin', immediate: false }],
  ['begin /* now */ immediate transaction;', { kind: 'begin', immediate: true }],
  ['BEGIN EXCLUSIVE', { kind: 'begin', immediate: true }],
  ['BEGIN TRANSACTION READONLY', { kind: 'begin', immediate: false, readOnly: true }],
  ['BEGIN READONLY', { kind: 'begin', immediate: false, readOnly: true }],
  ['BEGIN TRANSACTION migration', { kind: 'begin', immediate: false }],
  ['-- done\nCOMMIT', { kind: 'commit' }],
  ['END TRANSACTION', { kind: 'commit' }],
  ['ROLLBACK', { kind: 'rollback' }],
  ['ROLLBACK TRANSACTION TO SAVEPOINT "One"', { kind: 'rollbackTo', name: 'one' }],
  ['SAVEPOINT One', { kind: 'savepoint', name: 'one' }],
  ['RELEASE one', { kind: 'release', name: 'one' }],
  ['SELECT 1', undefined],
  ['BEGIN; SELECT 1', undefined],
  ['COMMIT nothing', undefined],
  ['SAVEPOINT', undefined],
  ['SAVEPOINT 1', undefined],
  ['ROLLBACK; TO one', undefined],
  ['', undefined],
])('%j', (sql, control) => {
  expect(transactionControl(sql)).toEqual(control)
})
