import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { afterEach, describe, expect, test } from '@jest/globals'
import type { Libp2p, Stream } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import fc from 'fast-check'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { Keystream, NONCE_BYTES } from '../src/pnet/keystream.js'
import { type PrivateNetworkInit, privateNetwork } from '../src/pnet/private-network.js'
import { until } from './helpers/hosts.js'

const key = new Uint8Array(randomBytes(32))
const otherKey = new Uint8Array(randomBytes(32))

test('chunk sizes do not change the encrypted bytes', () => {
  const nonce = new Uint8Array(randomBytes(NONCE_BYTES))
  fc.assert(
    fc.property(fc.array(fc.nat({ max: 5_000 }), { maxLength: 12 }), (sizes) => {
      const data = new Uint8Array(randomBytes(sizes.reduce((sum, one) => sum + one, 0)))
      const [whole, inChunks] = [new Keystream(key, nonce), new Keystream(key, nonce)]
      let at = 0
      const parts = sizes.map((one) => {
        at += one
        return inChunks.apply(data.subarray(at - one, at))
      })
      expect(Buffer.compare(Buffer.concat(parts), whole.apply(data))).toBe(0)
    }),
  )
})

const ECHO = '/test/echo/1'
const running: Libp2p[] = []
afterEach(async () => {
  await Promise.all(running.splice(0).map(async (host) => host.stop()))
})

type Protector = Libp2pOptions['connectionProtector']
const ours = (psk: Uint8Array, init: Partial<PrivateNetworkInit> = {}): Protector =>
  privateNetwork({ keys: [psk], ...init })

const start = async (connectionProtector: Protector): Promise<Libp2p> => {
  const host = await createLibp2p({
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux({ streamOptions: { maxStreamWindowSize: 1 << 20, maxReadBufferLength: 4 << 20 } })],
    connectionManager: { inboundConnectionThreshold: 1_000, maxIncomingPendingConnections: 1_000 },
    connectionMonitor: { enabled: false },
    ...(connectionProtector === undefined ? {} : { connectionProtector }),
  })
  running.push(host)
  await host.handle(ECHO, (stream) => {
    stream.addEventListener('message', ({ data }) => {
      if (!stream.send(data)) queueMicrotask(() => stream.status === 'open' && stream.pause())
    })
    stream.addEventListener('drain', () => stream.readStatus === 'paused' && stream.resume())
  })
  return host
}

/** Sends bytes and waits until as many came back. */
const echo = async (stream: Stream, data: Uint8Array): Promise<Buffer> => {
  const parts: Uint8Array[] = []
  let length = 0
  const done = new Promise<void>((resolve, reject) => {
    stream.addEventListener('close', () => reject(new Error('closed early')))
    stream.addEventListener('message', ({ data: chunk }) => {
      parts.push(chunk.subarray())
      length += chunk.byteLength
      if (length >= data.length) resolve()
    })
  })
  stream.send(data)
  await done
  return Buffer.concat(parts)
}

const connect = (from: Libp2p, to: Libp2p) => from.dial(to.getMultiaddrs(), { signal: AbortSignal.timeout(60_000) })

describe('private network', () => {
  test('carries chunks of any size', async () => {
    const [a, b] = [await start(ours(key)), await start(ours(key))]
    const stream = await (await connect(a, b)).newStream(ECHO)
    for (const size of [1, 63, 64, 65, 1_000, 100_000]) {
      const data = randomBytes(size)
      const one = size === 1 ? stream : await (await connect(a, b)).newStream(ECHO)
      expect(Buffer.compare(await echo(one, data), data)).toBe(0)
    }
  })

  test('moves large chunks over many connections at once', async () => {
    const server = await start(ours(key))
    const clients = await Promise.all(Array.from({ length: 8 }, () => start(ours(key))))
    const data = randomBytes(512 * 1024)
    const connections = await Promise.all(clients.map((client) => connect(client, server)))
    const streams = await Promise.all(connections.map((connection) => connection.newStream(ECHO)))
    for (const back of await Promise.all(streams.map((stream) => echo(stream, data))))
      expect(Buffer.compare(back, data)).toBe(0)
  })

  test.each([
    ['both sides have a key', ours, ours],
    ['a listener without a key', ours, () => undefined],
    ['a dialer without a key', () => undefined, ours],
  ])('another key is refused: %s', async (_name, dialer, listener) => {
    const [a, b] = [await start(dialer(key)), await start(listener(otherKey))]
    await expect(connect(a, b)).rejects.toThrow()
    expect(a.getConnections()).toHaveLength(0)
    await until(() => b.getConnections().length === 0)
  })

  test('another key is told as a suspicion by both sides', async () => {
    const told: string[] = []
    const a = await start(ours(key, { onMismatch: () => void told.push('dialer') }))
    const b = await start(ours(otherKey, { onMismatch: () => void told.push('listener') }))
    await expect(connect(a, b)).rejects.toThrow()
    await until(() => told.includes('listener') && told.includes('dialer'))
  })

  test('silence until the timeout of a handshake is no sign of another key', async () => {
    const told: string[] = []
    const protector = privateNetwork({ keys: [key], onMismatch: (address) => void told.push(address) })()
    const timeout = new AbortController()
    const withTimeout = { protect: (plain) => protector.protect(plain, timeout) } satisfies typeof protector
    const listener = await start(() => withTimeout)
    const dialer = await start(() => ({
      protect: async (plain) => {
        await withTimeout.protect(plain)
        timeout.abort()
        await once(plain, 'close')
        throw new Error('the listener has given up')
      },
    }))
    await expect(connect(dialer, listener)).rejects.toThrow()
    expect(told).toEqual([])
  })
})
