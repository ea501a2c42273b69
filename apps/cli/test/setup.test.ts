import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadGatewayConfig, loadNodeConfig, loadSharedSettings } from '@dbcluster/config'
import { createSecret, formatToken } from '@dbcluster/join'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { chooseDataDir } from '../src/connection/choose-data-dir.js'
import { askBackups } from '../src/setup/ask-backups.js'
import { type HttpOptions, httpSettings } from '../src/setup/http-settings.js'
import { init } from '../src/setup/init.js'
import { joinNetwork } from '../src/setup/join.js'
import { Machine } from '../src/setup/machine.js'
import { offerRqlite } from '../src/setup/offer-rqlite.js'
import { machineSettings, NETWORK_SETTINGS, renderConfig } from '../src/setup/render-config.js'
import { dropIn, requireVisible } from '../src/setup/service.js'
import { Target } from '../src/setup/target.js'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-setup-'))
  jest.spyOn(process.stderr, 'write').mockReturnValue(true)
})
afterEach(() => {
  jest.restoreAllMocks()
  rmSync(directory, { recursive: true })
})

const targetOf = (setup = 'init', dataDir = 'data'): Target =>
  new Target(
    { role: 'node', setup, directory },
    { dataDir, config: 'node.yaml', set: [], service: false, doctor: false },
  )

const configOf = (text: string) => loadNodeConfig({ text, directory: '/' })

test('a directory with anything in it is refused, but not a new file system', async () => {
  mkdirSync(join(directory, 'data/lost+found'), { recursive: true })
  expect(await targetOf().checkUnused()).toBe(false)
  writeFileSync(join(directory, 'data/notes.txt'), '')
  await expect(targetOf().write(async () => undefined)).rejects.toMatchObject({ code: 'CONFLICT' })
  expect(readdirSync(join(directory, 'data'))).toEqual(['lost+found', 'notes.txt'])
})

test('only the same setup continues with the keys of an unfinished one, and none after its end', async () => {
  const target = targetOf('join A')
  await target.write(async () => undefined)
  expect(await targetOf('join B').checkUnused()).toBe(false)
  await target.write(() => target.install(`node: { data_dir: ${target.dataDir} }`, { 'network.key': 'key' }))
  await expect(targetOf('join B').checkUnused()).rejects.toMatchObject({ code: 'CONFLICT' })
  expect(await target.checkUnused()).toBe(true)
  await target.finish()
  await expect(target.checkUnused()).rejects.toMatchObject({ code: 'CONFLICT' })
})

test('the user of a service can pass through the folders that a setup makes, whatever the umask', async () => {
  const umask = process.umask(0o077)
  await targetOf('init', 'srv/db/data')
    .write(async () => undefined)
    .finally(() => process.umask(umask))
  const modes = ['', 'srv', 'srv/db', 'srv/db/data'].map((path) => statSync(join(directory, path)).mode & 0o777)
  expect(modes).toEqual([0o700, 0o755, 0o755, 0o700])
})

test('a backup key that a repeated setup replaces is kept beside the new one', async () => {
  const target = targetOf()
  for (const text of ['first', 'first', 'second']) await target.install('{}', { 'backup.key': text })
  const texts = readdirSync(target.keyFile('')).map((name) => readFileSync(target.keyFile(name), 'utf8'))
  expect(texts).toEqual(['second', 'first'])
})

test('the configuration of a node with another directory is refused, and an own one is kept beside the new', async () => {
  const old = `node: { data_dir: ${join(directory, 'data')}, zone: a }`
  writeFileSync(join(directory, 'node.yaml'), old)
  await expect(targetOf('join A', 'other').checkUnused()).rejects.toMatchObject({ code: 'CONFLICT' })
  await targetOf().install('{}', {})
  const aside = readdirSync(directory).filter((name) => name.endsWith('.old'))
  expect(aside.map((name) => readFileSync(join(directory, name), 'utf8'))).toEqual([old])
})

test('a new network keeps idle databases awake for long, and lets one app have all that fit', () => {
  const { config } = configOf(renderConfig(targetOf(), NETWORK_SETTINGS, []))
  expect(config).toMatchObject({ database: { hibernationTimeoutMs: 900_000 }, limits: { databasesPerApp: 200_000 } })
})

