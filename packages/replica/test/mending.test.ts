import { type SharedLogRequest, sharedLogName } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { answerPeer } from '../src/shared-log/answer-peer.js'
import { Mending } from '../src/shared-log/mending.js'
import { OpenLog } from '../src/shared-log/open-log.js'
import type { Stand } from '../src/shared-log/sleeper-host.js'

const VOTERS = ['own', 'b', 'c']
const LOG = { id: 'log/1/x', stored: { name: sharedLogName(VOTERS), voters: VOTERS } } as unknown as OpenLog
const logger = { debug: () => undefined, warn: () => undefined }

const asleep = (index: number, over: Partial<Stand['sleep']> = {}): Stand => ({
  index,
  sleep: { id: 'one', run: 1, log: LOG.stored.name, mayPledge: true, isWritten: true, ...over },
})

/** Three nodes whose replicas are at index 5, unless `stands` has another place for `NODE NAME`. */
const network = (count: number, stands: Record<string, Stand>) => {
  const names = Array.from({ length: count }, (_, at) => `app_${String(at).padStart(6, '0')}`)
  const seen = { requests: 0, fileReads: 0, fetched: [] as string[], woken: [] as string[] }
  const state = { members: VOTERS, connected: ['b', 'c'], stopped: ['b', 'c'], failing: [] as string[] }
  const standOf = (node: string) => async (name: string, readsFiles: boolean) => {
    seen.fileReads += Number(readsFiles)
    return stands[`${node} ${name}`] ?? asleep(5)
  }
  const ask = async (node: string, request: SharedLogRequest): Promise<unknown> => {
    seen.requests += 1
    if (request.type === 'offer' && state.failing.includes(node)) throw new Error('the transfer has failed')
    if (request.type === 'offer') return { node }
    const own = {
      sleepers: { standOf: standOf(node) },
      byId: () => LOG,
      hasStopped: () => state.stopped.includes(node),
    }
    return answerPeer(own as never, request)
  }
  const takeNewer = async (name: string, source: { offer(): Promise<{ node: string }> }): Promise<void> => {
    const key = `${(await source.offer()).node} ${name}`
    seen.fetched.push(key)
    stands[`own ${name}`] = asleep(stands[key]?.index ?? 5)
  }
  const databases = (_: string, { after, limit }: { after: string; limit: number }) => {
    const start = after === '' ? 0 : Number(after.slice(4)) + 1
    const decree = { replicas: VOTERS.map((peerId) => ({ peerId })) }
    return names.slice(start, start + limit).map((name) => ({ name, decree }))
  }
  const mending = new Mending({
    logger,
    peers: { ask },
    sleepers: { standOf: standOf('own'), takeNewer },
    network: { peerId: 'own', connectedPeers: () => state.connected },
    gates: { pass: async (name: string) => seen.woken.push(name) },
    coordinator: {
      databases,
      ownReplica: () => ({ stopped: {} }),
      get roster() {
        return { members: state.members.map((peerId) => ({ peerId })) }
      },
    },
  } as never)
  return { seen, state, catchUp: (isFinal: boolean) => mending.catchUp(LOG, isFinal) }
}

test('100,000 sleepers are compared in pages, and only those that lag are read', async () => {
  const { seen, catchUp } = network(100_000, {
    'b app_000000': asleep(6),
    'c app_000000': asleep(7),
    'c app_099999': { index: 6 },
    'b app_000001': asleep(9, { id: 'later', run: 2 }),
    'b app_000002': asleep(9, { id: 'later', run: 2, isWritten: false }),
    'b app_000003': asleep(2, { id: 'earlier', run: 0 }),
    'own app_000004': asleep(2, { log: 'another' }),
  })
  expect(await catchUp(false)).toBe(true)
  expect(seen).toEqual({
    requests: 402,
    fileReads: 6,
    fetched: ['c app_000000', 'c app_099999'],
    woken: ['app_000001'],
  })
})

test('a comparison needs a majority, and each newer file', async () => {
  const { state, catchUp } = network(2, { 'b app_000001': asleep(6) })
  state.connected = []
  expect(await catchUp(false)).toBe(false)
  Object.assign(state, { connected: ['b'], failing: ['b'] })
  expect(await catchUp(false)).toBe(false)
  state.failing = []
  expect(await catchUp(false)).toBe(true)
})

test('after the loss of a log, it waits until each voter that is still a member has stopped that log', async () => {
  const { seen, state, catchUp } = network(1, { 'c app_000000': asleep(6) })
  state.stopped = ['b']
  expect([await catchUp(true), seen.fetched]).toEqual([false, []])
  state.members = ['own', 'b']
  expect([await catchUp(true), seen.fetched]).toEqual([true, []])
  Object.assign(state, { members: VOTERS, stopped: ['b', 'c'] })
  expect([await catchUp(true), seen.fetched]).toEqual([true, ['c app_000000']])
})

test('another node reads an entry that is damaged here, and the local replica of the log is verified once', async () => {
  const [asked, entries] = [[] as unknown[], [{ number: 4 }]]
  const log = new OpenLog(
    {
      ...{ logger, dispatch: () => undefined, isIdle: () => true, gates: { isClosed: () => true } },
      network: { connectedPeers: () => ['b', 'c'] },
      coordinator: { database: () => undefined, ask: async (request: unknown) => asked.push(request) },
      replicaOf: () => ({ lease: async () => ({ file: {} }) }),
      reader: {
        read: async ({ statement }: { statement: { sql: string } }) => ({
          rows: statement.sql.includes('body') ? '[["damaged"]]' : '[[4,0]]',
        }),
      },
      peers: { ask: async (node: string) => (node === 'c' ? entries : Promise.reject(new Error('it is down'))) },
    } as never,
    LOG,
  )
  log.open()
  log.close()
  expect([await log.read(3, 1), await log.read(3, 1)]).toEqual([entries, entries])
  expect(asked).toEqual([{ kind: 'verify', name: LOG.stored.name, scrub: 'now' }])
})
