import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { makeRoom, takeName } from '../src/host/take-name.js'

const OURS = { clusterId: 'c'.repeat(32), raftId: 'one.1' }

let dataDir: string
beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'dbcluster-names-'))
})
afterEach(() => rm(dataDir, { recursive: true }))

/** A directory with the files of a replica that was started, and is no member yet as far as its node knows. */
const makeDirectory = async (name: string, member: typeof OURS): Promise<void> => {
  await mkdir(join(dataDir, name, 'rqlite'), { recursive: true })
  await writeFile(join(dataDir, name, 'rqlite', 'raft.db'), '')
  await writeFile(join(dataDir, name, 'launch.json'), JSON.stringify({ ...member, launch: 1 }))
}

test('a replica that has just joined the successor of a database takes its name, after its process has stopped', async () => {
  await makeDirectory('app_users.next', OURS)
  const stopped: string[] = []
  const stop = async (name: string): Promise<void> => void stopped.push(name, ...(await readdir(dataDir)))
  expect(await takeName(dataDir, 'app_users', OURS, stop)).toBe('app_users.next')
  expect(stopped).toEqual(['app_users.next', 'app_users.next'])
  expect(await readdir(dataDir)).toEqual(['app_users'])
})

test('one of another cluster, or beside a directory of that name, keeps its own', async () => {
  await makeDirectory('app_users.next', { ...OURS, clusterId: 'd'.repeat(32) })
  const stop = (): Promise<void> => Promise.reject(new Error('nothing is to be stopped'))
  expect(await takeName(dataDir, 'app_users', OURS, stop)).toBeUndefined()
  await rm(join(dataDir, 'app_users.next'), { recursive: true })
  await makeDirectory('app_users.next', OURS)
  await makeDirectory('app_users', OURS)
  expect(await takeName(dataDir, 'app_users', OURS, stop)).toBeUndefined()
})

test('a newcomer gets an empty directory: what another replica has left there is set aside, and its own stays', async () => {
  await makeDirectory('app_users', { ...OURS, clusterId: 'd'.repeat(32) })
  const stopped: string[] = []
  const stop = async (name: string): Promise<void> => void stopped.push(name)
  await makeRoom({ dataDir }, 'app_users', OURS, stop)
  expect([stopped, await readdir(dataDir)]).toEqual([['app_users'], ['quarantine']])
  await makeDirectory('app_users', OURS)
  await makeRoom({ dataDir }, 'app_users', OURS, stop)
  expect([stopped, (await readdir(dataDir)).sort()]).toEqual([['app_users'], ['app_users', 'quarantine']])
})

test('a newcomer does not start with a directory that has no mark: nobody knows whose Raft state that is', async () => {
  await mkdir(join(dataDir, 'app_users'))
  const stop = (): Promise<void> => Promise.resolve()
  await makeRoom({ dataDir }, 'app_users', OURS, stop)
  expect(await readdir(dataDir)).toEqual(['app_users'])
  await makeRoom({ dataDir }, 'app_users', { ...OURS, isNewcomer: true }, stop)
  expect(await readdir(dataDir)).toEqual(['quarantine'])
})
