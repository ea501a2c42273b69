import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  createNetwork,
  formatSwarmKey,
  generateIdentity,
  generateNetworkKey,
  type Network,
  peerIdOf,
  requestAtEntrance,
} from '@dbcluster/network'
import { type AuditEntry, decodeMessage, encodeMessage, type JoinRole, type Logger } from '@dbcluster/protocol'
import { formatClusterKey } from '@dbcluster/runtime'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { INVITATIONS_MAX, REMEMBERED_MS, VALID_MS } from '../src/invitations.js'
import { CONNECTIONS_PER_MINUTE, type Inviter, type InviterInit, openInviter } from '../src/inviter.js'
import { checkPorts, fetchWelcome, type Joiner } from '../src/joiner.js'
import { createSecret, entranceKeyOf, formatToken, hashOf, parseToken, type Token } from '../src/token.js'

const keys = {
  networkKey: generateNetworkKey(),
  clusterKey: generateNetworkKey(),
  acceptedNetworkKeys: [],
  acceptedClusterKeys: [],
}
const roster = { networkId: 'ab'.repeat(16), epoch: 1, members: [] }
const logger: Logger = { error() {}, warn() {}, info() {}, debug() {}, child: () => logger }

let dataDir: string
let nowMs: number
let audited: AuditEntry[]
let network: Network
let inviter: Inviter
const servers: Server[] = []

const listen = async (host: string, isSilent = false): Promise<number> => {
  const server = createServer((socket) => isSilent || socket.end('220 another program'))
  servers.push(server)
  await once(server.listen(0, host), 'listening')
  return (server.address() as AddressInfo).port
}

const freePort = async (): Promise<number> => {
  const port = await listen('127.0.0.1')
  await new Promise((resolve) => servers.pop()?.close(resolve))
  return port
}

/** Also after a restart: it knows only what is on disk. */
const startInviter = async (
  init: Partial<InviterInit> = {},
  admissionRisk?: { reason: string; advice: string },
): Promise<void> => {
  const port = await freePort()
  const shared = {
    node: [{ path: ['backup', 's3_bucket'], value: 'bucket' }],
    nodeFiles: [{ path: ['backup', 'encryption_key_file'], name: 'backup.key', file: join(dataDir, 'age') }],
    gateway: [{ path: ['gateway', 'max_body'], value: '1MiB' }],
  }
  inviter = await openInviter(
    { dataDir, keys, shared, address: '127.0.0.1', raftPorts: { start: port, end: port }, ...init },
    {
      coordinator: { roster, admitted: true, nodes: () => [], admissionRisk },
      network,
      audit: { record: (entry) => void audited.push(entry) },
      logger,
      nowMs: () => nowMs,
    },
  )
}

beforeEach(async () => {
  dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-join-'))
  writeFileSync(join(dataDir, 'age'), 'the backup key')
  nowMs = Date.UTC(2026, 0)
  audited = []
  network = createNetwork({
    mode: 'node',
    networkKey: keys.networkKey,
    memberKeys: [keys.clusterKey],
    listenAddresses: ['/ip4/127.0.0.1/tcp/0'],
    bootstrapPeers: [],
    entrances: () => inviter.entrances(),
  })({ logger })
  await startInviter()
  await network.start()
})
afterEach(async () => {
  for (const server of servers.splice(0)) server.close()
  await network.stop()
  rmSync(dataDir, { recursive: true })
})

const invite = async (role: JoinRole = 'node'): Promise<Token> => {
  const secret = createSecret()
  const made = await inviter.invite(role, hashOf(secret))
  return { role, secret, inviter: made.inviter, networkId: made.network_id }
}

const machineWith = async (token: Token): Promise<Joiner> => ({ token, privateKey: await generateIdentity() })

test('a node gets both keys, the peers, the shared settings and their files', async () => {
  const joiner = await machineWith(parseToken(formatToken(await invite())))
  expect(await fetchWelcome(joiner)).toEqual({
    networkKey: formatSwarmKey(keys.networkKey),
    clusterKey: formatClusterKey(keys.clusterKey),
    peers: network.multiaddrs(),
    settings: [{ path: ['backup', 's3_bucket'], value: 'bucket' }],
    files: [{ path: ['backup', 'encryption_key_file'], name: 'backup.key', text: 'the backup key' }],
  })
  expect(audited).toMatchObject([{ action: 'join', outcome: 'done', from: peerIdOf(joiner.privateKey) }])
})

