import { type GrantedLease, monotonicMs } from '@dbcluster/query'
import { expect, it } from '@jest/globals'
import { LeaseTable } from '../src/leases.js'

it('uses a grant only for the key and the database that it was given for', async () => {
  const table = new LeaseTable(
    async ({ credential, database }) =>
      credential === 'key' && database === 'users'
        ? ({ sinceMs: monotonicMs(), untilMs: Number.POSITIVE_INFINITY } as GrantedLease)
        : undefined,
    0,
  )
  expect(await table.of('key', 'users').next()).toBeDefined()
  expect(await table.of('key', 'orders').next()).toBeUndefined()
  expect(await table.of('another key', 'users').next()).toBeUndefined()
  expect(await table.of(undefined, 'users').next()).toBeUndefined()
  expect(table.of('key', 'users').current()).toBeDefined()
})
