import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { PortRange } from '@dbcluster/config'
import { DbClusterError } from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'

/** What stays the same from run to run for one node of a development cluster. */
export interface PlannedNode {
  /** `node1`; the name of its directory, its configuration and its log. */
  readonly name: string
  readonly peerId: string
  /** TCP port for other nodes and applications, on loopback. */
  readonly port: number
  readonly httpPorts: PortRange
  readonly raftPorts: PortRange
  /** The first port of each of its blocks. `dev` listens on them, so that no other cluster takes the blocks. */
  readonly guardPorts: readonly number[]
}

/** An API key's record, as a configuration has it. */
export interface PlannedApiKey {
  readonly id: string
  readonly app: string
  readonly scope: string
  readonly hash: string
}

/** A development cluster, kept in its directory as `dev.json`. */
export interface Plan {
  readonly version: 1
  readonly app: string
  readonly apiKey: string
  readonly apiKeyRecord: PlannedApiKey
  /** The port of the HTTP API of the first node. */
  readonly apiPort: number
  /** Whether the first node has founded the network. If so, every configuration file names all other nodes. */
  readonly founded: boolean
  readonly nodes: readonly PlannedNode[]
}

/** The files of a development cluster. */
export const clusterFiles = (directory: string) => ({
  plan: join(directory, 'dev.json'),
  cluster: join(directory, 'cluster.json'),
  example: join(directory, 'example.mjs'),
  keys: join(directory, 'keys'),
  backups: join(directory, 'backups'),
  logs: join(directory, 'logs'),
  nodeConfig: (name: string): string => join(directory, `${name}.yaml`),
  dataDir: (name: string): string => join(directory, name),
  log: (name: string): string => join(directory, 'logs', `${name}.log`),
})

/** Keeps keys and data out of git. It names each file, because the directory may hold a user's files too. */
export const GITIGNORE = `# Written by \`dbcluster dev\`.
/.gitignore
/backups/
/cluster.json
/dev.json
/example.mjs
/keys/
/logs/
/node[0-9]*
/process.lock
`

/** The plan of an earlier run in this directory. @throws DbClusterError `CONFIG_INVALID` when it can't be read */
export const readPlan = async (directory: string): Promise<Plan | undefined> => {
  const file = clusterFiles(directory).plan
  try {
    const plan = JSON.parse(await readFile(file, 'utf8')) as Plan
    if (plan.version !== 1 || !Array.isArray(plan.nodes)) throw new TypeError('another version of dbcluster wrote it')
    return plan
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw new DbClusterError('CONFIG_INVALID', `${file} is not the plan of a development cluster: ${String(cause)}`, {
      hint: 'use another --dir, or remove this one',
      cause,
    })
  }
}

/** Writes a plan. Only the owner can read the file, because it contains the API key. */
export const writePlan = (directory: string, plan: Plan): Promise<void> =>
  writeFileAtomic(clusterFiles(directory).plan, `${JSON.stringify(plan, undefined, 2)}\n`)

/** The address at which other processes reach a planned node. */
export const multiaddrOf = ({ port, peerId }: PlannedNode): string => `/ip4/127.0.0.1/tcp/${port}/p2p/${peerId}`

/** The port of the HTTP API of a node, unless it is the first one and {@link Plan.apiPort} says otherwise. */
export const ownApiPort = ({ port }: PlannedNode): number => port + 1
