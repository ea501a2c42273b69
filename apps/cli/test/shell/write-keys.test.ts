import type { Database } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { perform, performTogether } from '../../src/shell/perform.js'
import { WriteKeys } from '../../src/shell/write-keys.js'

const RETURNING = 'INSERT INTO t VALUES (1), (2) RETURNING id'
const { signal } = new AbortController()

/** A database that fails each write with this error. */
const failingWith = (error: DbClusterError, key: string | true) => {
  const notes: string[] = []
  const fail = () => Promise.reject(error)
  const database = { execute: fail, transaction: fail } as unknown as Database
  return { database, notes, keys: new WriteKeys(key, { write: (text) => notes.push(text) }) }
}

const alreadyApplied = (...counts: readonly number[]): DbClusterError =>
  new DbClusterError('ALREADY_APPLIED', 'its rows were not kept', {
    details: { idempotency_key: 'k#1', results: counts.map((count) => ({ rows_affected: count, last_insert_id: 0 })) },
  })

test.each(['k', true] as const)('with the key %s, a repeat with RETURNING does not stop a script', async (key) => {
  const target = failingWith(alreadyApplied(2), key)
  expect(await perform(target, RETURNING, signal)).toEqual({ rows: undefined, summary: '2 rows affected' })
  expect(target.notes).toEqual([expect.stringContaining('rows are missing')])
  expect(target.keys.hasLostRows).toBe(true)
})

test('a repeated transaction has the counts of its writes, and its reads claim no number of rows', async () => {
  const outcomes = await performTogether(failingWith(alreadyApplied(2, 0), 'k'), [RETURNING, 'SELECT 1'], signal)
  expect(outcomes.map(({ summary }) => summary)).toEqual(['2 rows affected', 'rows not kept'])
})

test('a key that belongs to other statements is still a failure', async () => {
  const target = failingWith(new DbClusterError('CONFLICT', 'other statements'), 'k')
  await expect(perform(target, RETURNING, signal)).rejects.toMatchObject({ code: 'CONFLICT' })
  expect(target.keys.hasLostRows).toBe(false)
})
