import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type GatewayConfig, loadGatewayConfig } from '@dbcluster/config'
import {
  createNetwork,
  formatSwarmKey,
  generateIdentity,
  generateNetworkKey,
  type Network,
  type RequestHandler,
} from '@dbcluster/network'
import {
  CLIENT_PROTOCOL,
  type ClientRequest,
  decodeMessage,
  encodeMessage,
  type Logger,
  MEMBERS_PROTOCOL,
  type MemberList,
} from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'
import { afterEach, describe, expect, test } from '@jest/globals'
import { openMembersFile } from '../src/members-file.js'
import { type RunningGateway, startGateway } from '../src/start-gateway.js'

const nothing = (): void => undefined
const logger: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => logger }

const cleanups: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

/** A node, not started yet, whose answer to everything is one row, after `hold`. */
const createNode = async (networkKey: Uint8Array, port: number, hold: Promise<void>): Promise<Network> => {
  const network = createNetwork({
    mode: 'node',
    privateKey: await generateIdentity(),
    networkKey,
    memberKeys: [new Uint8Array(32).fill(1)],
    listenAddresses: [`/ip4/127.0.0.1/tcp/${port}`],
    bootstrapPeers: [],
  })({ logger })
  const answer: RequestHandler = async ({ payload }) => {
    const { operation } = decodeMessage(payload) as ClientRequest
    await hold
    const result = operation.op === 'query' ? { columns: ['one'], rows: [[1]] } : { replicas: [] }
    return encodeMessage({ ok: true, result, meta: { servedBy: network.peerId, durationMs: 1 } })
  }
  network.handle(CLIENT_PROTOCOL, answer, { audience: 'everyone' })
  cleanups.push(() => network.stop())
  return network
}

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  server.close()
  await once(server, 'close')
  return port
}

const configOf = async (networkKey: Uint8Array, peers: readonly string[]): Promise<GatewayConfig> => {
  const directory = await mkdtemp(join(tmpdir(), 'gateway-'))
  cleanups.push(() => rm(directory, { recursive: true, force: true }))
  await writeFile(join(directory, 'network.key'), formatSwarmKey(networkKey), { mode: 0o600 })
  const gateway = { listen: '127.0.0.1:0', bootstrap_peers: peers, network_key_file: './network.key' }
  const env = { CACHE_DIRECTORY: join(directory, 'cache') }
  return loadGatewayConfig({ text: JSON.stringify({ gateway }), directory, env }).config
}

const start = async (config: GatewayConfig): Promise<RunningGateway> => {
  const gateway = await startGateway(config, logger)
  cleanups.push(() => gateway.stop())
  return gateway
}

const query = (url: string): Promise<Response> =>
  fetch(`${url}/v1/database/query`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'x-api-key': 'k' },
    body: '{"database":"users","sql":"SELECT 1 AS one"}',
  })

