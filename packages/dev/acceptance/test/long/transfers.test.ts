import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mountSmallDisk } from '@dbcluster/rqlite/small-disk'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { DISK_BYTES, describeBrokenOffTransfers } from '../suites/broken-off-transfers.js'
import { describeKilledTransfers } from '../suites/killed-transfers.js'
import { describeTransfers } from '../suites/transfers.js'

const disk = await mountSmallDisk(DISK_BYTES)
const folder = mkdtempSync(join(tmpdir(), 'dbcluster-transfers-'))
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({
    sets: ['http.listen=127.0.0.1:0', 'http.processes=2', 'database.hibernation_timeout=0'],
  })
})
afterAll(async () => {
  await cluster?.stop()
  await disk?.dispose()
  rmSync(folder, { recursive: true, force: true })
})

describeTransfers(() => cluster, folder)
describeKilledTransfers(() => cluster, folder)
describeBrokenOffTransfers(() => cluster, folder, disk)