test('a gateway gets no cluster key, cannot pass for a node, and has no port dialled', async () => {
  const joiner = await machineWith(await invite('gateway'))
  const asNode = { ...joiner, token: { ...joiner.token, role: 'node' as const } }
  await expect(fetchWelcome(asNode)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  await expect(checkPorts(joiner, '127.0.0.1', [await freePort()])).rejects.toMatchObject({ code: 'FORBIDDEN' })
  expect(await fetchWelcome(joiner)).toEqual({
    networkKey: formatSwarmKey(keys.networkKey),
    peers: network.multiaddrs(),
    settings: [{ path: ['gateway', 'max_body'], value: '1MiB' }],
    files: [],
  })
})

test('of machines that use one token at once, one gets the keys; only it can repeat that, also after a restart', async () => {
  const token = await invite()
  const machines = await Promise.all([token, token, token].map(machineWith))
  const attempt = (): Promise<readonly string[]> =>
    Promise.all(
      machines.map((one) =>
        fetchWelcome(one).then(
          () => 'keys',
          ({ code }) => code,
        ),
      ),
    )
  const first = await attempt()
  expect(first.toSorted()).toEqual(['FORBIDDEN', 'FORBIDDEN', 'keys'])
  await startInviter()
  expect(await attempt()).toEqual(first)
  expect(audited.filter(({ outcome }) => outcome === 'refused')).toHaveLength(4)
})

test('nothing is sent while the binding cannot be written', async () => {
  const joiner = await machineWith(await invite())
  rmSync(join(dataDir, 'invitations.json'))
  mkdirSync(join(dataDir, 'invitations.json'))
  await expect(fetchWelcome(joiner)).rejects.toMatchObject({ code: 'STORE_WRITE_FAILED' })
})

test('a token expires after 15 minutes, also for its machine, and opens nothing a day later', async () => {
  const [used, unused] = [await machineWith(await invite()), await machineWith(await invite())]
  nowMs += VALID_MS - 1
  await fetchWelcome(used)
  nowMs += 1
  for (const joiner of [used, unused])
    await expect(fetchWelcome(joiner)).rejects.toMatchObject({
      code: 'UNAUTHENTICATED',
      message: 'the token has expired at 2026-01-01T00:15:00.000Z',
    })
  nowMs += REMEMBERED_MS
  expect(inviter.entrances()).toEqual([])
  await expect(fetchWelcome(unused)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
})

test('a token with any character changed, or cut anywhere, is refused without being quoted', async () => {
  const text = formatToken(await invite())
  expect(parseToken(text).role).toBe('node')
  for (let at = 0; at < text.length; at += 1)
    for (const altered of [text.slice(0, at), text.slice(0, at) + (text[at] === 'A' ? 'B' : 'A') + text.slice(at + 1)])
      expect(() => parseToken(altered)).toThrow(
        expect.objectContaining({ code: 'INVALID_REQUEST', message: expect.not.stringMatching(/[\w-]{20}/) }),
      )
})

test('a token with another secret or network is refused, and the real one stays valid', async () => {
  const token = await invite()
  for (const change of [{ secret: createSecret() }, { networkId: 'cd'.repeat(16) }])
    await expect(fetchWelcome(await machineWith({ ...token, ...change }))).rejects.toMatchObject({
      code: 'UNAUTHENTICATED',
    })
  expect(await fetchWelcome(await machineWith(token))).toHaveProperty('clusterKey')
})

test('the secret does not go to a node with another peer id, even if that knows the invitation', async () => {
  const token = await invite()
  const pinned = token.inviter.replace(network.peerId, peerIdOf(await generateIdentity()))
  await expect(fetchWelcome(await machineWith({ ...token, inviter: pinned }))).rejects.toMatchObject({
    code: 'NETWORK_MISMATCH',
  })
  expect(audited).toEqual([])
})

test('a token has no key; the disk has no secret, and its hash gets no keys', async () => {
  const token = await invite()
  const text = formatToken(token)
  const bytes = Buffer.from(text.slice(text.indexOf('_') + 1), 'base64url')
  expect(bytes.includes(token.secret)).toBe(true)
  for (const key of [keys.networkKey, keys.clusterKey].map((one) => Buffer.from(one)))
    for (const form of [key, key.toString('hex'), key.toString('base64url')]) expect(bytes.includes(form)).toBe(false)
  const file = join(dataDir, 'invitations.json')
  expect(readFileSync(file, 'utf8')).not.toContain(token.secret)
  expect(statSync(file).mode & 0o777).toBe(0o600)
  const [{ hash }] = JSON.parse(readFileSync(file, 'utf8'))
  const payload = encodeMessage({ type: 'welcome', role: 'node', networkId: token.networkId, secret: createSecret() })
  await expect(
    requestAtEntrance({ node: token.inviter, key: entranceKeyOf(hash), privateKey: await generateIdentity(), payload }),
  ).rejects.toMatchObject({ code: 'UNAUTHENTICATED', message: expect.stringContaining('differs') })
})

test('a token reaches no protocol of libp2p, and takes no large request', async () => {
  const token = await invite()
  const key = entranceKeyOf(hashOf(token.secret))
  network.handle('/test/echo/1', async ({ payload }) => payload, { audience: 'everyone' })
  const echo = async (networkKey: Uint8Array): Promise<Uint8Array> => {
    const client = createNetwork({ mode: 'client', networkKey, listenAddresses: [], bootstrapPeers: [token.inviter] })({
      logger,
    })
    await client.start()
    return await client.request(network.peerId, '/test/echo/1', Uint8Array.of(7)).finally(() => client.stop())
  }
  expect([...(await echo(keys.networkKey))]).toEqual([7])
  await expect(echo(key)).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' })
  const large = { node: token.inviter, key, privateKey: await generateIdentity(), payload: new Uint8Array(5_000) }
  await expect(requestAtEntrance(large)).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
  expect(audited).toEqual([])
})

test('too many connections with one token, and silent ones, hinder no other token', async () => {
  const [eager, other] = [await machineWith(await invite()), await machineWith(await invite())]
  const port = Number(eager.token.inviter.split('/')[4])
  const silent = Array.from({ length: 80 }, () => connect(port, '127.0.0.1').on('error', () => undefined))
  await Promise.all(silent.map((socket) => once(socket, 'connect')))
  for (let count = 0; count < CONNECTIONS_PER_MINUTE; count += 1) await fetchWelcome(eager)
  await expect(fetchWelcome(eager)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  expect(await fetchWelcome(other)).toHaveProperty('clusterKey')
  nowMs += 60_001
  expect(await fetchWelcome(eager)).toHaveProperty('clusterKey')
  for (const socket of silent) socket.destroy()
})

test('a node has a limited number of invitations, and expired ones make room', async () => {
  for (let count = 0; count < INVITATIONS_MAX; count += 1) await invite()
  await expect(invite()).rejects.toMatchObject({ code: 'OVERLOADED' })
  nowMs += VALID_MS
  await invite()
  expect(inviter.entrances()).toHaveLength(INVITATIONS_MAX)
})

test('no key is handed out while one is being exchanged', async () => {
  const joiner = await machineWith(await invite())
  await startInviter({ keys: { ...keys, acceptedClusterKeys: [generateNetworkKey()] } })
  await expect(invite()).rejects.toMatchObject({ code: 'CONFLICT' })
  await expect(fetchWelcome(joiner)).rejects.toMatchObject({ code: 'CONFLICT' })
})

test.each(['networkKey', 'clusterKey'])('a token from before an exchange of the %s gets no new key', async (key) => {
  const stranger = await machineWith(await invite())
  await fetchWelcome(stranger)
  await startInviter({ keys: { ...keys, [key]: generateNetworkKey() } })
  await expect(fetchWelcome(stranger)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  expect(await fetchWelcome(await machineWith(await invite()))).toHaveProperty('clusterKey')
})

test('open ports pass, and a port that is taken is named before the token is used', async () => {
  const token = await invite()
  const taken = await listen('127.0.0.1')
  await expect(checkPorts(await machineWith(token), '127.0.0.1', [taken])).rejects.toMatchObject({
    code: 'LISTEN_FAILED',
    message: expect.stringContaining(`port ${taken}`),
  })
  expect(await checkPorts(await machineWith(token), '127.0.0.1', [await freePort()])).toEqual([])
})

test('the inviter reports a closed port, one on which another program answers, and one that stays silent', async () => {
  const token = await invite()
  const { inviter: node, ...claim } = token
  const payload = encodeMessage({
    type: 'ports',
    ...claim,
    host: '127.0.0.1',
    ports: [await freePort(), await listen('127.0.0.1'), await listen('127.0.0.1', true)],
  })
  const answer = await requestAtEntrance({
    node,
    key: entranceKeyOf(hashOf(token.secret)),
    privateKey: await generateIdentity(),
    payload,
  })
  expect(decodeMessage(answer)).toMatchObject({
    faults: ['ECONNREFUSED', 'another program answers there', 'another program answers there'],
  })
})

test('no node is invited while its admission would endanger the majority, but a gateway is', async () => {
  await startInviter({}, { reason: 'three is down', advice: 'forget it' })
  await expect(invite()).rejects.toMatchObject({ code: 'CONFLICT', hint: 'forget it' })
  expect(await invite('gateway')).toMatchObject({ role: 'gateway' })
})
