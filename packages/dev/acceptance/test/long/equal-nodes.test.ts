import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  createHttpHelper,
  eventually,
  findPortRanges,
  type HttpHelper,
  nodeConfigText,
  type PortRange,
  type Reaper,
  startReaper,
  TestGateway,
  TestNode,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { filesWith } from '../support/files-with.js'
import { SteadyWriter } from '../support/steady-writer.js'

/** Each founder's name, the address that it listens on, and the host by which the others find it. */
const FOUNDERS = [
  ['a', '/ip4/127.0.0.1', '127.0.0.1'],
  ['b', '/ip6/::1', '[::1]'],
  ['c', '/ip4/127.0.0.1', 'localhost'],
] as const

interface Secret {
  readonly secret: string
  readonly networkKey: string
  readonly publicKey: string
}

let directory: string
let reaper: Reaper
let nodes: readonly TestNode[]
let gateway: TestGateway
let http: HttpHelper
let first: Secret
/** The ports of libp2p follow it, and then those of the probes. */
let gatewayPort: number

const secretFile = (): string => join(directory, 'secret')
const addressOf = (index: number): string => `${FOUNDERS[index]?.[2]}:${gatewayPort + 1 + index}`
const command = (args: readonly string[], variables = {}) => runCommand({ directory, variables }, args)

const makeSecret = async (): Promise<Secret> => {
  const { stdout } = await command(['keys', 'secret'])
  const lines =
    /^DBCLUSTER_NETWORK__SECRET=(\w+)\nDBCLUSTER_GATEWAY__NETWORK_KEY=(\w+)\nDBCLUSTER_GATEWAY__PUBLIC_KEY=(\w+)\n$/
  const [, secret = '', networkKey = '', publicKey = ''] = lines.exec(stdout) ?? []
  return { secret, networkKey, publicKey }
}

const createNode = (index: number, ports: Readonly<Record<'http' | 'raft', PortRange>>): TestNode => {
  const [name = '', listen, host = ''] = FOUNDERS[index] ?? []
  const [dataDir, configFile] = [join(directory, name), join(directory, `${name}.yaml`)]
  const nothing = { listenPort: 0, bootstrapPeers: [], apiKeys: [], jwt: [], jwtSecret: undefined }
  writeFileSync(
    configFile,
    nodeConfigText({ ...nothing, ...ports, dataDir, rqlitedPath: process.env.DBCLUSTER_RQLITED }),
  )
  const sets = [
    `node.name=${name}`,
    `node.listen_addresses=${listen}/tcp/${gatewayPort + 1 + index}`,
    `node.advertise_address=${host.replaceAll(/[[\]]/g, '')}`,
    `discovery.founders=${FOUNDERS.map(([founder], at) => `${founder}=${addressOf(at)}`)}`,
    `network.secret_file=${secretFile()}`,
    `metrics.listen=${host}:${gatewayPort + 4 + index}`,
  ]
  return new TestNode({ index, directory, dataDir, configFile, sets })
}

const probe = (index: number, path: string): Promise<Response> =>
  fetch(`http://${FOUNDERS[index]?.[2]}:${gatewayPort + 4 + index}/${path}`)

const ready = (index: number): Promise<unknown> =>
  eventually(`node ${index} is ready`, async () => {
    const response = await probe(index, 'readyz')
    const reason = await response.text()
    if (!response.ok) throw new Error(reason)
    return true
  })

const startGateway = async ({ networkKey, publicKey }: Secret): Promise<void> => {
  const sets = [`gateway.network_key=${networkKey}`, `gateway.public_key=${publicKey}`]
  const bootstrapPeers = [addressOf(1)]
  gateway = new TestGateway({ directory, port: gatewayPort, bootstrapPeers, networkKeyFile: 'none', sets })
  await gateway.start()
}

