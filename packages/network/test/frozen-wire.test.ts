/** The bytes here were written by the code of the releases 01cdc4c and f5d3292, and 0.6.0 writes the same. If a test fails, its programs cannot connect. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, describe, expect, test } from '@jest/globals'
import { lpStream, streamPair } from '@libp2p/utils'
import { ADMISSION_PROTOCOL, proveAsDialer, proveAsListener } from '../src/admission/handshake.js'
import { toMemberKey } from '../src/admission/member-keys.js'
import { prove } from '../src/admission/proof.js'
import { encodeFrame, FRAME } from '../src/frames/frame.js'
import { encodeEnvelope } from '../src/gossip/envelope.js'
import { Keystream } from '../src/pnet/keystream.js'
import { decodeError, encodeError } from '../src/requests/error-frame.js'
import { Hosts, MEMBER_KEY, NETWORK_KEY, until } from './helpers/hosts.js'

const filled = (length: number, byte: number): Uint8Array => new Uint8Array(length).fill(byte)
const hex = (...parts: Uint8Array[]): string => Buffer.concat(parts).toString('hex')
const HELLO = '\x13/multistream/1.0.0\n'

const hosts = new Hosts()
const sockets: Socket[] = []
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy()
  await hosts.stopAll()
})

/** A TCP connection to a new node, and all that it has received. */
const openSocket = async (networkKey: Uint8Array = NETWORK_KEY) => {
  const node = await hosts.start({ networkKey })
  const socket = connect(Number(node.multiaddrs()[0]?.split('/')[4]), '127.0.0.1').setNoDelay()
  sockets.push(socket)
  const chunks: Buffer[] = []
  socket.on('data', (chunk) => chunks.push(chunk)).on('error', () => undefined)
  await once(socket, 'connect')
  return { node, socket, received: () => Buffer.concat(chunks) }
}

describe('the cipher', () => {
  const nonce = filled(16, 1)
  const hello = '2883ec95fc681e825071e0daacc585282ee101d9'
  const digest = 'ff946af7b94ad71371932b5041d9018d91a235355ec18df6ebf8fe3f103093f6'

  test.each([1, 63, 64, 1_000, 10_000])('makes the same of 10,000 zeros, in chunks of %d', (size) => {
    const [cipher, hash] = [new Keystream(NETWORK_KEY, nonce), createHash('sha256')]
    for (let left = 10_000; left > 0; left -= size) hash.update(cipher.apply(filled(Math.min(size, left), 0)))
    expect(hash.digest('hex')).toBe(digest)
  })

  test('a node answers its first bytes with the same cipher', async () => {
    const { socket, received } = await openSocket()
    socket.write(nonce)
    await until(() => received().length >= nonce.length)
    expect(received()).toHaveLength(nonce.length)
    socket.write(Buffer.from(hello, 'hex'))
    await until(() => received().length >= nonce.length + HELLO.length)
    const cipher = new Keystream(NETWORK_KEY, received().subarray(0, nonce.length))
    expect(Buffer.from(cipher.apply(received().subarray(nonce.length))).toString()).toBe(HELLO)
  })

  test('a node does not suspect the key of a peer that is too slow', async () => {
    const { node, socket } = await openSocket()
    socket.write(nonce)
    await until(() => socket.closed)
    expect(node.logger.lines.map(({ message }) => message)).not.toContain('Network key mismatch suspected')
  })

  test('a node with another key sends nothing but its nonce, and suspects the key', async () => {
    const { node, socket, received } = await openSocket(filled(32, 8))
    socket.write(nonce)
    await until(() => received().length >= nonce.length)
    socket.write(Buffer.from(hello, 'hex'))
    await until(() => socket.closed)
    expect(received()).toHaveLength(nonce.length)
    expect(node.logger.lines.map(({ message }) => message)).toContain('Network key mismatch suspected')
    expect(JSON.stringify(node.logger.lines)).toContain('the same network.secret')
  })
})

