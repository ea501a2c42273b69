import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createBackupKey } from '@dbcluster/backup'
import { loadNodeConfig, type NodeConfig } from '@dbcluster/config'
import { loadOrCreateKeys, lockDataDirectory } from '@dbcluster/runtime'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { acceptStore } from '../src/commands/backup/accept-store.js'
import {
  checkClock,
  checkDataDirectory,
  checkFileDescriptors,
  checkNodeJs,
  checkPorts,
} from '../src/commands/doctor/machine.js'
import { checkBackupStore, checkKeys, checkPeers } from '../src/commands/doctor/network.js'
import { onWarnings } from '../src/terminal/warnings.js'

const { signal } = new AbortController()

let directory: string
/** Holds a port, and answers as a bucket does. */
let server: Server
let port: number
let bucket: { status: number; readonly methods: string[]; headers?: Record<string, string> }

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-doctor-test-'))
  bucket = { status: 200, methods: [] }
  server = createServer((request, response) => {
    bucket.methods.push(String(request.method))
    const body = request.url?.includes('list-type') ? '<ListBucketResult></ListBucketResult>' : ''
    request
      .resume()
      .on('end', () =>
        response.writeHead(bucket.status, { connection: 'close', etag: '"1"', ...bucket.headers }).end(body),
      )
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  port = (server.address() as AddressInfo).port
})
afterEach(async () => {
  await once(server.close(), 'close')
  rmSync(directory, { recursive: true })
})

const configOf = (...sets: readonly string[]): NodeConfig =>
  loadNodeConfig({ directory, sets: ['node.data_dir=.', 'node.listen_addresses=[/ip4/127.0.0.1/tcp/0]', ...sets] })
    .config

test.each([
  ['20.9.0', 'failed'],
  ['20.19.0', 'warning'],
  ['22.1.0', 'ok'],
])('Node.js %s: %s', (version, status) => {
  expect(checkNodeJs(version).status).toBe(status)
})

test('too few file descriptors for the configured connections are a warning', () => {
  const config = configOf()
  const withConnections = (maxConnections: number): NodeConfig => ({
    ...config,
    node: { ...config.node, maxConnections },
    database: { ...config.database, maxDatabases: 1 },
  })
  expect(checkFileDescriptors(withConnections(1)).status).toBe('ok')
  expect(checkFileDescriptors(withConnections(2 ** 40))).toMatchObject({
    status: 'warning',
    hint: expect.stringContaining('LimitNOFILE'),
  })
})

test('a clock that is behind the last start of the node is a warning', async () => {
  writeFileSync(join(directory, 'node.json'), '{}')
  expect((await checkClock(configOf())).status).toBe('ok')
  const tomorrow = new Date(Date.now() + 86_400_000)
  utimesSync(join(directory, 'node.json'), tomorrow, tomorrow)
  expect((await checkClock(configOf())).status).toBe('warning')
})

test('a data directory and keys that do not exist yet are fine, and are not created', async () => {
  const config = configOf('node.data_dir=new/data')
  expect((await checkDataDirectory(config)).message).toContain('can be created')
  expect(await checkKeys(config)).toMatchObject({ status: 'ok', message: expect.stringContaining('first start') })
  expect(readdirSync(directory)).toEqual([])
})

test('a data directory that is a file fails', async () => {
  writeFileSync(join(directory, 'file'), '')
  const found = await checkDataDirectory(configOf('node.data_dir=file'))
  expect(found).toMatchObject({ status: 'failed', hint: expect.stringContaining('node.data_dir') })
})

test('the data directory of a newer release fails', async () => {
  writeFileSync(join(directory, 'level.json'), '{"level":1000}')
  await expect(checkDataDirectory(configOf())).rejects.toMatchObject({ code: 'VERSION_TOO_OLD' })
})

test('a missing certificate fails with its path', async () => {
  const config = configOf('http.listen=127.0.0.1:8080', 'http.tls_cert_file=cert.pem', 'http.tls_key_file=cert.pem')
  expect(await checkKeys(config)).toMatchObject({ status: 'failed', message: expect.stringContaining('cert.pem') })
})

test('a node that joins needs the keys', async () => {
  const peer = `/ip4/127.0.0.1/tcp/${port}/p2p/12D3KooW${'a'.repeat(44)}`
  await expect(checkKeys(configOf(`discovery.bootstrap_peers=[${peer}]`))).rejects.toMatchObject({
    code: 'KEY_MISSING',
  })
})

