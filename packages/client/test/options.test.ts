import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { requestOf } from '../src/http/endpoints.js'
import {
  type Client,
  createClient,
  createClientOver,
  createHttpTransport,
  type Database,
  DbClusterError,
  type Migrations,
  type Operation,
  prepareMigrations,
  type Transport,
} from '../src/index.js'

const URL = 'http://127.0.0.1:1'
const SENT = new DbClusterError('FORBIDDEN', 'the request was sent')

let sent: Operation[]
let warnings: string[]
let client: Client
let db: Database
let migrations: Migrations

beforeEach(async () => {
  sent = []
  warnings = []
  jest.spyOn(console, 'warn').mockImplementation((text: string) => void warnings.push(text))
  const call = async (operation: Operation): Promise<unknown> => {
    sent.push(operation)
    if (operation.op === 'list') return { result: { databases: ['a'], next_cursor: null } }
    throw SENT
  }
  client = createClientOver({ call } as unknown as Transport)
  db = await client.database('shop', { open: false })
  migrations = await prepareMigrations({ '1.sql': 'CREATE TABLE t (x)' })
})

afterEach(() => void jest.restoreAllMocks())

const first = (items: AsyncIterable<unknown>): Promise<unknown> => items[Symbol.asyncIterator]().next()

/** Each method with these options. */
const CALLS = {
  createClient: (options) => createClient({ url: URL, apiKey: 'k', ...(options as object) }),
  createHttpTransport: (options) => createHttpTransport({ url: URL, ...(options as object) }),
  database: (options) => client.database('a', options),
  whoami: (options) => client.whoami(options),
  'databases.list': (options) => client.databases.list(options),
  'databases.listPage': (options) => client.databases.listPage(options),
  'databases.iterate': (options) => first(client.databases.iterate(options)),
  'databases.query': (options) => first(client.databases.query({}, 'SELECT 1', options)),
  'databases.query filters': (options) => first(client.databases.query(options, 'SELECT 1')),
  'databases.changes': (options) => first(client.databases.changes({}, options)),
  'databases.changes filters': (options) => first(client.databases.changes(options)),
  'databases.create': (options) => client.databases.create('a', options),
  'databases.create key': (options) => client.databases.create('a', { key: options }),
  'databases.page': (options) => client.databases.page({}, options),
  'databases.import': (options) => client.databases.import('a', '', options),
  'databases.delete': (options) => client.databases.delete('a', options),
  'databases.deleteAndListKeys': (options) => client.databases.deleteAndListKeys('a', options),
  'databases.erase': (options) => client.databases.erase('a', options),
  'databases.previewErasure': (options) => client.databases.previewErasure('a', options),
  'backups.list': (options) => client.backups.list(options),
  'backups.listPage': (options) => client.backups.listPage(options),
  'backups.iterate': (options) => first(client.backups.iterate(options)),
  'backups.of': (options) => client.backups.of('a', options),
  'backups.create': (options) => client.backups.create('a', options),
  'backups.check': (options) => client.backups.check('a', options),
  'backups.preview': (options) => client.backups.preview('a', options),
  'backups.restore': (options) => client.backups.restore('a', options),
  'jobs.list': (options) => client.jobs.list({}, options),
  'jobs.get': (options) => client.jobs.get('1', options),
  'jobs.cancel': (options) => client.jobs.cancel('1', options),
  'keys.create': (options) => client.keys.create(options),
  'keys.list': (options) => client.keys.list(options),
  'keys.revoke': (options) => client.keys.revoke('1', options),
  'tokens.create': (options) => client.tokens.create('a', options),
  'scrub.start': (options) => client.scrub.start(options),
  'scrub.status': (options) => client.scrub.status(options),
  'scrub.cancel': (options) => client.scrub.cancel(options),
  'network.status': (options) => client.network.status(options),
  'network.overview': (options) => client.network.overview(options),
  'network.map': (options) => client.network.map(options),
  'network.activity': (options) => client.network.activity('day', options),
  'db.execute': (options) => db.execute('x', [], options),
  'db.query': (options) => db.query('x', [], options),
  'db.watch': (options) => first(db.watch('x', [], options)),
  'db.batch': (options) => db.batch(['x'], options),
  'db.begin': (options) => db.begin(options),
  'db.transaction': (options) => db.transaction(['x'], options),
  'db.transaction function': (options) => db.transaction(async () => undefined, options),
  'db.createTable': (options) => db.createTable('x', options),
  'db.dropTable': (options) => db.dropTable('x', options),
  'db.schema': (options) => db.schema(options),
  'db.diff': (options) => db.diff('a', options),
  'databases.behind': (options) => client.databases.behind(options),
  'db.status': (options) => db.status(options),
  'db.settings': (options) => db.settings(options),
  'db.changeSettings': (options) => db.changeSettings({}, options),
  'db.usage': (options) => db.usage(options),
  'db.hibernate': (options) => db.hibernate(options),
  'db.move': (options) => db.move({ to: 'n' }, options),
  'db.wake': (options) => db.wake(options),
  'db.export': (options) => db.export(options),
  'db.history': (options) => db.history(options),
  'db.purgeHistory': (options) => db.purgeHistory(options),
  'db.branch': (options) => db.branch('a', options),
  'db.promote': (options) => db.promote('a', options),
  'transaction.execute': (options) => db.begin().execute('x', [], options),
  'transaction.batch': (options) => db.begin().batch(['x'], options),
  'transaction.commit': (options) => db.begin().commit(options),
  'transaction.rollback': (options) => db.begin().rollback(options),
  'transaction.wasCommitted': (options) => db.begin().wasCommitted(options),
  'migrations.checkRules': (options) => migrations.checkRules(options),
  'migrations.status': (options) => migrations.status(db, options),
  'migrations.statusOfAll': (options) => first(migrations.statusOfAll(client, {}, options)),
  'migrations.apply': (options) => migrations.apply(db, options),
} satisfies Record<string, (options: never) => unknown>
type Method = keyof typeof CALLS

