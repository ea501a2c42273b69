import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { Transfers } from '../src/admin/transfers/transfers.js'

const FOREVER = 1_000_000

test('a transfer that fails before its caller knows it is over: any number of them leave room for the next', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-transfers-'))
  const transfers = new Transfers({ directory, peerId: 'node', quietMs: () => 0 })
  try {
    for (let count = 0; count < 20; count += 1) {
      const fail = (): Promise<never> => Promise.reject(new DbClusterError('DISK_FULL', 'the disk is full'))
      const begun = transfers.begin({ app: 'app', database: 'users' }, fail, FOREVER)
      await expect(begun).rejects.toMatchObject({ code: 'DISK_FULL' })
    }
    expect(readdirSync(directory)).toEqual([])
  } finally {
    await transfers.close()
    rmSync(directory, { recursive: true })
  }
})

test('transfers that are done do not count as in progress, and their results can still be read', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-transfers-'))
  const transfers = new Transfers({ directory, peerId: 'node', quietMs: () => 0 })
  const begin = () =>
    transfers.begin({ app: 'app', database: 'users' }, async () => ({ phase: 'done', bytes: 1 }), FOREVER)
  try {
    const { transfer } = await begin()
    for (let count = 0; count < 20; count += 1) await begin()
    const first = transfers.get(transfer, { app: 'app', scope: 'admin', subject: 'test' })
    expect(await first.status(0)).toMatchObject({ phase: 'done' })
  } finally {
    await transfers.close()
    rmSync(directory, { recursive: true })
  }
})
