import { expect, test } from '@jest/globals'
import type { RqliteClient } from '../src/client/rqlite-client.js'
import { proveVoters } from '../src/host/prove-voters.js'
import type { RaftView } from '../src/internals/raft-view.js'

const viewWith = (ids: readonly string[], lastLogIndex: number): RaftView => {
  const voters = ids.map((id) => ({ id, address: `${id}:1`, voter: true }))
  return { isLeader: true, leaderId: 'a', term: 2, lastLogIndex, voters } as unknown as RaftView
}

test('the voters that are proved are those from before the proof: later ones may never be committed', async () => {
  const views = [viewWith(['a', 'b'], 7), viewWith(['a', 'b', 'c'], 9)]
  const client: Partial<RqliteClient> = {
    status: async () => views.shift() ?? viewWith([], 0),
    readThroughRaft: async () => undefined,
  }
  const proved = await proveVoters(client as RqliteClient, 1_000)
  expect([proved?.lastLogIndex, proved?.voters.map(({ id }) => id)]).toEqual([7, ['a', 'b']])
})

test('no voters are proved unless the confirmation succeeds, so none changes behind a lease', async () => {
  const view = viewWith(['a', 'b'], 7)
  const client = { status: async () => view, readThroughRaft: async () => undefined } as unknown as RqliteClient
  expect(await proveVoters(client, 1_000, async (committed) => expect(committed).toBe(view))).toBe(view)
  expect(await proveVoters(client, 1_000, () => Promise.reject(new Error('no majority')))).toBeUndefined()
})