/** Resolves if the options were accepted. */
const call = async (method: Method, options: unknown): Promise<void> => {
  try {
    await CALLS[method](options as never)
  } catch (error) {
    if (error !== SENT) throw error
  }
}

test('the table of this test has every method that takes options', () => {
  const methodsOf = (prefix: string, object: object): string[] =>
    Object.entries(Object.getOwnPropertyDescriptors(object)).flatMap(([name, { value }]) => {
      if (typeof value === 'function') return name === 'constructor' ? [] : [prefix + name]
      return value === undefined || Array.isArray(value) ? [] : methodsOf(`${name}.`, value)
    })
  const all = [
    ...methodsOf('', client),
    ...methodsOf('db.', Object.getPrototypeOf(db)),
    ...methodsOf('transaction.', Object.getPrototypeOf(db.begin())),
    ...methodsOf('migrations.', migrations),
  ]
  expect(all.filter((method) => !(method in CALLS))).toEqual(['connect', 'close', 'db.sql'])
})

const MAKES_CREDENTIAL: readonly Method[] = ['keys.create', 'tokens.create', 'databases.create key']
const OTHER_METHODS = (Object.keys(CALLS) as Method[]).filter((method) => !MAKES_CREDENTIAL.includes(method))

test.each(MAKES_CREDENTIAL)(
  '%s refuses each unknown option, which may have been meant to narrow it',
  async (method) => {
    for (const options of [{ tenant: 'acme' }, { tenant: 'acme' }, { tenant: undefined }])
      await expect(call(method, options)).rejects.toMatchObject({
        code: 'INVALID_REQUEST',
        message: expect.stringContaining('"tenant"'),
      })
    expect(sent).toEqual([])
  },
)

test('a sign-up with a key refuses an unknown option, also after a warning of it', async () => {
  await call('databases.create', { viewer: true })
  await expect(call('databases.create', { key: true, viewer: true })).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
})

test.each(OTHER_METHODS)('%s warns once of an unknown option, and goes on', async (method) => {
  const name = `own ${method}`
  await call(method, { [name]: 1 })
  await call(method, { [name]: 1 })
  expect(warnings).toEqual([expect.stringContaining(`"${name}"`)])
})