const post = async (
  endpoint: string,
  sql: string,
  args: readonly string[] = [],
  database = 'shop',
): Promise<unknown> => {
  const { status, text, body } = await http.post(endpoint, { database, sql, args })
  if (status !== 200) throw new Error(text)
  return body
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-test-'))
  reaper = startReaper(directory)
  const ranges = await findPortRanges(7, 8)
  const range = (at: number): PortRange => ranges[at] as PortRange
  gatewayPort = range(6).start
  first = await makeSecret()
  writeFileSync(secretFile(), first.secret, { mode: 0o600 })
  nodes = FOUNDERS.map((_, index) => createNode(index, { http: range(index), raft: range(3 + index) }))
  await Promise.all([...nodes.map((node) => node.start()), startGateway(first)])
  await Promise.all(nodes.map(({ index }) => ready(index)))
})
afterAll(() => reaper?.reap())

test('equal nodes serve a gateway that knows no peer id, and commands find the secret', async () => {
  const created = await command(['keys', 'create', '--app', 'shop'], { DBCLUSTER_NODE__DATA_DIR: join(directory, 'b') })
  http = createHttpHelper(() => gateway.url, /dbc_\S+/.exec(created.stdout)?.[0] ?? created.stderr)
  await eventually('the table is made', () => post('exec', 'CREATE TABLE IF NOT EXISTS t (name TEXT)'))
  const rotated = await command(['keys', 'rotate', 'cluster', 'prepare', '--data-dir', 'a'])
  expect(rotated).toMatchObject({ code: 1, stderr: expect.stringContaining('OLD,NEW') })
})

test('volumes are emptied in turn, each as soon as the probe passes, and no write is lost', async () => {
  const operator = (index: number, ...args: string[]) => command([...args, '--data-dir', FOUNDERS[index]?.[0] ?? ''])
  await eventually('a second database is made', () =>
    post('exec', 'CREATE TABLE IF NOT EXISTS t AS SELECT 42', [], 'idle'),
  )
  await eventually('it sleeps', async () => (await operator(0, 'db', 'hibernate', 'shop_idle')).code === 0)
  const writer = new SteadyWriter('emptied', (name) => post('exec', 'INSERT INTO t VALUES (?)', [name]))
  try {
    for (const node of nodes) {
      await writer.goesOn()
      await node.kill('SIGTERM')
      rmSync(node.dataDir, { recursive: true })
      await node.start()
      expect((await probe(node.index, 'livez')).status).toBe(200)
      await ready(node.index)
    }
    await writer.goesOn()
  } finally {
    await writer.stop()
  }
  const { rows } = (await post('query', 'SELECT name FROM t')) as { readonly rows: readonly string[][] }
  expect(rows.flat()).toEqual(expect.arrayContaining(writer.acknowledged))
  expect(await post('query', 'SELECT * FROM t', [], 'idle')).toMatchObject({ rows: [[42]] })
  const listed = JSON.parse((await operator(2, 'node', 'list', '--json')).stdout) as { nodes: { peer_id: string }[] }
  expect(listed.nodes.map(({ peer_id }) => peer_id).sort()).toEqual(nodes.map(({ peerId }) => peerId).sort())
}, 300_000)

test('three rolling restarts exchange the secret, and lose no write and no API key', async () => {
  const second = await makeSecret()
  const writer = new SteadyWriter('row', (name) => post('exec', 'INSERT INTO t VALUES (?)', [name]))
  const restartWith = async (...secrets: readonly Secret[]): Promise<void> => {
    writeFileSync(secretFile(), secrets.map(({ secret }) => secret).join('\n'))
    for (const node of nodes) {
      await node.kill('SIGTERM')
      await node.start()
      await ready(node.index)
      await writer.goesOn()
    }
  }
  try {
    await restartWith(first, second)
    await gateway.kill('SIGTERM')
    await startGateway(second)
    await restartWith(second, first)
    await restartWith(second)
  } finally {
    await writer.stop()
  }
  const { rows } = (await post('query', 'SELECT name FROM t')) as { readonly rows: readonly string[][] }
  expect(rows.flat()).toEqual(expect.arrayContaining(writer.acknowledged))
  expect([...filesWith(directory, first.secret), ...filesWith(directory, second.secret)]).toEqual(['secret'])
}, 600_000)
