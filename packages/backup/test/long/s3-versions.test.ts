import { rmSync } from 'node:fs'
import { afterAll, describe, expect, test } from '@jest/globals'
import { S3Client } from '../../src/s3/s3-client.js'
import type { S3Config } from '../../src/s3/s3-config.js'
import { S3Store } from '../../src/s3/s3-store.js'
import { childrenOf, rootOf, textIn } from '../../src/s3/xml.js'
import { readJson, writeJson } from '../../src/store/small-entries.js'
import { behavesLikeABackupStore } from '../suites/backup-store.js'
import { DATABASE, DAY_MS, signal } from '../support/backup-node.js'
import { startMinio } from '../support/minio-server.js'
import { HistoryNetwork } from '../support/model/history-network.js'

const server = await startMinio()
const folders: string[] = []
afterAll(async () => {
  await server?.close()
  for (const folder of folders) rmSync(folder, { recursive: true })
})
/** Where it is not installed its tests are reported as skipped. */
const { skip } = describe
const withMinio = server === undefined ? skip : describe

const openBucket = async ({ hasLock = false } = {}) => {
  const config = (await server?.bucket({ 'x-amz-bucket-object-lock-enabled': String(hasLock) })) as S3Config
  const client = new S3Client(config)
  const body = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
  await client.send({ method: 'PUT', query: { versioning: '' }, body }, signal)
  /** All that the bucket has beside the present objects. */
  const hidden = async () => {
    const { bytes } = await client.send({ method: 'GET', query: { versions: '' } }, signal)
    return childrenOf(rootOf(bytes, 'ListVersionsResult'), 'Version', 'DeleteMarker')
      .filter((one) => one.name === 'DeleteMarker' || textIn(one, 'IsLatest') === 'false')
      .map((one) => textIn(one, 'Key'))
  }
  return { store: new S3Store(config), client, hidden }
}

const withHistory = async (store: S3Store) => {
  const net = new HistoryNetwork(store)
  // MinIO dates the versions by the real clock.
  net.nowMs = Date.now()
  folders.push(net.folder)
  for (let round = 0; round < 3; round += 1) {
    net.write()
    await net.tick()
  }
  return net
}

withMinio('a versioned bucket of MinIO', () => {
  behavesLikeABackupStore(async () => (await openBucket()).store)

  test('reports its protection', async () => {
    const stores = [
      new S3Store((await server?.bucket()) as S3Config),
      (await openBucket()).store,
      (await openBucket({ hasLock: true })).store,
    ]
    expect(await Promise.all(stores.map((store) => store.protection(signal)))).toEqual([
      { hasVersions: false, hasObjectLock: false },
      { hasVersions: true, hasObjectLock: false },
      { hasVersions: true, hasObjectLock: true },
    ])
  })

  test('erases over several pages, and leaves present objects and other folders', async () => {
    const { store, hidden } = await openBucket()
    for (const value of [1, 2, 3]) await writeJson(store, { key: 'a/0', value }, signal)
    for (const key of ['ab/gone', ...Array.from({ length: 510 }, (_, at) => `a/gone-${at}`)]) {
      await writeJson(store, { key, value: 1 }, signal)
      await store.delete(key, signal)
    }
    expect(await store.eraseDeleted('a', Number.POSITIVE_INFINITY, signal)).toEqual({ count: 0 })
    expect([await readJson(store, 'a/0', signal), await store.list('', signal), await hidden()]).toMatchObject([
      3,
      [{ key: 'a/0' }],
      ['dbcluster/ab/gone', 'dbcluster/ab/gone'],
    ])
  })

  test('keeps nothing of what a purge has deleted', async () => {
    const { store, hidden } = await openBucket()
    const net = await withHistory(store)
    expect((await net.node().purge(DATABASE, { signal })).segments).toBeGreaterThan(0)
    expect([await hidden(), await net.restore()]).toMatchObject([[], { content: net.database().contentAt() }])
  })

  test('with a lock fails the purge, and loses the versions a day after their deletion, once the lock has ended', async () => {
    const { store, client, hidden } = await openBucket({ hasLock: true })
    const net = await withHistory(store)
    const key = (await store.list('packs', signal))[0]?.key
    const path = `dbcluster/${key}`
    const versionId = (await client.send({ method: 'HEAD', path }, signal)).headers.get('x-amz-version-id') ?? ''
    const hold = (status: string) =>
      client.send(
        {
          method: 'PUT',
          path,
          query: { 'legal-hold': '', versionId },
          body: `<LegalHold><Status>${status}</Status></LegalHold>`,
        },
        signal,
      )
    await hold('ON')
    await expect(net.node().purge(DATABASE, { signal })).rejects.toMatchObject({ details: { kept_versions: 1 } })
    expect(await store.list('packs', signal)).not.toContainEqual(expect.objectContaining({ key }))
    await hold('OFF')
    net.nowMs = Date.now() + DAY_MS / 2
    await net.node().deleteExpired(signal)
    expect(await hidden()).toEqual([path, path])
    net.nowMs += DAY_MS
    await net.node().deleteExpired(signal)
    expect(await hidden()).toEqual([])
  })
})
