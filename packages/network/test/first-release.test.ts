/** Peers that connect as the release 01cdc4c does. packages/dev/acceptance has a long test with its real programs. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterEach, expect, test } from '@jest/globals'
import type { ConnectionProtector, MultiaddrConnection } from '@libp2p/interface'
import { byteStream } from '@libp2p/utils'
import { MemoryDatastore } from 'datastore-core'
import { encodeFrame, FRAME, type Frame } from '../src/frames/frame.js'
import { FrameDecoder } from '../src/frames/frame-decoder.js'
import {
  ADMISSION_PROTOCOL,
  type AllowOptions,
  createNetwork,
  type GossipHandler,
  type GossipMessage,
  NETWORK_KEY_BYTES,
  type NetworkComponents,
} from '../src/index.js'
import { FirstKeystream } from '../src/pnet/keystream.js'
import { ProtectedConnection } from '../src/pnet/protected-connection.js'
import { decodeError } from '../src/requests/error-frame.js'
import { createTestLogger, Hosts, NETWORK_KEY, string, type TestHost, text, until } from './helpers/hosts.js'
import { type RawPeer, startRawPeer } from './helpers/raw-peer.js'

const ECHO = '/test/echo/1'
const hosts = new Hosts()
const peers: Pick<RawPeer, 'stop'>[] = []
afterEach(async () => {
  await Promise.all(peers.splice(0).map((peer) => peer.stop()))
  await hosts.stopAll()
})

const firstProtector = (): ConnectionProtector => ({
  async protect(stream) {
    const [nonce, bytes] = [randomBytes(24), byteStream(stream as MultiaddrConnection)]
    await bytes.write(nonce)
    const inbound = new FirstKeystream(NETWORK_KEY, (await bytes.read({ bytes: 24 })).subarray())
    const outbound = new FirstKeystream(NETWORK_KEY, nonce)
    return new ProtectedConnection({ connection: bytes.unwrap(), inbound, outbound, onSilent: () => undefined })
  },
})

const startOldPeer = async (): Promise<RawPeer> => {
  const peer = await startRawPeer(firstProtector)
  peers.push(peer)
  return peer
}

const warnings = ({ logger }: TestHost): readonly string[] =>
  logger.lines.filter(({ level }) => level === 'warn').map(({ message }) => message)

test('an application is served, and a node that stops refuses its requests instead of saying goodbye', async () => {
  const node = await hosts.start({ networkKey: new Uint8Array(32), acceptedNetworkKeys: [NETWORK_KEY] })
  let release: (() => void) | undefined
  const echo = async ({ payload }: { payload: Uint8Array }): Promise<Uint8Array> => {
    if (payload.length === 0) await new Promise<void>((resolve) => (release = resolve))
    return payload
  }
  node.handle(ECHO, echo, { audience: 'everyone' })
  const stream = await (await (await startOldPeer()).connect(node.multiaddrs())).newStream(ECHO)
  const [decoder, frames] = [new FrameDecoder(1 << 20), [] as Frame[]]
  stream.addEventListener('message', ({ data }) => frames.push(...decoder.push(data.subarray())))
  const ask = (id: number, payload: Uint8Array) =>
    stream.send(Buffer.concat(encodeFrame({ type: FRAME.request, id, payload })))

  const large = randomBytes(100_001)
  ask(1, large)
  ask(2, text(''))
  await until(() => frames.length === 1 && release !== undefined)
  expect(large.equals(frames[0]?.payload ?? text(''))).toBe(true)

  const stopped = node.stop()
  await until(() => node.multiaddrs().length === 0)
  ask(3, text('late'))
  await until(() => frames.length === 2 || stream.status !== 'open')
  release?.()
  await stopped
  await until(() => stream.status !== 'open')
  expect(frames.map(({ id, type }) => [id, type])).toEqual([
    [1, FRAME.answer],
    [3, FRAME.error],
    [2, FRAME.answer],
  ])
  expect(decodeError(frames[1]?.payload ?? text('')).code).toBe('SHUTTING_DOWN')
  expect(warnings(node)).toEqual([])
})

test('a node that dials is named as an incompatible version, once, and is not banned', async () => {
  const [node, old] = [await hosts.start(), await startOldPeer()]
  for (let attempt = 0; attempt < 3; attempt++) {
    const connection = await old.connect(node.multiaddrs())
    await connection.newStream(ADMISSION_PROTOCOL).catch(() => undefined)
    await until(() => connection.status !== 'open')
  }
  expect(warnings(node)).toEqual(['A peer runs an incompatible version'])
  expect(node.stats()).toMatchObject({ peersBanned: 0, admissionsRefused: 0 })
  expect(node.connectedPeers()).toEqual([])
})

test('a node that is dialled is named as an incompatible version', async () => {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .write(randomBytes(24)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  peers.push({ stop: async () => void server.close() })
  const address = `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}/p2p/${hosts.create().peerId}`
  const client = hosts.create({ mode: 'client', bootstrapPeers: [address] })
  const cause = new Promise((resolve) => client.onKeyMismatch((_address, given) => resolve(given)))
  await client.start()
  expect(await cause).toBe('version')
  expect(warnings(client)).toEqual(['A peer runs an incompatible version'])
})

test('a program of that release finds its names', async () => {
  const [a, b] = await hosts.pair({ healthCheckIntervalMs: 200 })
  const heard: Record<string, GossipMessage[]> = { allowed: [], others: [] }
  const into =
    (list: string): GossipHandler =>
    (message) =>
      void heard[list]?.push(message)
  const options: AllowOptions = { allow: (peerId) => peerId !== b.peerId }
  a.subscribe('topic', into('others'), options)
  a.subscribe('topic', into('allowed'), { allow: (peerId) => peerId === b.peerId })
  while ((await b.publish('topic', text('news'))) === 0) await new Promise((resolve) => setTimeout(resolve, 20))
  await until(() => heard.allowed?.length === 1)
  expect(heard.others).toEqual([])

  const remove = a.handle(ECHO, async () => text('first'))
  remove()
  a.handle(ECHO, async () => text('second'))
  await until(() => a.health(b.peerId).lastSeenMs !== undefined)
  expect(string(await b.request(a.peerId, ECHO, text('')))).toBe('second')
  expect(a.stats()).toMatchObject({ peersShutOut: 0, gossipIgnored: 0, handshakesDropped: 0 })

  const datastore = new MemoryDatastore()
  const components: NetworkComponents = { logger: createTestLogger(), datastore }
  const networkKey = new Uint8Array(NETWORK_KEY_BYTES).fill(7)
  const client = createNetwork({ mode: 'client', networkKey, listenAddresses: [], bootstrapPeers: a.multiaddrs() })(
    components,
  )
  peers.push(client)
  await client.start()
  await until(() => [...(datastore.queryKeys({}) as Iterable<unknown>)].length > 0)
})