test('the configuration serves HTTP, founds no network, fits the machine, and keeps an odd path as it is', async () => {
  const target = targetOf('init', 'a "b": #c\nlog: {}')
  const http = httpSettings('node', { address: '127.0.0.1', set: [] }, directory)
  const own = [...(await machineSettings(target, '127.0.0.1', [])), ...http]
  const { config, warnings } = configOf(renderConfig(target, own, []))
  expect(warnings).toEqual([])
  expect(config).toMatchObject({
    node: { dataDir: target.dataDir, listenAddresses: ['/ip4/127.0.0.1/tcp/4001'] },
    http: { listen: { host: '127.0.0.1', port: 8080 } },
    discovery: { mayFound: false },
  })
  expect(config.database.maxDatabases).toBeGreaterThan(100)
  const serviceConfig = target.configFile
  await target.install(renderConfig(target, await machineSettings(target, '127.0.0.1', []), []), {})
  expect(await chooseDataDir({ directory, clustersFolder: directory, serviceConfig }, undefined)).toBe(target.dataDir)
})

test('init and join refuse plain HTTP beyond loopback, before they write a file or use a token', async () => {
  const options = { dataDir: 'data', config: 'own.yaml', service: false, doctor: false, address: '127.0.0.1' }
  const environment = { directory, clustersFolder: directory, programs: { command: '', node: '' } }
  const refused = { code: 'CONFIG_INVALID', hint: expect.stringContaining('--plain-http') }
  const tokenOf = (role: 'node' | 'gateway'): string =>
    formatToken({ role, inviter: '/ip4/127.0.0.1/tcp/0', networkId: 'a'.repeat(32), secret: createSecret() })
  const set = ['http.listen=0.0.0.0:8080']
  await expect(init({ ...options, set, app: 'shop' }, environment)).rejects.toMatchObject(refused)
  await expect(joinNetwork(tokenOf('node'), { ...options, set }, environment)).rejects.toMatchObject(refused)
  const ofGateway = { ...options, set: ['gateway.listen=[::]:8080'] }
  await expect(joinNetwork(tokenOf('gateway'), ofGateway, environment)).rejects.toMatchObject(refused)
  expect(readdirSync(directory)).toEqual([])
})

test.each(['node', 'gateway'] as const)('beyond loopback, a %s serves HTTPS, or plain HTTP by choice', (role) => {
  const target = new Target({ role, setup: 'join', directory }, { set: [], service: false, doctor: false })
  const served = (address: string, choice: HttpOptions) => {
    const text = renderConfig(target, httpSettings(role, { ...choice, address, set: [] }, directory), [])
    return role === 'node' ? configOf(text).config.http : loadGatewayConfig({ text, directory }).config.gateway
  }
  expect(served('::1', {})).toMatchObject({ listen: { host: '::1' }, tls: undefined })
  expect(served('10.0.0.1', { plainHttp: true })).toMatchObject({ listen: { host: '0.0.0.0' }, tls: undefined })
  expect(served('fd00::1', { tlsCert: 'chain.pem', tlsKey: 'key.pem' })).toMatchObject({
    listen: { host: '::', port: 8080 },
    tls: { certFile: join(directory, 'chain.pem'), keyFile: join(directory, 'key.pem') },
  })
  for (const address of ['10.0.0.1', 'db.example.com', '127.example.com'])
    expect(() => served(address, {})).toThrow('plain HTTP')
  expect(() => served('10.0.0.1', { tlsCert: 'chain.pem' })).toThrow('tls_key_file')
})

test.each(['discovery.may_found=true', 'node.data_dir=/x', 'databse.balance=true', 'http.processes=many'])(
  '--set %s is refused',
  (set) => {
    expect(() => renderConfig(targetOf(), [], [set])).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }))
  },
)

test.each(['0.0.0.0', '192.0.2.1'])('%s is not an address of this machine', async (address) => {
  await expect(machineSettings(targetOf(), address, [])).rejects.toMatchObject({ code: 'CONFIG_INVALID' })
})