describe('the admission', () => {
  const key = toMemberKey(MEMBER_KEY)
  const dialer = { role: 'dialer', prover: 'a', verifier: 'b', run: filled(16, 3) } as const
  const listener = { role: 'listener', prover: 'b', verifier: 'a', run: filled(16, 4) } as const

  test('has these proofs', () => {
    const nonces = { dialerNonce: filled(32, 1), listenerNonce: filled(32, 2) }
    expect(ADMISSION_PROTOCOL).toBe('/dbcluster/admission/1')
    expect([dialer, listener].map((side) => hex(prove(key.admission, { ...side, ...nonces })))).toEqual([
      'cf64744796c6ca54f3d11018385372c8e0d2da18b0ad41fbf4d4f80104e74115',
      'fc74aa0f7b6c3539b6aa59da1cfd8ea878e7607528c80a9d6244cd85e7421f4d',
    ])
  })

  test('has these five messages', async () => {
    const [[ofDialer, toDialer], [toListener, ofListener]] = [await streamPair(), await streamPair()]
    const common = { keys: [key], signal: AbortSignal.timeout(60_000) } as const
    const runs = Promise.all([
      proveAsDialer({ stream: ofDialer, self: 'a', remote: 'b', run: dialer.run, ...common }),
      proveAsListener({ stream: ofListener, self: 'b', remote: 'a', run: listener.run, ...common }, () => undefined),
    ])
    const [a, b] = [lpStream(toDialer), lpStream(toListener)]
    const pass = async (from: typeof a, to: typeof a): Promise<Uint8Array> => {
      const message = (await from.read()).subarray()
      await to.write(message)
      return message
    }
    const nonces = { dialerNonce: await pass(a, b), listenerNonce: await pass(b, a) }
    expect([nonces.dialerNonce.length, nonces.listenerNonce.length]).toEqual([32, 32])
    expect(hex(await pass(a, b))).toBe(hex(dialer.run, prove(key.admission, { ...dialer, ...nonces })))
    expect(hex(await pass(b, a))).toBe(hex(listener.run, prove(key.admission, { ...listener, ...nonces })))
    expect(hex(await pass(a, b))).toBe('01')
    expect(hex(...(await runs))).toBe(hex(listener.run, dialer.run))
  })

  test('gossip has this envelope', () => {
    const envelope = { run: dialer.run, counter: 5n, payload: Uint8Array.of(0xab) }
    expect(hex(encodeEnvelope([key], { topic: 't', author: 'a' }, envelope))).toBe(
      '01030303030303030303030303030303030000000000000005cc1be085f0a837b2ec317004ca4c4b7de0e554eb64c687631e5695e972c84107ab',
    )
  })
})

describe('frames', () => {
  test('are these and no others: a peer bans the sender of an unknown type', () => {
    const frames = Object.entries(FRAME).map(([name, type]) => [
      name,
      hex(...encodeFrame({ type, id: 258, payload: Uint8Array.of(0xab) })),
    ])
    expect(Object.fromEntries(frames)).toEqual({
      request: '000000010100000102ab',
      answer: '000000010200000102ab',
      error: '000000010300000102ab',
      cancel: '000000010400000102ab',
      message: '000000010500000102ab',
      goodbye: '000000010600000102ab',
    })
  })

  test('carry an error like this', () => {
    const fields = { hint: 'h', requestId: 'r', statementIndex: 1, details: { a: 1 } }
    const bytes =
      'a664636f64656754494d454f55546468696e7461686764657461696c73a1616101676d657373616765616d6a726571756573745f696461726f73746174656d656e745f696e64657801'
    expect(hex(encodeError(new DbClusterError('TIMEOUT', 'm', fields)))).toBe(bytes)
    expect(decodeError(Buffer.from(bytes, 'hex'))).toMatchObject({ code: 'TIMEOUT', message: 'm', ...fields })
  })
})
