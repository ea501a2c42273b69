import { createHash, createPrivateKey, createPublicKey } from 'node:crypto'
import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createApiKey, keyIdOf } from '@dbcluster/auth'
import {
  appProgram,
  createHttpHelper,
  type EarlierRelease,
  eventually,
  findPortRanges,
  type HttpHelper,
  nodeConfigText,
  PORTS_PER_RANGE,
  processesIn,
  signalProcess,
  startReaper,
  TestGateway,
  TestNode,
} from '@dbcluster/testkit'

/** Nodes that any release can run on the same directories. Their keys follow from public words, so no fixture contains one. */
export interface StoredNetwork {
  readonly nodes: readonly TestNode[]
  /** The directory of the backups. */
  readonly store: string
  /** The gateway, and an admin key. */
  readonly access: { readonly url: string; readonly apiKey: string }
  /** Starts the nodes and a gateway, and waits until all nodes are healthy. @param release @default today's programs */
  start(release?: EarlierRelease): Promise<HttpHelper>
  /** Ends every process with SIGKILL. */
  kill(): Promise<void>
  /** Ends every process, and removes the directories. */
  dispose(): Promise<void>
}

/** What precedes the 32 bytes of an Ed25519 key in PKCS #8, and the key pair in libp2p's protobuf. */
const PKCS8 = Buffer.from('302e020100300506032b657004220420', 'hex')
const PROTOBUF = Buffer.from('08011240', 'hex')

/** Nothing in a fixture may expire. */
const KEEP_ALL = ['backup.history_days=36500', 'backup.retention_days=36500']

const seedOf = (word: string): Buffer => createHash('sha256').update(word).digest()

/** The API key with this secret. */
export const keyOf = (secret: string) => {
  const hash = `sha256:${seedOf(secret).toString('hex')}`
  return { hash, id: keyIdOf(hash), key: `dbc_${keyIdOf(hash)}_${secret}` }
}

const writeKeys = ({ dataDir, index }: TestNode): void => {
  const seed = seedOf(`identity ${index}`)
  const pair = createPrivateKey({ key: Buffer.concat([PKCS8, seed]), format: 'der', type: 'pkcs8' })
  const publicKey = createPublicKey(pair).export({ format: 'der', type: 'spki' }).subarray(-32)
  const texts = {
    identity: Buffer.concat([PROTOBUF, seed, publicKey]).toString('base64'),
    cluster: seedOf('cluster').toString('hex'),
    network: ['', 'key', 'swarm', 'psk', '1.0.0', '\n', 'base16', `\n${seedOf('network').toString('hex')}`].join('/'),
  }
  mkdirSync(join(dataDir, 'keys'), { recursive: true, mode: 0o700 })
  for (const [name, text] of Object.entries(texts)) {
    writeFileSync(join(dataDir, 'keys', `${name}.key`), `${text}\n`, { mode: 0o600 })
  }
}

const BECH32 = 'QPZRY9X8GF2TVDW0S3JN54KHCE6MUA7L'
const BECH32_GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3]

/** An identity of age: 32 bytes in Bech32 (BIP 173). */
const backupKey = (): string => {
  const prefix = 'age-secret-key-'
  const bits = [...seedOf('backup')].map((byte) => byte.toString(2).padStart(8, '0')).join('')
  const words = (bits.match(/.{1,5}/g) ?? []).map((group) => Number.parseInt(group.padEnd(5, '0'), 2))
  const codes = [...Buffer.from(prefix)]
  const covered = [...codes.map((code) => code >> 5), 0, ...codes.map((code) => code & 31), ...words, 0, 0, 0, 0, 0, 0]
  const step = (sum: number, word: number): number =>
    BECH32_GENERATOR.reduce(
      (next, term, at) => ((sum >> (25 + at)) & 1 ? next ^ term : next),
      ((sum & 0x1ffffff) << 5) ^ word,
    )
  const sum = covered.reduce(step, 1) ^ 1
  const checksum = [25, 20, 15, 10, 5, 0].map((shift) => (sum >> shift) & 31)
  return `${prefix.toUpperCase()}1${[...words, ...checksum].map((word) => BECH32[word]).join('')}`
}

/** Makes the directories of so many nodes, each of which holds a replica of every database. */
export const createStoredNetwork = async (
  count: number,
  { hasStore = false, isEncrypted = false, sets: more = [] as readonly string[] } = {},
): Promise<StoredNetwork> => {
  const directory = mkdtempSync(join(realpathSync(tmpdir()), 'dbcluster-test-'))
  const reaper = startReaper(directory)
  const [control = { start: 0, end: 0 }, ...ranges] = await findPortRanges(1 + 2 * count, PORTS_PER_RANGE)
  const admin = createApiKey({ app: 'demo', scope: 'admin' })
  const sets = [`database.replication_factor=${count}`, 'database.hibernation_timeout=1h', ...more]
  const store = join(directory, 'store')
  mkdirSync(store)
  if (hasStore) sets.push(`backup.directory=${store}`, ...KEEP_ALL)
  if (isEncrypted) {
    const file = join(directory, 'backup.key')
    writeFileSync(file, `${backupKey()}\n`, { mode: 0o600 })
    sets.push(`backup.encryption_key_file=${file}`, 'backup.encrypted_only=true')
  }
  const configOf = (index: number): string => join(directory, `node-${index}.yaml`)
  const nodes = Array.from({ length: count }, (_, index) => {
    return new TestNode({
      index,
      directory,
      dataDir: join(directory, `node-${index}`),
      configFile: configOf(index),
      sets,
    })
  })
  for (const node of nodes) writeKeys(node)

  const start = async (release?: EarlierRelease): Promise<HttpHelper> => {
    for (const node of nodes) {
      const { index, dataDir } = node
      const text = nodeConfigText({
        dataDir,
        listenPort: control.start + index,
        http: ranges[2 * index] ?? control,
        raft: ranges[2 * index + 1] ?? control,
        bootstrapPeers: nodes.slice(0, index).flatMap(({ multiaddrs }) => multiaddrs),
        apiKeys: [admin.record],
        jwtSecret: undefined,
        jwt: [],
        rqlitedPath: process.env.DBCLUSTER_RQLITED,
      })
      writeFileSync(configOf(index), text)
      await node.start(release?.node ?? appProgram('node'))
    }
    const gateway = new TestGateway({
      directory,
      program: release?.gateway,
      port: control.start + count,
      bootstrapPeers: nodes.flatMap(({ multiaddrs }) => multiaddrs),
      networkKeyFile: join(directory, 'node-0/keys/network.key'),
      sets: [],
    })
    await gateway.start()
    const http = createHttpHelper(() => gateway.url, admin.key)
    await eventually('all nodes are healthy, and serve', async () => {
      const { text } = await http.request('/v1/network/status')
      return !text.includes('"advice"') && text.match(/"healthy"/g)?.length === count
    })
    return http
  }

  const kill = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.kill('SIGKILL')))
    await eventually('all processes have ended', () => {
      const left = processesIn(directory)
      for (const one of left) signalProcess(one, 'SIGKILL')
      return left.length === 0
    })
  }
  const access = { url: `http://127.0.0.1:${control.start + count}`, apiKey: admin.key }
  return { nodes, store, access, start, kill, dispose: () => reaper.reap() }
}
