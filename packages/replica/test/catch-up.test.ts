import { Deadline } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { hasCaughtUp } from '../src/catch-up.js'

/** Asks on a follower whose question to the leader's node times out. */
const askSlowLeader = async (meanwhile: (deadline: Deadline) => void): Promise<boolean> => {
  const deadline = new Deadline(60_000)
  const request = async () => {
    meanwhile(deadline)
    throw new DbClusterError('TIMEOUT', 'no answer within 1000 ms')
  }
  const node = { network: { peerId: 'here', request }, databases: { running: () => ({ leaderId: async () => 'r1' }) } }
  const context = { deadline, hops: 0, principal: { app: 'app' }, request: { requestId: 'r', operation: {} } }
  const record = { name: 'app_users', decree: { replicas: [{ raftId: 'r1', peerId: 'leading' }] } }
  try {
    return await hasCaughtUp(node as never, context as never, record as never)
  } finally {
    deadline.end()
  }
}

test('a follower counts as behind if its leader answers late, so the request can go on elsewhere', async () => {
  expect(await askSlowLeader(() => undefined)).toBe(false)
})

test('a request that has ended meanwhile still fails', async () => {
  await expect(askSlowLeader((deadline) => deadline.cancel())).rejects.toMatchObject({ code: 'CANCELLED' })
})
