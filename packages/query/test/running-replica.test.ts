import { setTimeout as pause } from 'node:timers/promises'
import { Deadline } from '@dbcluster/base'
import type { HostedReplica, RaftView } from '@dbcluster/rqlite'
import { expect, test } from '@jest/globals'
import { LEASE_MS } from '../src/database/leases/read-lease.js'
import { RunningReplica } from '../src/database/leases/running-replica.js'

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
  const running = new RunningReplica('app_users', replica)
  const deadline = new Deadline(60_000)
  const leads = async (): Promise<number | undefined> => {
    await pause(LEASE_MS + 2)
    return (await running.leaderLease(deadline))?.term
  }

  expect([await leads(), await leads(), await leads()]).toEqual([3, 3, 3])
  expect(asked).toBe(1)
  term = 5
  expect([await leads(), await leads()]).toEqual([5, 5])
  expect(asked).toBe(2)
  isLeader = false
  stillLeads = false
  expect(await leads()).toBeUndefined()
  deadline.end()
})
