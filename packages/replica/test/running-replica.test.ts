import { Deadline } from '@dbcluster/base'
import type { HostedReplica } from '@dbcluster/rqlite'
import { expect, jest, test } from '@jest/globals'
import { RunningReplica } from '../src/leases/running-replica.js'

test('a replica polls for its leader once in each term', async () => {
  const leadership = { term: 3 }
  const status = jest.fn(async () => ({ leaderId: `leader of ${leadership.term}`, term: leadership.term }))
  const replica = { file: '/db.sqlite', incarnation: '1', client: { status }, leadership } as unknown as HostedReplica
  const [running, deadline] = [new RunningReplica('app_users', replica), new Deadline(60_000)]
  for (const term of [3, 3, 5, 5]) {
    leadership.term = term
    running.checkTerm()
    expect(await running.leaderId(deadline)).toBe(`leader of ${term}`)
  }
  expect(status).toHaveBeenCalledTimes(2)
  deadline.end()
})
