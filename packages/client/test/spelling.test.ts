import { expect, test } from '@jest/globals'
import { type Client, createClientOver, type ListPage, type Operation, type Transport } from '../src/index.js'

const TIME = '2030-01-31T00:00:00.000Z'

const clientThatGets = (result: object, sent: Operation[] = []): Client => {
  const call = async (operation: Operation): Promise<unknown> => {
    sent.push(operation)
    return { result: Object.freeze(result) }
  }
  return createClientOver({ call } as unknown as Transport)
}

test('a result has both spellings at any depth, also in a copy and in JSON', async () => {
  const result = { silent_nodes: [], databases: [{ replicas_up: 3, last_query: null }] }
  const page = await clientThatGets(result).databases.page()
  const [first] = page.databases
  expect([page.silentNodes, first?.replicasUp, first?.replicas_up, first?.lastQuery]).toEqual([[], 3, 3, null])
  const databases = [{ replicas_up: 3, replicasUp: 3, last_query: null, lastQuery: null }]
  for (const copy of [{ ...page }, JSON.parse(JSON.stringify(page))])
    expect(copy).toEqual({ silent_nodes: [], silentNodes: [], databases })
})

test.each(['maxSize', 'max_size'])('a setting that is changed as %s in a result or its copy is sent', async (name) => {
  const sent: Operation[] = []
  const db = await clientThatGets({ max_size: 1 }, sent).database('a')
  for (const settings of [await db.settings(), { ...(await db.settings()) }, structuredClone(await db.settings())]) {
    await db.changeSettings(Object.assign(settings, { [name]: 2 }))
    expect(sent.at(-1)).toEqual({ op: 'changeSettings', database: 'a', max_size: 2 })
  }
})

test.each(['expires_at', 'expiresAt'] as const)(
  'a copy of the settings gives another database no expiry if %s is unset or left out',
  async (name) => {
    const read = { max_size: 1, expires_at: TIME }
    const settings = await (await clientThatGets(read).database('a')).settings()
    const { [name]: _, ...rest } = settings
    const sent: Operation[] = []
    for (const [copy, expected] of [
      [{ ...settings, [name]: null }, { expires_at: null }],
      [{ ...settings, [name]: undefined }, {}],
      [rest, {}],
    ] as const) {
      const { database } = await clientThatGets({ expires_at: null }, sent).databases.create('b', { settings: copy })
      expect(sent.at(-1)).toHaveProperty('settings', { max_size: 1, ...expected })
      await database.changeSettings(copy)
      expect(sent.at(-1)).toEqual({ op: 'changeSettings', database: 'b', max_size: 1, ...expected })
    }
  },
)

test('a page that a program of an earlier release has built still has the exported type', async () => {
  const page: ListPage<string> = { databases: [], next_cursor: null }
  expect(await clientThatGets(page).databases.listPage()).toMatchObject({ ...page })
})

test('results that the SDK puts together have camel case too', async () => {
  const job = { phase: 'done', is_new: true, left_out: ['a'], erased: { other_networks: ['b'] } }
  const client = clientThatGets({ key: { id: '1', expires_at: TIME }, expires_at: TIME, next_cursor: 'c', ...job })
  expect((await client.tokens.create('a')).expiresAt).toBe(TIME)
  expect((await client.keys.create()).expiresAt).toBe(TIME)
  expect((await client.databases.create('a', { key: true })).key?.expiresAt).toBe(TIME)
  expect((await client.databases.listPage()).nextCursor).toBe('c')
  expect((await client.databases.listPage({ match: [] })).nextCursor).toBeNull()
  expect((await client.backups.create('a')).isNew).toBe(true)
  expect((await client.databases.import('a', '')).leftOut).toEqual(['a'])
  expect((await client.databases.erase('a')).otherNetworks).toEqual(['b'])
})

test('columns, labels and arguments keep the names that the user gave them', async () => {
  const own = { user_id: '1' }
  const db = await clientThatGets({
    labels: own,
    entries: [{ args: own }],
    columns: ['user_id'],
    rows: [[1]],
  }).database('a')
  const objects = [(await db.settings()).labels, (await db.history()).entries[0]?.args, (await db.query('x')).rows[0]]
  expect(objects.map(Object.getOwnPropertyNames)).toEqual([['user_id'], ['user_id'], ['user_id']])
})

test.each([
  [
    { maxSize: 5, readOnly: null },
    { max_size: 5, read_only: null },
  ],
  [
    { max_size: 5, protected: false },
    { max_size: 5, protected: false },
  ],
  [{ maxSize: 5, max_size: 6 }, { max_size: 5 }],
  [
    { maxSize: 5, readOnli: true },
    { max_size: 5, readOnli: true },
  ],
])('the settings %j are sent as %j', async (settings, expected) => {
  const sent: Operation[] = []
  const { database } = await clientThatGets({}, sent).databases.create('a', { settings })
  await database.changeSettings({ ...settings, labels: { maxSize: 'x' } })
  expect(sent.filter(({ op }) => op !== 'settings')).toEqual([
    { op: 'create', database: 'a', call: expect.any(String), settings: expected },
    { op: 'changeSettings', database: 'a', ...expected, labels: { maxSize: 'x' } },
  ])
})
