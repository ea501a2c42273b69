import { hash } from 'node:crypto'
import { join } from 'node:path'
import { createApiKey, parseApiKey } from '@dbcluster/auth'
import { formatSwarmKey } from '@dbcluster/network'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { createFileExclusive, formatClusterKey, loadOrCreateIdentity, loadOrCreateKeys } from '@dbcluster/runtime'
import { chooseApiPort } from './api-port.js'
import {
  clusterFiles,
  ownApiPort,
  type Plan,
  type PlannedApiKey,
  type PlannedNode,
  readPlan,
  writePlan,
} from './plan.js'
import {
  BLOCK_PORTS,
  type ChosenBlocks,
  choosePortBlocks,
  holdGuards,
  joinGuards,
  type PortBlocks,
  type PortGuards,
} from './port-blocks.js'

/** Nodes of a new cluster without `--nodes`. */
export const DEFAULT_NODES = 3

/** The most nodes of a development cluster. */
export const NODES_MAX = 15

/** The app of the development cluster's API key. */
const APP = 'demo'

/** Each node's databases get at least this many HTTP and as many Raft ports. */
const RANGE_MIN_PORTS = 200

/** Ports at the start of a block that databases do not use: guard, node, HTTP API, and some to spare. */
const HEAD_PORTS = 20

interface KeyWithRecord {
  readonly key: string
  readonly record: PlannedApiKey
}

/** Settings of {@link makePlan}. */
export interface PlanInit {
  readonly directory: string
  /** @default that of the earlier run, else `defaultNodes` */
  readonly nodes?: number | undefined
  /** @default 3 */
  readonly defaultNodes?: number | undefined
  /** @default that of the earlier run, else a random one */
  readonly key?: KeyWithRecord | undefined
  /** Of the HTTP API; 0 is any free one. @default 8080, or a free one where that is taken */
  readonly port?: number | undefined
  /** The most awake replicas of each node; its port ranges are twice as large. */
  readonly maxAwake: number
  readonly logger: Logger
}

/** A plan whose ports no other cluster can choose until `guards` are released. */
export interface HeldPlan {
  readonly plan: Plan
  readonly guards: PortGuards
}

/**
 * Makes the plan of the cluster in a directory, with its keys and identities. It continues the plan of an earlier run,
 * and adds nodes if `nodes` asks for more.
 * @throws DbClusterError `CONFIG_INVALID`, `PORTS_EXHAUSTED`, `KEY_INVALID`
 */
export const makePlan = async (init: PlanInit): Promise<HeldPlan> => {
  const { directory, logger } = init
  const earlier = await readPlan(directory)
  const before = earlier?.nodes ?? []
  const count = init.nodes ?? (before.length > 0 ? before.length : (init.defaultNodes ?? DEFAULT_NODES))
  if (count < before.length)
    throw new DbClusterError(
      'CONFIG_INVALID',
      `the cluster in ${directory} has ${before.length} nodes, --nodes is ${count}`,
      {
        hint: `leave --nodes out, or set it to ${before.length} or more; this command cannot remove nodes`,
      },
    )
  const held = await holdGuards(before.flatMap(({ guardPorts }) => guardPorts))
  const { blocks, guards } = await addBlocks(init, before, count - before.length)
  const added = await Promise.all(blocks.map((block, at) => addNode(init, `node${before.length + at + 1}`, block)))
  const nodes = [...before, ...added]
  const { key, record } =
    init.key ?? (earlier === undefined ? createApiKey({ app: APP, scope: 'admin' }) : keyOf(earlier))
  const api = await chooseApiPort({ asked: init.port, spare: nodes[0] ? ownApiPort(nodes[0]) : 0 })
  const plan: Plan = {
    version: 1,
    app: APP,
    apiKey: key,
    apiKeyRecord: record,
    apiPort: api.port,
    founded: earlier?.founded ?? false,
    nodes,
  }
  await shareKeys(directory, nodes, logger)
  await writePlan(directory, plan)
  return { plan, guards: joinGuards([held, guards, api.guards]) }
}

/** A key that the user has chosen, with its record. @throws DbClusterError `CONFIG_INVALID` */
export const givenKey = (key: string): KeyWithRecord => {
  const parts = parseApiKey(key)
  if (parts !== undefined)
    return { key, record: { id: parts.id, app: APP, scope: 'admin', hash: `sha256:${hash('sha256', parts.secret)}` } }
  throw new DbClusterError('CONFIG_INVALID', 'the value of --api-key does not have the form dbc_ID_SECRET', {
    hint: 'give one such as dbc_test_secret: ID has 1 to 64 letters and digits, and SECRET has 1 to 128',
  })
}

const keyOf = ({ apiKey, apiKeyRecord }: Plan) => ({ key: apiKey, record: apiKeyRecord })

const rangeOf = (maxAwake: number): number => Math.max(RANGE_MIN_PORTS, 2 * maxAwake)

const addBlocks = ({ maxAwake }: PlanInit, before: readonly PlannedNode[], count: number): Promise<ChosenBlocks> => {
  const used = new Set(before.flatMap(({ guardPorts }) => guardPorts))
  const blocksEach = Math.ceil((HEAD_PORTS + 2 * rangeOf(maxAwake)) / BLOCK_PORTS)
  return choosePortBlocks(count, blocksEach, used)
}

const addNode = async (
  { directory, maxAwake, logger }: PlanInit,
  name: string,
  { start, guardPorts }: PortBlocks,
): Promise<PlannedNode> => {
  const file = join(clusterFiles(directory).dataDir(name), 'keys', 'identity.key')
  const { peerId } = await loadOrCreateIdentity(file, logger)
  const http = start + HEAD_PORTS
  const raft = http + rangeOf(maxAwake)
  return {
    name,
    peerId,
    port: start + 1,
    httpPorts: { start: http, end: raft - 1 },
    raftPorts: { start: raft, end: raft + rangeOf(maxAwake) - 1 },
    guardPorts,
  }
}

/** Copies one pair of keys to the data directory of each node, as if every node had its own machine. */
const shareKeys = async (directory: string, nodes: readonly PlannedNode[], logger: Logger): Promise<void> => {
  const files = clusterFiles(directory)
  const [networkKeyFile, clusterKeyFile] = [join(files.keys, 'network.key'), join(files.keys, 'cluster.key')]
  const quiet = { ...logger, info: () => undefined }
  const keys = await loadOrCreateKeys({
    networkKeyFile,
    clusterKeyFile,
    bootstrapPeers: [],
    firstStart: true,
    logger: quiet,
  })
  for (const { name } of nodes) {
    const copy = (key: string): string => join(files.dataDir(name), 'keys', key)
    await createFileExclusive(copy('network.key'), formatSwarmKey(keys.networkKey))
    await createFileExclusive(copy('cluster.key'), formatClusterKey(keys.clusterKey))
  }
}
