import type { Operation } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { createWorld, recordOf } from './support/world.js'

const database = 'users'
const statement = { sql: 'SELECT 1' }

/** Asks a node without a replica, while the first node with one is frozen. @returns the first other node that got the request */
const servedBy = async (operation: Operation, isKnown: boolean): Promise<string | undefined> => {
  const asked: string[] = []
  const { result } = createWorld({
    records: [recordOf('app_users', ['nodeA', 'nodeB', 'nodeC'])],
    frozen: new Map([['nodeA', isKnown]]),
    answer: (peerId) => {
      asked.push(peerId)
      return { ok: true, result: { results: [], replicas: [] }, meta: { servedBy: peerId, durationMs: 1 } }
    },
  })
  await result(operation)
  return asked[0]
}

test.each<Operation>([
  { op: 'query', database, statement },
  { op: 'schema', database },
  { op: 'batch', database, statements: [statement] },
  { op: 'transaction', database, statements: [statement] },
])('a $op that only reads leaves a node that falls silent', async (operation) => {
  expect(await servedBy(operation, false)).toMatch(/^node[BC]$/)
})

test('a batch that writes is not repeated', async () => {
  await expect(
    servedBy({ op: 'batch', database, statements: [{ sql: 'DELETE FROM t' }] }, false),
  ).rejects.toMatchObject({ code: expect.stringMatching(/TIMEOUT|OUTCOME_UNKNOWN/) })
})

test('work for any replica avoids a node that is known to be silent', async () => {
  expect(await servedBy({ op: 'hibernate', database }, true)).toBe('nodeB')
})
