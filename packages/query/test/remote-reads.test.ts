import { REMOTE_READS_MAX, type RemoteRead } from '@dbcluster/protocol/internal'
import { QUIET_MS } from '@dbcluster/replica'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { decodeList, encodeList } from '../src/remote/codec.js'
import { GATHER_MS, RemoteReader, WHILE_BUSY } from '../src/remote/remote-reader.js'
import { elapse, LEASE_REQUEST, leasedNodes, NAME, PERIOD_MS } from './support/leased-nodes.js'

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }))
afterEach(() => void jest.useRealTimers())

const READ: RemoteRead = { name: NAME, clusterId: 'c'.repeat(32), statement: { sql: 'SELECT a FROM t', params: [] } }

/** The leader has just written 2, and the follower's file still has 1. */
const afterWrite = async () => {
  const nodes = leasedNodes()
  await nodes.write()
  await nodes.read()
  const revoke = jest.fn(async (_path: string) => undefined)
  return {
    ...nodes,
    revoke,
    readAt: (peerId = 'leader') => nodes.follower.service.remote.read(peerId, READ),
    grant: (more = {}) => nodes.follower.service.grant({ ...LEASE_REQUEST, takesRemote: true, ...more }, { revoke }),
  }
}
type Nodes = Awaited<ReturnType<typeof afterWrite>>

describe('a remote lease', () => {
  test('names the leader until the follower has a lease of its own', async () => {
    const { grant, files, readOften } = await afterWrite()
    expect(await grant()).toMatchObject({ servedBy: 'leader', remote: { name: NAME, clusterId: READ.clusterId } })
    files.follower = 2
    await elapse(4 * QUIET_MS)
    await readOften()
    const local = await grant()
    expect([local?.servedBy, local?.remote]).toEqual(['follower', undefined])
  })

  test('ends when its node hears of a deletion before the leader does', async () => {
    const { grant, follower, record, revoke, faults } = await afterWrite()
    faults.isReady = false // so the node requests no lease of its own
    expect((await grant())?.remote).toBeDefined()
    follower.records.set(NAME, { ...record, deleted: true })
    follower.service.leases.onRecordChanged(record)
    expect(revoke.mock.calls).toEqual([['/follower']])
  })

  test('is not for strong reads, or for programs that would read the local file', async () => {
    const { grant } = await afterWrite()
    expect([await grant({ proven: true }), await grant({ takesRemote: undefined })]).toEqual([undefined, undefined])
  })
})

describe('a remote read', () => {
  test('sees the last write', async () => {
    expect(await (await afterWrite()).readAt()).toMatchObject({ rows: { rows: '[[2]]' } })
  })

  test("counts for the load of its node, as the reads of the leader's own processes do", async () => {
    const { readAt, leader } = await afterWrite()
    const countRequest = jest.fn()
    Object.assign(leader.components.replicas.get(NAME) ?? {}, { leadership: { countRequest } })
    await readAt()
    leader.service.leases.renew({ sinceMs: 0, reads: [[NAME, 'app/test', 7]] })
    await leader.service.grant({ ...LEASE_REQUEST, proven: true, requests: 9 })
    expect(countRequest.mock.calls).toEqual([
      ['follower', 1],
      [undefined, 7],
      [undefined, 9],
    ])
  })

  test('is refused by a follower', async () => {
    expect(await (await afterWrite()).readAt('third')).toBe('unavailable')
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
    ['knows of a deletion', ({ leader, record }) => leader.records.set(NAME, { ...record, deleted: true })],
  ])("is refused when the leader's node %s", async (_, happen) => {
    const nodes = await afterWrite()
    await happen(nodes)
    expect(await nodes.readAt()).toBe('unavailable')
  })

  test('is refused if the credential was checked for an earlier database of that name', async () => {
    const { follower } = await afterWrite()
    const outcome = await follower.service.remote.read('leader', { ...READ, clusterId: 'd'.repeat(32) })
    expect(outcome).toBe('unavailable')
  })

  test.each([1.5, -0, 2n ** 62n, Number.POSITIVE_INFINITY, '\uFEFFa\0', Uint8Array.of(0x5b)])(
    'keeps argument %#',
    (value) => {
      expect(decodeList(encodeList([{ params: [value] }]))).toEqual([{ params: [value] }])
    },
  )
})

describe('the reads for one node', () => {
  const setUp = (isMachineBusy = () => false) => {
    const messages: { size: number; answer: () => void; fail: (error: Error) => void }[] = []
    const request = (_peerId: string, _protocol: string, payload: Uint8Array) =>
      new Promise((resolve, fail) => {
        const names = (decodeList(payload) as RemoteRead[]).map(({ name }) => name)
        messages.push({ size: names.length, answer: () => resolve(encodeList(names)), fail })
      })
    const reader = new RemoteReader({ network: { request } as never, countTraffic: () => undefined, isMachineBusy })
    const send = (...names: string[]) => Promise.all(names.map((name) => reader.read('leader', { ...READ, name })))
    return { messages, send, sizes: (ms = 0) => elapse(ms).then(() => messages.map(({ size }) => size)) }
  }

  test('leave at once, or together after the response to the previous message', async () => {
    const { messages, send, sizes } = setUp()
    const outcomes = []
    for (const name of 'abc') {
      outcomes.push(send(name))
      expect(await sizes()).toEqual([1])
    }
    messages[0]?.fail(new Error('the stream has ended'))
    expect(await sizes()).toEqual([1, 2])
    messages[1]?.answer()
    expect(await Promise.all(outcomes)).toEqual([['unavailable'], ['b'], ['c']])
  })

  test('wait longer on a busy machine, unless they come one after the other', async () => {
    const { messages, send, sizes } = setUp(() => true)
    void send('a')
    expect(await sizes()).toEqual([1])
    void send('b')
    expect(await sizes(GATHER_MS)).toEqual([1])
    messages[0]?.answer()
    await elapse()
    void send('c')
    expect(await sizes(WHILE_BUSY.returnMs)).toEqual([1, 2])
    void send('d')
    expect(await sizes(WHILE_BUSY.gatherMs)).toEqual([1, 2, 1])
  })

  test('do not wait for a late response, and keep the limit of a message', async () => {
    const { send, sizes } = setUp()
    void send('a')
    await elapse()
    void send(...'b'.repeat(REMOTE_READS_MAX + 1))
    expect(await sizes(GATHER_MS)).toEqual([1, REMOTE_READS_MAX, 1])
  })
})
