import {
  type ClientResponse,
  DbClusterError,
  decodeMessage,
  encodeWithBody,
  isJsonMessage,
  type JsonRows,
  type Operation,
  RAW_MAX_CHARS,
  type RawForms,
  type WriteResult,
} from '@dbcluster/protocol'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { elapse, leasedNodes, NAME, PERIOD_MS, READ, WRITE } from './support/leased-nodes.js'
import { CREDENTIAL } from './support/world.js'

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }))
afterEach(() => void jest.useRealTimers())

/** Its bodies are only the SQL. */
const FORM = {
  read: (sql: string, head: { op: 'query' | 'execute'; database: string }): Operation => ({
    ...head,
    statement: { sql },
  }),
  written: ({ rowsAffected }: WriteResult) => `changed ${rowsAffected}`,
  write: ({ rows }: JsonRows) => `rows\n${rows}`,
}
const FORMS: RawForms = { libsql: FORM, plain: FORM, tagged: FORM }
const RAW = { form: 'libsql', body: 'SELECT a FROM t' } as const
const ABOUT = { credential: CREDENTIAL, requestId: 'r', timeoutMs: 5_000 }

/** The leader has just written 2, and the follower's file still has 1. */
const afterWrite = async (formsOf = (_peerId: string): RawForms => FORMS) => {
  const counted: unknown[] = []
  const optional = (peerId: string) => ({
    rawForms: formsOf(peerId),
    usage: { count: (_: unknown, request: object) => counted.push({ peerId, ...request }), countRequest: jest.fn() },
  })
  const nodes = leasedNodes({ optional })
  await nodes.write()
  counted.length = 0
  const request = jest.spyOn(nodes.follower.components.network, 'request')
  const readRaw = async (): Promise<ClientResponse> => {
    const { response } = nodes.follower.service.answer('follower', { ...ABOUT, operation: READ, raw: RAW })
    await elapse(100)
    return response
  }
  return { ...nodes, counted, readRaw, sent: () => request.mock.calls.map(([, , payload]) => Buffer.from(payload)) }
}
type Nodes = Awaited<ReturnType<typeof afterWrite>>

