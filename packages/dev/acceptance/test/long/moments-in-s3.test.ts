import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import S3rver from 's3rver'
import { hibernate } from '../support/asleep.js'
import { hasImage, now } from '../support/history/moments.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

const database = 'shop'

/** Unlike S3, s3rver leaves a folder out of a listing if it has only other folders, as a timeline does. */
const listDeepFolders = ({ store }: S3rver): void => {
  const list = store.listObjects.bind(store)
  store.listObjects = async (bucket, options) => {
    const { prefix = '', delimiter } = options
    const listing = await list(bucket, options)
    if (delimiter !== '/') return listing
    const { objects } = await list(bucket, { prefix })
    const folders = objects.map(({ key }) => key.slice(0, key.indexOf('/', prefix.length) + 1))
    return { ...listing, commonPrefixes: [...new Set(folders)].filter((folder) => folder !== '').sort() }
  }
}

let directory: string
let server: S3rver
let sets: readonly string[]
let cluster: TestCluster
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-s3-'))
  server = new S3rver({
    port: 0,
    address: '127.0.0.1',
    silent: true,
    directory,
    configureBuckets: [{ name: 'backups' }],
  })
  listDeepFolders(server)
  sets = [
    `backup.s3_endpoint=http://127.0.0.1:${(await server.run()).port}`,
    'backup.s3_bucket=backups',
    'backup.s3_access_key_id=S3RVER',
    'backup.s3_secret_access_key=S3RVER',
  ]
  // s3rver removes an empty folder also while another node writes its probe there.
  await mkdir(join(directory, 'backups/dbcluster/probes/kept'), { recursive: true })
  cluster = await startTestCluster(ofAnySize({ gateway: false, sets }))
})
afterAll(async () => {
  await cluster?.stop()
  await server.close()
  await rm(directory, { recursive: true })
})

test('a history in S3 goes on across the death of its leader and a sleep, and outlives its network', async () => {
  await makeRowsSoon(cluster, database, [1])
  await hasImage(cluster, database)
  await writeSoon(cluster, 0, database, 2)
  const at = await now()
  // Unlike S3, this server would keep half an upload of a killed node.
  await cluster.ask(0, { op: 'shipHistory', database })
  const leader = nodeAt(cluster, await leaderOf(cluster, 0, database))
  await killAll(leader)
  const next = nodeAt(cluster, (leader.index + 1) % cluster.nodes.length)
  if (!next.running) await next.start()
  await writeSoon(cluster, next.index, database, 3)
  if (!leader.running) await leader.start()
  await cluster.settled()
  await hibernate(cluster, 0, database)
  await cluster.client().backups.create(database)
  await cluster.ask(0, { op: 'execute', database, statement: { sql: 'DELETE FROM rows WHERE n < 3' } })

  const { entries } = await cluster.ask(0, { op: 'history', database, match: 'delete' })
  expect(entries).toMatchObject([{ rows: 2 }])
  const checked = await cluster.client().backups.check(database)
  expect(checked).toMatchObject({ damaged: [], gaps: [], failures: [] })
  expect(checked.replayed).toBeGreaterThan(2)

  await cluster.stop()
  cluster = await startTestCluster(ofAnySize({ gateway: false, sets }))
  for (const [options, rows] of [
    [{ as: 'early', at }, [1, 2]],
    [{ as: 'undone', before: entries[0]?.position }, [1, 2, 3]],
    [{ as: 'last' }, [3]],
  ] as const) {
    await cluster.client().backups.restore(database, options)
    expect(await rowsAt(cluster, 0, options.as)).toEqual(rows)
  }
})
