/** The commands that read and write files, on one node. `transfers` brings files to three replicas. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeFileFormats } from '../suites/file-formats.js'
import { describeShell } from '../suites/shell.js'
import { describeTransferCommands } from '../suites/transfer-commands.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-files-'))
let cluster: TestCluster

beforeAll(async () => {
  const store = join(folder, 'store')
  mkdirSync(store)
  cluster = await startTestCluster({
    nodes: 1,
    sets: [`backup.directory=${store}`, 'database.replication_factor=1', 'http.listen=127.0.0.1:0', 'http.processes=1'],
  })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(folder, { recursive: true, force: true })
})

describeShell(() => cluster)
describeTransferCommands(() => cluster, folder)
describeFileFormats(() => cluster, folder)