test('the secrets of a bucket go into files, which a node shares with its settings', async () => {
  writeFileSync(join(directory, 'secret'), 'of the bucket')
  const target = targetOf()
  const store = 'https://s3.eu-west-1.amazonaws.com/safe/db/main'
  const options = { backupStore: store, backupKey: 'new', s3AccessKeyId: 'id', s3SecretFile: 'secret' }
  const { settings, secrets } = await askBackups(options, target, directory)
  expect(secrets).toEqual({ 's3-secret.key': 'of the bucket', 'backup.key': expect.stringContaining('AGE-SECRET-KEY') })
  const jwt = 'auth.jwt=[{algorithm: EdDSA, key_file: issuer.pem}, {algorithm: EdDSA, jwks: "https://id.test/keys"}]'
  const text = renderConfig(target, settings, [jwt, 'node.zone=a', 'http.max_body=1MiB', 'http.processes=2'])
  expect(configOf(text).config.backup?.store).toMatchObject({
    s3: { bucket: 'safe', prefix: 'db/main', region: 'eu-west-1' },
  })
  const shared = loadSharedSettings({ text, directory })
  expect(shared.nodeFiles.map(({ file }) => file)).toEqual([
    ...['backup.key', 's3-secret.key'].map((name) => target.keyFile(name)),
    join(directory, 'issuer.pem'),
  ])
  expect([...new Set(shared.node.map(({ path }) => path[0]))]).toEqual(['auth', 'backup', 'http'])
  expect(shared.gateway).toEqual([{ path: ['gateway', 'max_body'], value: '1MiB' }])
})

test.each([
  { backupStore: 's3://bucket' },
  { backupStore: 'https://id:password@s3.test/bucket' },
  { backupStore: 'https://s3.test/bucket', s3AccessKeyId: '', s3SecretFile: '/dev/null' },
  { backupStore: 'none', backupKey: 'new' },
  { backupStore: 'backups', backupKey: 'missing.key' },
])('%j is refused', async (options) => {
  await expect(askBackups(options, targetOf(), directory)).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: expect.not.stringContaining('password'),
  })
})

test('a path stays one value in a unit', () => {
  expect(dropIn('/var/lib/dbcluster', ['/a b/100%"\nUser=root'])).toBe(
    '[Service]\nReadWritePaths="-/a b/100%%\\"\\nUser=root"\n',
  )
})

test('a service gets the keys that root has written into another data directory', () => {
  expect(dropIn('/srv/$a 100%', [])).toBe('[Service]\nExecStartPre=-+/bin/chown -R dbcluster: "/srv/$$a 100%%/keys"\n')
})

test('a directory that the units hide is refused', () => {
  for (const hidden of ['/home', '/root', '/run/user/0/db', '/tmp', '/var/tmp/db'])
    expect(() => requireVisible(hidden, '--data-dir')).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }))
  for (const visible of ['/var/lib/dbcluster', '/homes/db', '/srv/tmp']) requireVisible(visible, '--data-dir')
})

test('a backup directory that the units hide is refused before a service gets any file', async () => {
  const target = targetOf()
  writeFileSync(target.configFile, 'backup:\n  directory: /var/tmp/backups\n')
  const options = { set: [], service: true, doctor: false }
  const service = { handOver: jest.fn(async () => ({})) }
  await expect(new Machine(target, options, { command: '', node: '' }, service as never).check()).rejects.toMatchObject(
    {
      message: expect.stringContaining('a service would not see /var/tmp/backups'),
    },
  )
  expect(service.handOver).not.toHaveBeenCalled()
})

test('rqlite is installed only on request, and only if the node would find none', async () => {
  const [command, calls] = [join(directory, 'command.cjs'), join(directory, 'calls')]
  const offer = (text: string, options = {}) => offerRqlite(text, options, { programs: { command, node: '' } })
  jest.replaceProperty(process, 'env', { PATH: directory })
  writeFileSync(command, 'process.exit(1)')
  await offer('{}', { installRqlite: false })
  await offer('rqlite: { path: /opt/rqlited }', { installRqlite: true })
  await expect(offer('{}', { installRqlite: true })).rejects.toMatchObject({ code: 'RQLITED_NOT_FOUND' })
  writeFileSync(command, `require('fs').appendFileSync(${JSON.stringify(calls)}, process.argv.slice(2).join(' '))`)
  await offer('{}', { installRqlite: true })
  writeFileSync(join(directory, 'rqlited'), 'a program', { mode: 0o755 })
  await offer('{}', { installRqlite: true })
  expect(readFileSync(calls, 'utf8')).toBe('rqlite install')
})
