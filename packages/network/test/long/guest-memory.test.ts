import { setTimeout as pause } from 'node:timers/promises'
import { afterEach, expect, test } from '@jest/globals'
import { FRAME } from '../../src/frames/frame.js'
import { Hosts, string, text } from '../helpers/hosts.js'
import { muxerFrame, PING, SYN } from '../helpers/muxer-frame.js'
import { ChildNodes } from '../helpers/processes.js'
import { type RawPeer, startRawPeer } from '../helpers/raw-peer.js'

const MIB = 1024 * 1024
const ECHO = '/test/echo/1'
const hosts = new Hosts()
const children = new ChildNodes()
const raw: RawPeer[] = []
afterEach(async () => {
  await Promise.allSettled([hosts.stopAll(), children.killAll(), ...raw.splice(0).map((peer) => peer.stop())])
})

const startRaw = async (): Promise<RawPeer> => {
  const peer = await startRawPeer()
  raw.push(peer)
  return peer
}

/** On a busy machine one doesn't get to send all; many together do. */
const ATTACK_MS = 5_000

test('guests that never finish their frames do not fill a node, and a modest one is served', async () => {
  const bound = 32
  const node = await children.start('/ip4/127.0.0.1/tcp/0', '', String(bound * MIB))
  const honest = await hosts.start({ mode: 'client' })
  honest.want(node.peerId, node.multiaddrs)
  // The resident size would count garbage too, of which a busy machine keeps more.
  const heldMiB = async (): Promise<number> =>
    Number(string(await honest.request(node.peerId, ECHO, text('memory')))) / MIB
  const before = await heldMiB()
  let most = before
  let sent = 0
  let cut = 0
  const gone = (): void => void cut++
  const chunk = new Uint8Array(256 * 1024)
  const attack = async (): Promise<void> => {
    const connection = await (await startRaw()).connect(node.multiaddrs)
    connection.addEventListener('close', gone)
    const stream = await connection.newStream(ECHO)
    // 12 MiB of the 23 that are announced.
    const header = new Uint8Array(9)
    new DataView(header.buffer).setUint32(0, 23 * MIB)
    header[4] = FRAME.request
    stream.send(header)
    const deadlineMs = performance.now() + ATTACK_MS
    for (let part = 0; part < 48 && stream.status === 'open' && performance.now() < deadlineMs; part++) {
      sent += chunk.length
      stream.send(chunk)
      while (stream.status === 'open' && stream.writeBufferLength > MIB && performance.now() < deadlineMs)
        await pause(2)
    }
  }
  for (let round = 0; round < 6; round++) {
    await Promise.all(Array.from({ length: 4 }, attack))
    most = Math.max(most, await heldMiB())
  }
  process.stdout.write(
    `${(sent / MIB).toFixed(0)} MiB of unfinished frames, bound ${bound} MiB: the node holds ${before.toFixed(0)} MiB before, at most ${most.toFixed(0)}; ${cut} guests disconnected\n`,
  )
  expect(cut).toBeGreaterThan(5)
  expect(most - before).toBeLessThan(2 * bound)
})

test('a guest that asks for answers of the muxer and does not read them is disconnected', async () => {
  const node = await hosts.start()
  const peer = await startRaw()
  const connection = await peer.connect(node.multiaddrs())
  const under = peer.underStreams()
  under.pause()
  const pings = new Uint8Array(Buffer.concat(Array.from({ length: 5_000 }, () => muxerFrame(PING, SYN, 0, 7))))
  while (connection.status === 'open' && under.status === 'open') {
    if (under.writableNeedsDrain) await pause(5)
    else under.send(pings)
  }
  expect(node.stats().connections).toBe(0)
})
