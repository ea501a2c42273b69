import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DataDirectoryLock, lockDataDirectory } from '@dbcluster/runtime'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { chooseDataDir } from '../src/connection/choose-data-dir.js'
import { announceCluster } from '../src/dev/running-clusters.js'
import { devClusterOf, variablesOf } from '../src/dev/variables.js'

let home = ''
const locks: DataDirectoryLock[] = []
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'dbcluster-choose-'))
})
afterEach(async () => {
  for (const lock of locks.splice(0)) await lock.release()
  rmSync(home, { recursive: true })
})

const choose = (dataDir?: string): Promise<string> =>
  chooseDataDir({ directory: home, clustersFolder: join(home, 'clusters') }, dataDir)

/** What `npm start` leaves on disk while it runs. */
const startCluster = async (name: string): Promise<void> => {
  const directory = join(home, name)
  const nodes = ['node1', 'node2'].map((node) => ({ data_dir: join(directory, node) }))
  locks.push(await lockDataDirectory(directory))
  writeFileSync(join(directory, 'cluster.json'), JSON.stringify({ nodes }))
  await announceCluster(join(home, 'clusters'), directory)
}

test('a command finds the node of the one cluster that `npm start` runs, and the first that is up', async () => {
  await startCluster('a')
  expect(await choose()).toBe(join(home, 'a/node1'))
  locks.push(await lockDataDirectory(join(home, 'a/node2')))
  expect(await choose()).toBe(join(home, 'a/node2'))
})

test('a command prefers the directory that it was given, then ./data', async () => {
  await startCluster('a')
  expect(await choose('b')).toBe(join(home, 'b'))
  mkdirSync(join(home, 'data'))
  expect(await choose()).toBe(join(home, 'a/node1'))
  mkdirSync(join(home, 'data/keys'))
  expect(await choose()).toBe(join(home, 'data'))
})

test('of two clusters a command takes none, and says how to choose one', async () => {
  await startCluster('a')
  await startCluster('b')
  await expect(choose()).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
    hint: expect.stringContaining(`  --data-dir ${join(home, 'b/node1')}`),
  })
  // The cluster in b ends.
  await locks.pop()?.release()
  expect(await choose()).toBe(join(home, 'a/node1'))
})

test('without any node a command says where it looked', async () => {
  await expect(choose()).rejects.toMatchObject({
    code: 'NODE_UNREACHABLE',
    message: `found no node: there are no keys in ${join(home, 'data')}, and no \`npm start\` runs`,
  })
})

test('with the variables of a test cluster, a command reaches no other node', async () => {
  await startCluster('a')
  mkdirSync(join(home, 'data/keys'), { recursive: true })
  const inherited = { DBCLUSTER_NODE__DATA_DIR: '/var/lib/dbcluster' }
  const ofTests = { url: 'http://127.0.0.1:1', apiKey: 'k', dataDir: join(home, 'tests') }
  const env = { ...inherited, ...variablesOf(ofTests) }
  expect(env.DBCLUSTER_NODE__DATA_DIR).toBe('')
  const environment = {
    directory: home,
    clustersFolder: join(home, 'clusters'),
    devDataDir: devClusterOf(env)?.dataDir,
  }
  expect(await chooseDataDir(environment, undefined)).toBe(ofTests.dataDir)
  expect(devClusterOf({ ...env, DBCLUSTER_URL: 'http://127.0.0.1:2' })).toBeUndefined()
})