test.each<[Method, object, string]>([
  ['keys.create', { for: 'acme' }, 'database'],
  ['keys.create', { for: undefined }, 'database'],
  ['keys.create', { databse: 'acme' }, 'database'],
  ['keys.create', { expires_at: '2030-01-01' }, 'expiresAt'],
  ['keys.create', { expiresInSeconds: 60 }, 'expiresAt'],
  ['keys.create', { may_create: false }, 'mayCreate'],
  ['keys.create', { create: false }, 'mayCreate'],
  ['keys.create', { scopes: 'read' }, 'scope'],
  ['keys.create', { app: 'other' }, 'createClient({ app })'],
  ['keys.list', { for: 'acme' }, 'database'],
  ['tokens.create', { expires_in: 60 }, 'expiresInSeconds'],
  ['tokens.create', { expires: '1m' }, 'expiresInSeconds'],
  ['databases.list', { label: 'plan=pro' }, 'labels'],
  ['databases.list', { match: [], Labels: {} }, 'labels'],
  ['databases.iterate', { unhealthy: true }, 'databases.page()'],
  ['databases.query filters', { label: 'plan=pro' }, 'labels'],
  ['network.map', { label: 'plan=pro' }, 'labels'],
  ['backups.list', { deleted: true }, 'exists'],
  ['databases.create', { template: 't' }, 'from'],
  ['databases.create', { key: true, keyScope: 'read' }, 'key'],
  ['databases.create', { max_size: '1GiB' }, 'settings'],
  ['databases.create key', { expires_at: '2030-01-01' }, 'expiresAt'],
  ['databases.delete', { erase: true }, 'databases.erase()'],
  ['databases.import', { seperator: ';' }, 'separator'],
  ['backups.restore', { time: '2026-01-01', replace: true }, 'at'],
  ['backups.restore', { to: 'copy', replace: true }, 'as'],
  ['backups.restore', { position: '1.0.5' }, 'before'],
  ['backups.preview', { before: '1.0.5' }, 'at'],
  ['db.branch', { expires: '2d' }, 'expiresAt'],
  ['db.history', { min_rows: 5 }, 'minRows'],
  ['db.execute', { idempotency_key: 'k' }, 'idempotencyKey'],
  ['db.transaction', { foreign_keys: false }, 'foreignKeys'],
  ['db.transaction function', { foreignKeys: false }, 'transaction([…])'],
  ['transaction.execute', { end: 'commit' }, 'commit()'],
  ['db.query', { timeout: 5 }, 'timeoutMs'],
  ['db.watch', { after: 5 }, 'args ({ after })'],
  ['migrations.apply', { dryRun: true }, 'status()'],
  ['migrations.apply', { 'allow-drop': true }, 'allowDrop'],
  ['createClient', { App: 'shop' }, 'app'],
])('%s refuses %j, and sends nothing', async (method, options, meant) => {
  await expect(call(method, options)).rejects.toMatchObject({
    code: method === 'createClient' ? 'CONFIG_INVALID' : 'INVALID_REQUEST',
    message: expect.stringContaining(`did you mean ${meant}?`),
  })
  expect(sent).toEqual([])
})

test.each<[Method, unknown]>([
  ['keys.create', { database: undefined }],
  ['keys.create', { databases: undefined }],
  ['keys.create', 'acme'],
  ['keys.create', ['acme']],
  ['backups.restore', new Date(0)],
  ['db.transaction function', { idempotency_key: 'k' }],
  ['transaction.execute', { idempotencyKy: 'k' }],
])('%s does not take %p for no options', async (method, options) => {
  await expect(call(method, options)).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
  expect(sent).toEqual([])
})

test.each<[Method, unknown]>([
  ['keys.create', { database: undefined, databases: ['a'], name: undefined }],
  ['keys.list', { database: undefined }],
  ['db.query', { timeout: undefined, other: undefined }],
  ['databases.query', { consistency: 'strong', args: [], timeoutMs: 5 }],
  ['databases.import', { format: 'csv', replace: true, bytes: 0, requestId: 'r' }],
  ['backups.restore', { at: new Date(0), as: 'b', replace: true, network: 'n', requestId: 'r' }],
  ['db.export', { format: 'csv', table: 't', requestId: 'r' }],
  ['migrations.apply', { allowDrop: true, create: false, timeoutMs: 5 }],
  // As in names.map(client.databases.delete).
  ['databases.delete', 1],
])('%s takes %j without a warning', async (method, options) => {
  await call(method, options)
  expect(sent).not.toEqual([])
  expect(warnings).toEqual([])
})

test('the options of a restore serve its preview too', async () => {
  await call('backups.preview', { as: 'copy', at: new Date(5) })
  expect(sent).toEqual([{ op: 'previewRestore', database: 'a', atMs: 5 }])
})

test('a refused option leaves a transaction open', async () => {
  const transaction = db.begin()
  await expect(transaction.commit({ timeout: 5 } as never)).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
  expect(transaction.isOver).toBe(false)
})

test("the text 'false' does not switch an option on", async () => {
  await expect(db.history({ values: 'false' as never })).rejects.toBe(SENT)
  expect(sent).toMatchObject([{ values: 'false' }])
})

test.each([[true], [[]]])('the settings %j reach the gateway, which refuses them', async (settings) => {
  await expect(client.databases.create('a', { settings: settings as never })).rejects.toBe(SENT)
  expect(JSON.parse(requestOf(sent[0] as Operation).body as string).settings).toEqual(settings)
})