const untilReady = async (url: string): Promise<void> => {
  for (const deadline = Date.now() + 120_000; !(await fetch(`${url}/readyz`)).ok; ) {
    if (Date.now() > deadline) throw new Error('the gateway did not become ready within 120 s')
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

describe('the gateway', () => {
  test('answers through a node, and lets what is under way finish when it is stopped', async () => {
    const key = generateNetworkKey()
    let release = nothing
    const hold = new Promise<void>((resolve) => {
      release = resolve
    })
    const node = await createNode(key, 0, hold)
    await node.start()
    const gateway = await start(await configOf(key, node.multiaddrs()))
    await untilReady(gateway.url)
    const answer = query(gateway.url)
    for (const deadline = Date.now() + 120_000; !(await isQueryInFlight(gateway.url)); ) {
      if (Date.now() > deadline) throw new Error('the query was not seen within 120 s')
    }
    const stopped = gateway.stop()
    release()
    expect(await (await answer).json()).toMatchObject({ items: [{ one: 1 }], count: 1 })
    await stopped
    await expect(query(gateway.url)).rejects.toThrow()
  })

  test('starts before its nodes, says so without their addresses, and becomes ready when one comes', async () => {
    const key = generateNetworkKey()
    const port = await freePort()
    const node = await createNode(key, port, Promise.resolve())
    const address = `/ip4/127.0.0.1/tcp/${port}/p2p/${node.peerId}`
    const gateway = await start(await configOf(key, [address]))
    const headers = { 'x-api-key': 'invalid', 'x-timeout-ms': '100' }
    const paths = { '/readyz': 'connected to no node', '/v1/database/list': 'NODE_UNREACHABLE', '/metrics': '' }
    for (const [path, expected] of Object.entries(paths)) {
      const text = await (await fetch(gateway.url + path, { headers })).text()
      expect([text, text.includes('127.0.0.1')]).toEqual([expect.stringContaining(expected), false])
    }
    await node.start()
    await untilReady(gateway.url)
    expect((await query(gateway.url)).status).toBe(200)
  })

  test('without a network key it does not start', async () => {
    const config = await configOf(generateNetworkKey(), [])
    const broken = { ...config, gateway: { ...config.gateway, networkKeyFile: '/nonexistent/network.key' } }
    await expect(startGateway(broken, logger)).rejects.toMatchObject({ code: 'KEY_MISSING' })
  })
})

describe('the members', () => {
  const listOf = (epoch: number, nodes: readonly Network[]): MemberList => ({
    networkId: 'n',
    epoch,
    members: nodes.map((node) => ({ peerId: node.peerId, multiaddrs: [...node.multiaddrs()] })),
  })
  const offer = (node: Network, list: MemberList): unknown =>
    node.handle(MEMBERS_PROTOCOL, async () => encodeMessage(list), { audience: 'everyone' })
  const untilStored = async ({ gateway }: GatewayConfig, list: MemberList): Promise<void> => {
    const file = openMembersFile(gateway.membersFile, gateway.bootstrapPeers, logger)
    for (const deadline = Date.now() + 60_000; (await file.read())?.epoch !== list.epoch; await pause(20))
      if (Date.now() > deadline) throw new Error('the list was not stored within 60 s')
    expect(await file.read()).toEqual(list)
  }
  const startNodes = async (key: Uint8Array): Promise<readonly [Network, Network, Network]> => {
    const startOne = async (): Promise<Network> => {
      const node = await createNode(key, 0, Promise.resolve())
      await node.start()
      return node
    }
    return [await startOne(), await startOne(), await startOne()]
  }

  test('are followed by their newest roster, and serve after a restart without a bootstrap peer', async () => {
    const key = generateNetworkKey()
    const [first, second, third] = await startNodes(key)
    const [old, present] = [listOf(2, [first, second]), listOf(4, [second, third])]
    offer(first, old)
    offer(second, present)
    const config = await configOf(key, first.multiaddrs())
    const before = await start(config)
    await untilStored(config, present)
    await Promise.all([first.stop(), second.stop()])
    await untilReady(before.url)
    await before.stop()
    const { url } = await start(config)
    await untilReady(url)
    expect((await query(url)).headers.get('x-served-by')).toBe(third.peerId)
  })

  test('are learnt again if their file is damaged', async () => {
    const key = generateNetworkKey()
    const [node] = await startNodes(key)
    offer(node, listOf(1, [node]))
    const config = await configOf(key, node.multiaddrs())
    await writeFileAtomic(config.gateway.membersFile ?? '', '{"list":{"members":[')
    const { url } = await start(config)
    await untilStored(config, listOf(1, [node]))
    expect((await query(url)).status).toBe(200)
  })

  test('are not taken from a file of other bootstrap peers, and a file that cannot be written is reported once', async () => {
    const { membersFile = '' } = (await configOf(generateNetworkKey(), [])).gateway
    const warnings: string[] = []
    const open = (file: string, peer: string) =>
      openMembersFile(file, [peer], { ...logger, warn: (message) => warnings.push(message) })
    const list = { networkId: 'n', epoch: 1, members: [{ peerId: 'a'.repeat(52), multiaddrs: [] }] }
    await open(membersFile, 'a').write(list)
    expect([await open(membersFile, 'a').read(), await open(membersFile, 'b').read()]).toEqual([list, undefined])
    const blocked = open(join(membersFile, 'below'), 'a')
    await blocked.write(list)
    await blocked.write(list)
    expect(warnings).toEqual(['The members could not be stored'])
  })
})

/** Beside the request for the metrics itself. */
const isQueryInFlight = async (url: string): Promise<boolean> =>
  /requests_in_flight 2/.test(await (await fetch(`${url}/metrics`)).text())
