import { randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals'
import { BackupCatalog } from '../../src/catalog/backup-catalog.js'
import { S3Store } from '../../src/s3/s3-store.js'
import { type Fault, type FaultyProxy, startFaultyProxy } from '../support/faulty-proxy.js'
import { type S3Server, startS3Server } from '../support/s3-server.js'

/** Two parts of an upload, and random bytes cannot be compressed. */
const content = randomBytes(9 * 1024 * 1024)
const signal = new AbortController().signal
const about = { database: 'myapp_users', generation: 1, cluster_id: 'c1', replication_factor: 3, foreign_keys: true }

let folder: string
let server: S3Server
let proxy: FaultyProxy
let catalog: BackupCatalog
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'dbcluster-faults-'))
  await writeFile(join(folder, 'copy'), content)
  server = await startS3Server()
})
beforeEach(async () => {
  await proxy?.close()
  proxy = await startFaultyProxy(await server.bucket())
  catalog = new BackupCatalog(new S3Store(proxy.config), 'a'.repeat(32))
})
afterAll(async () => {
  await proxy.close()
  await server.close()
  await rm(folder, { recursive: true })
})

const save = (): Promise<unknown> =>
  catalog.save({ file: join(folder, 'copy'), takenAtMs: 1_000, about: { ...about, rqlite_major: 8 } }, signal)

const isSecondPart = (method: string, url: string): boolean => method === 'PUT' && url.includes('partNumber=2')
const isRecord = (method: string, url: string): boolean => method === 'PUT' && url.includes('.json')

test.each<[what: string, hits: typeof isRecord, fault: Fault, reason: RegExp]>([
  ['hangs in the middle of a backup', isSecondPart, 'hangs', /: no answer within 60 s$/],
  ['is full in the middle of a backup', isSecondPart, 'full', /: InsufficientStorage: The disk is full$/],
  ['cuts the connection in the middle of a backup', isSecondPart, 'cut', /closed|ECONNRESET|EPIPE/],
  ['is full when only the record is missing', isRecord, 'full', /: InsufficientStorage: The disk is full$/],
])('a store that %s has no half backup, says why, and takes the next one', async (_, hits, fault, reason) => {
  proxy.fault = (method, url) => (hits(method, url) ? fault : 'none')
  await expect(save()).rejects.toMatchObject({
    code: 'BACKUP_STORE_FAILED',
    message: expect.stringMatching(reason),
    hint: expect.stringContaining('has room'),
  })
  expect(await catalog.list(undefined, signal)).toEqual([])
  proxy.fault = () => 'none'
  await save()
  const [backup, ...others] = await catalog.list(undefined, signal)
  if (backup === undefined) throw new Error('there is no backup')
  expect(others).toEqual([])
  const back = join(folder, 'back')
  await catalog.fetch(backup, back, signal)
  expect(content.equals(await readFile(back))).toBe(true)
  await rm(back)
})
