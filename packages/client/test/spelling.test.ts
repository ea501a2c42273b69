import { OPERATION_FIELDS, type OperationName } from '@dbcluster/protocol/client'
import { expect, test } from '@jest/globals'
import { checkOptions } from '../src/check-options.js'
import { type Client, createClientOver, type Operation, type Transport } from '../src/index.js'
import { optionNames } from '../src/options.js'
import { toSnakeCase } from '../src/spelling.js'

const TIME = '2030-01-31T00:00:00.000Z'

const clientThatGets = (result: object, sent: Operation[] = []): Client => {
  const call = async (operation: Operation): Promise<unknown> => {
    sent.push(operation)
    return { result: Object.freeze(result) }
  }
  return createClientOver({ call } as unknown as Transport)
}

test('a result has only camel case, at any depth', async () => {
  const result = { silent_nodes: [], databases: [{ replicas_up: 3, p99_ms: null }] }
  const page = await clientThatGets(result).databases.page()
  expect(page).toEqual({ silentNodes: [], databases: [{ replicasUp: 3, p99Ms: null }] })
  expect(toSnakeCase(page)).toEqual(result)
})

test('settings that have passed through JSON go back unchanged, also to another database', async () => {
  const read = { max_size: 1, read_only: false, hibernation_timeout: null, expires_at: TIME, labels: { a_b: 'c' } }
  const sent: Operation[] = []
  const client = clientThatGets({ ...read, database: 'a' }, sent)
  const copy = JSON.parse(JSON.stringify(await (await client.database('a')).settings()))
  const other = await client.database('b')
  await other.changeSettings(copy)
  expect(sent.at(-1)).toEqual({ op: 'changeSettings', database: 'b', ...read })
  await other.changeSettings({ ...copy, expiresAt: null })
  expect(sent.at(-1)).toEqual({ op: 'changeSettings', database: 'b', ...read, expires_at: null })
})

test.each([
  [{ max_size: 5 }, 'maxSize'],
  [{ maxSize: 5, max_size: 5 }, 'maxSize'],
  [{ hibernation_timeout: null }, 'hibernationTimeout'],
  [{ expires_at: undefined }, 'expiresAt'],
  [{ integer_arguments: true }, 'integerArguments'],
  [{ readOnli: true }, 'readOnly'],
])('the settings %j are refused, with the name %s', async (settings: object, meant) => {
  const sent: Operation[] = []
  const client = clientThatGets({}, sent)
  const refusal = { code: 'INVALID_REQUEST', message: expect.stringContaining(`did you mean ${meant}?`) }
  await expect(client.databases.create('a', { settings })).rejects.toMatchObject(refusal)
  await expect((await client.database('a', { open: false })).changeSettings(settings)).rejects.toMatchObject(refusal)
  expect(sent).toEqual([])
})

test('each option is refused in snake case, and by its name in the HTTP API', () => {
  for (const [op, fields] of Object.entries(OPERATION_FIELDS))
    for (const [field, { option, http = field }] of Object.entries(fields)) {
      if (!option) continue
      const name = option === true ? field : option
      for (const other of [http, name.replace(/[A-Z]/g, '_$&').toLowerCase()].filter((one) => one.includes('_')))
        expect(() => checkOptions(op, { [other]: 1 }, optionNames(op as OperationName, {}))).toThrow(`mean ${name}?`)
    }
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
    { maxSize: 5, colour: true },
    { max_size: 5, colour: true },
  ],
])('the settings %j are sent as %j', async (settings, expected) => {
  const sent: Operation[] = []
  const { database } = await clientThatGets({}, sent).databases.create('a', { settings })
  await database.changeSettings({ ...settings, labels: { maxSize: 'x' } })
  expect(sent).toEqual([
    { op: 'create', database: 'a', call: expect.any(String), settings: expected },
    { op: 'changeSettings', database: 'a', ...expected, labels: { maxSize: 'x' } },
  ])
})