test('a bootstrap peer that is gone fails a new node, and is a warning for a node that has run', async () => {
  await once(server.close(), 'close')
  const peer = `/ip4/127.0.0.1/tcp/${port}/p2p/12D3KooWMzoWEqE39VxUiVhcxdjhfHmNdxWdJSdbMKiFb6qEiDTz`
  const config = configOf(`discovery.bootstrap_peers=[${peer}]`)
  const { keyFile: networkKeyFile, clusterKeyFile } = config.network
  await loadOrCreateKeys({ networkKeyFile, clusterKeyFile, bootstrapPeers: [], firstStart: true, logger: onWarnings() })
  const message = expect.stringContaining('does not answer')
  expect(await checkPeers(config, AbortSignal.timeout(300))).toMatchObject({ status: 'failed', message })
  mkdirSync(join(directory, 'metadata'))
  const hint = expect.stringContaining('discovery.bootstrap_peers')
  expect(await checkPeers(config, AbortSignal.timeout(300))).toMatchObject({ status: 'warning', message, hint })
})

test('a port in use fails with its key, unless the node runs', async () => {
  const config = configOf(`metrics.listen=127.0.0.1:${port}`)
  expect(await checkPorts(config)).toMatchObject({
    status: 'failed',
    message: expect.stringContaining(`127.0.0.1:${port} (metrics.listen)`),
  })
  await lockDataDirectory(directory)
  expect((await checkPorts(config)).status).toBe('skipped')
})

test('ranges without a free port fail', async () => {
  const { database, ...rest } = configOf()
  const taken = { start: port, end: port }
  const config = { ...rest, http: undefined, database: { ...database, httpPorts: taken, raftPorts: taken } }
  expect(await checkPorts(config)).toMatchObject({ status: 'failed', message: expect.stringContaining('0 HTTP ports') })
})

test('a directory for backups must exist', async () => {
  expect((await checkBackupStore(configOf('node.data_dir=data', 'backup.directory=missing'), signal)).status).toBe(
    'failed',
  )
  expect((await checkBackupStore(configOf('node.data_dir=data', 'backup.directory=.'), signal)).status).toBe('ok')
  expect(readdirSync(directory)).toEqual([])
})

test('a directory for backups must have the identity that the node remembers, until another one is accepted', async () => {
  const config = configOf('node.data_dir=.', 'backup.directory=.')
  writeFileSync(join(directory, 'backup-store.json'), JSON.stringify({ place: directory, id: 'a'.repeat(32) }))
  await expect(checkBackupStore(config, signal)).rejects.toThrow('is not the backup store that this node has used')
  await acceptStore(directory)
  expect((await checkBackupStore(config, signal)).status).toBe('ok')
  await expect(acceptStore(directory)).rejects.toThrow('remembers no backup store')
})

test('the node must have the keys that have marked its store', async () => {
  const { id, text } = await createBackupKey()
  mkdirSync(join(directory, 'encryption', id), { recursive: true })
  const sets = ['node.data_dir=data', 'backup.directory=.']
  const withKey = configOf(...sets, 'backup.encryption_key_file=backup.key')
  await expect(checkBackupStore(configOf(...sets), signal)).rejects.toThrow(`is encrypted with the key ${id}`)
  await expect(checkBackupStore(withKey, signal)).rejects.toMatchObject({ code: 'KEY_MISSING' })
  writeFileSync(join(directory, 'backup.key'), text, { mode: 0o600 })
  expect(await checkBackupStore(withKey, signal)).toMatchObject({ status: 'ok', message: expect.stringContaining(id) })
})

test('a bucket must take an entry, which is deleted again', async () => {
  const keys = {
    bucket: 'backups',
    endpoint: `http://127.0.0.1:${port}`,
    region: 'here',
    access_key_id: 'id',
    secret_access_key: 'secret',
  }
  const config = configOf(...Object.entries(keys).map(([key, value]) => `backup.s3_${key}=${value}`))
  expect((await checkBackupStore(config, signal)).status).toBe('ok')
  expect(bucket.methods).toEqual(['GET', 'PUT', 'DELETE', 'GET'])
  bucket.headers = { 'x-guploader-uploadid': 'id' }
  const softly = { status: 'warning', message: expect.stringContaining('soft deletion') }
  expect(await checkBackupStore(config, signal)).toMatchObject(softly)
  bucket.status = 403
  await expect(checkBackupStore(config, signal)).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
})
