import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import type { ClusterFile } from '../dev/cluster.js'
import { ownerOf } from '../dev/leftovers.js'
import { runningClusters } from '../dev/running-clusters.js'
import { configuredDataDir } from './system-paths.js'

/** The paths that a command uses to find a node on this machine. */
export interface Environment {
  /** The directory in which the user typed the command. Relative paths are resolved against it. */
  readonly directory: string
  /** The folder in which `announceCluster` lists the running clusters. */
  readonly clustersFolder: string
  /** The configuration file of the node that runs as a system service on this machine. */
  readonly serviceConfig?: string
  /** That of the cluster whose tests run this command. */
  readonly devDataDir?: string | undefined
}

/**
 * Returns the data directory of the node that a command should connect to. The first available choice wins:
 * (1) `--data-dir`, (2) the cluster of the tests, (3) `./data` if it contains keys, (4) a cluster started by `npm start`, (5) the system service.
 * @throws DbClusterError `NODE_UNREACHABLE` if no node is found, `INVALID_REQUEST` if `npm start` runs several clusters
 */
export const chooseDataDir = async (
  { directory, clustersFolder, serviceConfig, devDataDir }: Environment,
  given: string | undefined,
): Promise<string> => {
  if (given === undefined && devDataDir) return devDataDir
  const usual = resolve(directory, given ?? 'data')
  if (given !== undefined || existsSync(join(usual, 'keys'))) return usual
  const clusters = await runningClusters(clustersFolder)
  const dataDirs = await Promise.all(clusters.map(runningNode))
  const [only] = dataDirs
  if (only === undefined) {
    const ofService = serviceConfig && configuredDataDir(serviceConfig)
    if (ofService) return ofService
    throw new DbClusterError(
      'NODE_UNREACHABLE',
      `found no node: there are no keys in ${usual}, and no \`npm start\` runs`,
      {
        hint: 'run the command as root, or name the data directory of a node on this machine, such as --data-dir /var/lib/dbcluster',
      },
    )
  }
  if (dataDirs.length === 1) return only
  throw new DbClusterError('INVALID_REQUEST', `\`npm start\` runs ${dataDirs.length} clusters on this machine`, {
    hint: `choose one of them:\n${dataDirs.map((dataDir) => `  --data-dir ${dataDir}`).join('\n')}`,
  })
}

/** Returns the data directory of a running node. If none runs, returns the first node's directory, so that the later connection error names a path. */
const runningNode = async ({ nodes }: ClusterFile): Promise<string> => {
  const dataDirs = nodes.map(({ data_dir }) => data_dir)
  for (const dataDir of dataDirs) if ((await ownerOf(dataDir)) !== undefined) return dataDir
  return dataDirs[0] ?? ''
}
