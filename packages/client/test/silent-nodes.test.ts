import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { createNetwork, decodeMessage, encodeMessage, generateNetworkKey } from '@dbcluster/network'
import { afterEach, expect, test } from '@jest/globals'
import { createClientOver } from '../src/index.js'
import { NodeTransport } from '../src/libp2p/transport.js'
import { Backend, gate } from './support/backend.js'
import { fault, SILENT, startNode } from './support/node.js'

const SILENCE_MS = 600
const networkKey = generateNetworkKey()
const cleanups: (() => unknown)[] = []

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

const until = async (condition: () => boolean): Promise<void> => {
  while (!condition() && cleanups.length > 0) await pause(10)
}

const resultOf = (name: string) => ({ columns: ['name'], rows: [[name]], rowsAffected: 1, lastInsertId: 1 })

/** A node behind a relay that can hold all bytes back, as a frozen machine does. */
const startFreezable = async (name: string) => {
  const backend = new Backend()
  backend.answer = () => resultOf(name)
  const node = await startNode(networkKey, backend)
  const sockets: Socket[] = []
  const relay = createServer({ noDelay: true }, (near) => {
    const far = connect({ port: Number(node.multiaddrs()[0]?.split('/')[4]), host: '127.0.0.1', noDelay: true })
    near.on('data', (bytes) => far.write(bytes)).on('error', () => undefined)
    far.on('data', (bytes) => near.write(bytes)).on('error', () => undefined)
    sockets.push(near, far)
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  const all = (action: 'pause' | 'resume' | 'destroy') => (): void => {
    for (const socket of sockets) socket[action]()
  }
  cleanups.push(
    () => node.stop(),
    () => relay.close(),
    all('destroy'),
  )
  const address = `/ip4/127.0.0.1/tcp/${(relay.address() as AddressInfo).port}/p2p/${node.peerId}`
  return { backend, address, peerId: node.peerId, freeze: all('pause'), thaw: all('resume') }
}

/** Two nodes, and a client that knows which one leads. */
const start = async () => {
  const [leader, other] = [await startFreezable('leader'), await startFreezable('other')]
  const replicas = [leader, other].map(({ peerId }) => ({ peerId, multiaddrs: [] }))
  for (const { backend } of [leader, other]) {
    const serve = backend.serve.bind(backend)
    backend.meta = { servedBy: leader.peerId, durationMs: 1 }
    backend.serve = async (request) =>
      request.operation.op === 'locate' ? { result: { replicas }, meta: backend.meta } : serve(request)
  }
  const bootstrapPeers = [leader.address, other.address]
  const init = { mode: 'client', networkKey, listenAddresses: [], bootstrapPeers, silenceMs: SILENCE_MS } as const
  const network = createNetwork(init)({ logger: SILENT })
  const config = { bootstrapPeers, connectTimeoutMs: 60_000, random: () => 0 }
  const client = createClientOver(new NodeTransport({ network, decodeMessage, encodeMessage }, config))
  cleanups.push(() => client.close(), leader.thaw)
  await client.connect()
  await until(() => replicas.every(({ peerId }) => network.health(peerId).state === 'healthy'))
  const db = await client.database('users')
  const read = async () => (await db.query<{ name: string }>('S')).rows[0]?.name
  await until(() => network.stats().requestsInFlight === 0)
  await read()
  for (const { backend } of [leader, other]) backend.requests.length = 0
  return { leader, other, db, read, isSilent: () => network.health(leader.peerId).silent === true }
}

test('a waiting read and new writes go to another node, a sent write waits, and the node is used again', async () => {
  const { leader, other, db, read, isSilent } = await start()
  leader.freeze()
  const sent = db.execute('sent')
  expect(await read()).toBe('other')
  await db.execute('new')
  leader.thaw()
  expect((await sent).meta.attempts).toBe(1)
  expect(other.backend.operations).toMatchObject([{ op: 'query' }, { statement: { sql: 'new' } }])
  expect(isSilent()).toBe(false)
  expect(await read()).toBe('leader')
})

test('a stalled node still serves the requests that no other node can', async () => {
  const { leader, other, db, read } = await start()
  other.backend.answer = () => Promise.reject(fault('DATABASE_UNAVAILABLE'))
  leader.freeze()
  const reading = read()
  await until(() => other.backend.requests.length >= 2)
  const writing = db.execute('I')
  await until(() => other.backend.operations.slice(0, -1).some(({ op }) => op === 'execute'))
  leader.thaw()
  expect(await reading).toBe('leader')
  expect((await writing).meta.attempts).toBe(2)
})

test('probes go on after a request has timed out, until the node responds', async () => {
  const { leader, db, isSilent } = await start()
  leader.freeze()
  await expect(db.execute('I', [], { timeoutMs: 50 })).rejects.toThrow()
  await until(isSilent)
  leader.thaw()
  await until(() => !isSilent())
})

test('a slow read stays on a node that answers probes, also when the client itself stalls', async () => {
  const { leader, other, read } = await start()
  const slow = gate<unknown>()
  leader.backend.answer = () => slow.promise
  const reading = read()
  await pause(2 * SILENCE_MS)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * SILENCE_MS)
  await pause(SILENCE_MS / 2)
  slow.open(resultOf('leader'))
  expect(await reading).toBe('leader')
  expect(other.backend.requests).toEqual([])
})
