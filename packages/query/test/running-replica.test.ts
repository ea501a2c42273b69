import { setTimeout as pause } from 'node:timers/promises'
import type { HostedReplica, RaftView } from '@dbcluster/rqlite'
import { expect, test } from '@jest/globals'
import { ReplicaSessions, VIEW_FRESH_MS } from '../src/database/leases/running-replica.js'

test('a leader is asked for its status only when nobody knows any more that it still leads', async () => {
  let [asked, term, isLeader, stillLeads] = [0, 3, true, true]
  const status = async (): Promise<RaftView> => {
    asked += 1
    return { isLeader, term } as RaftView
  }
  const replica = {
    ...{ file: '/db.sqlite', incarnation: '1', raftId: 'r', clusterId: 'c' },
    client: { status, readThroughRaft: async () => undefined } as unknown as HostedReplica['client'],
    stillLeads: async (of: number) => stillLeads && of === term,
  }
  const sessions = new ReplicaSessions({ get: () => replica })
  const leads = async (): Promise<number> => {
    await pause(VIEW_FRESH_MS)
    return (await sessions.leads('app_users', false)).term
  }

  expect([await leads(), await leads(), await leads()]).toEqual([3, 3, 3])
  expect(asked).toBe(1)
  term = 5
  expect([await leads(), await leads()]).toEqual([5, 5])
  expect(asked).toBe(2)
  isLeader = false
  stillLeads = false
  await expect(leads()).rejects.toMatchObject({ code: 'NOT_LEADER' })
})