describe('a read that a follower forwards as it came', () => {
  test('gets the body of its response from the leader, and leaves its credential behind', async () => {
    const { readRaw, sent } = await afterWrite()
    expect(await readRaw()).toMatchObject({ result: { body: 'rows\n[[2]]' }, meta: { servedBy: 'leader' } })
    expect(sent().map(String)).toEqual([expect.stringMatching(/^\{"principal":.*\nSELECT a FROM t$/)])
    expect(String(sent()[0])).not.toContain(CREDENTIAL)
  })

  test('counts once for the usage, at the first node, with its rows and the time of SQLite', async () => {
    const { readRaw, counted } = await afterWrite()
    await readRaw()
    expect(counted).toMatchObject([{ peerId: 'follower', statements: [{ rowsReturned: 1, ownMs: 3 }] }])
  })

  test('counts for the load of the node that it has reached', async () => {
    const { readRaw, leader } = await afterWrite()
    const countRequest = jest.fn()
    Object.assign(leader.components.replicas.get(NAME) ?? {}, { leadership: { countRequest } })
    await readRaw()
    expect(countRequest.mock.calls).toEqual([['follower', 1]])
  })

  test.each<[string, (nodes: Nodes) => unknown]>([
    [
      'is cut off, so that another node may have written',
      ({ faults }) => {
        faults.silent = ['leader']
        return elapse(PERIOD_MS)
      },
    ],
    ['stops', ({ leader }) => leader.service.drain()],
    ['has released the file', ({ leader }) => leader.service.releaseFile('/leader')],
    ['has closed the gate', ({ leader }) => leader.node.gates.close(NAME)],
    ['knows of a deletion', ({ leader, record }) => leader.records.set(NAME, { ...record, deleted: true })],
  ])("does not take the short way when the leader's node %s", async (_, happen) => {
    const nodes = await afterWrite()
    await happen(nodes)
    const readNow = jest.spyOn(nodes.leader.components.reader as unknown as { readNow(): unknown }, 'readNow')
    void nodes.readRaw()
    await elapse(100)
    expect([nodes.sent().length > 0, readNow.mock.calls]).toEqual([true, []])
  })
})

describe('a write that a follower forwards as it came', () => {
  const writeRaw = async ({ follower }: Nodes): Promise<ClientResponse> => {
    const raw = { form: 'libsql', body: 'UPDATE t SET a = a + 1' } as const
    const { response } = follower.service.answer('follower', { ...ABOUT, operation: WRITE, raw })
    await elapse(100)
    return response
  }

  test('gets the body of its response, and counts once with its rows', async () => {
    const nodes = await afterWrite()
    expect(await writeRaw(nodes)).toMatchObject({ result: { body: 'changed 1' } })
    expect(nodes.counted).toMatchObject([{ peerId: 'follower', statements: [{ rowsChanged: 1 }] }])
  })

  test('is repeated as an operation if the other node has applied nothing', async () => {
    const read = (): never => {
      throw new DbClusterError('NOT_REPLICA', 'the replica has gone')
    }
    const nodes = await afterWrite((peerId) => (peerId === 'leader' ? { ...FORMS, libsql: { ...FORM, read } } : FORMS))
    expect(await writeRaw(nodes)).toMatchObject({ result: { rowsAffected: 1 }, meta: { attempts: 2 } })
    expect(nodes.files.leader).toBe(3)
  })

  test('is not repeated after a lost response', async () => {
    const nodes = await afterWrite()
    const { network } = nodes.follower.components
    jest.spyOn(network, 'request').mockImplementation(async (_to, _protocol, payload) => {
      await nodes.leader.service.handleForward({ from: 'follower', payload, signal: new AbortController().signal })
      throw new DbClusterError('TIMEOUT', 'no response', { details: { outcome: 'unknown' } })
    })
    expect(await writeRaw(nodes)).toMatchObject({ error: { code: 'OUTCOME_UNKNOWN' } })
    expect(nodes.files.leader).toBe(3)
  })
})

describe('an operation that a follower forwards', () => {
  test.each([
    ['JSON with plain values', ['a\n"b"', 1.5, null], true],
    ['CBOR with a blob', [Uint8Array.of(1)], false],
    ['CBOR with a bigint', [2n ** 60n], false],
    ['CBOR with a long text', ['x'.repeat(1_000)], false],
    ['CBOR with many values', Array(2_000).fill(1), false],
  ])('is %s', async (_, args, isJson) => {
    const { follower, leader, sent } = await afterWrite()
    const answer = jest.spyOn(leader.service, 'handleForward')
    const statement = { sql: `DELETE FROM t WHERE a = ?${args.length}`, args }
    const operation = { op: 'execute', database: 'users', statement } as const
    const { response } = follower.service.answer('follower', { ...ABOUT, operation })
    await elapse(100)
    expect(await response).toMatchObject({ result: { rowsAffected: 1 }, meta: { attempts: 1 } })
    const [request = Buffer.of()] = sent()
    expect(isJson ? JSON.parse(String(request)) : decodeMessage(request)).toMatchObject({
      request: { operation: { statement } },
    })
    expect(answer).toHaveBeenCalledTimes(1)
    expect(isJsonMessage((await answer.mock.results[0]?.value) as Uint8Array)).toBe(isJson)
  })
})

describe('a body from a gateway', () => {
  const send = async (payload: Uint8Array) => {
    const { leader } = await afterWrite()
    const answer = await leader.service.handleClient({ from: 'app', payload, signal: new AbortController().signal })
    return isJsonMessage(answer) ? Buffer.from(answer).toString() : decodeMessage(answer)
  }
  const HEAD = { ...ABOUT, form: 'libsql', op: 'query', database: 'users' }

  test('gets the body of its response', async () => {
    expect(await send(encodeWithBody(HEAD, RAW.body))).toMatch(/^\{"ok":true.*\nrows\n\[\[2\]\]$/)
  })

  test.each([
    ['a wrong credential', { credential: 'wrong' }, RAW.body, 'UNAUTHENTICATED'],
    ['a principal', { principal: { app: 'app', scope: 'admin', subject: 's' } }, RAW.body, 'INVALID_REQUEST'],
    ['an unknown form', { form: 'constructor' }, RAW.body, 'INVALID_REQUEST'],
    ['another operation', { op: 'deleteDatabase' }, RAW.body, 'INVALID_REQUEST'],
    ['the name of another app', { database: '../other_users' }, RAW.body, 'INVALID_NAME'],
    ['too many characters', {}, RAW.body.padEnd(RAW_MAX_CHARS + 1), 'INVALID_REQUEST'],
    ['a write', {}, 'DELETE FROM t', 'SQL_NOT_A_READ'],
  ])('is refused with %s', async (_, more, body, code) => {
    expect(await send(encodeWithBody({ ...HEAD, ...more }, body))).toMatchObject({ error: { code } })
  })

  test.each(['{', '{}', '{"a"\n1'])('is refused without a line of JSON: %j', async (text) => {
    expect(await send(Buffer.from(text))).toMatchObject({ error: { code: 'INVALID_REQUEST' } })
  })
})
