import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findPortRanges, nodeConfigText, PORTS_PER_RANGE, type TestCluster, TestNode } from '@dbcluster/testkit'
import { nodeAt } from './placement.js'

/** Prepares an empty node that has the keys of a cluster of three. It asks to join when it is started. */
export const fourthNode = async (cluster: TestCluster): Promise<TestNode> => {
  const first = nodeAt(cluster, 0)
  const [control, http, raft] = await findPortRanges(3, PORTS_PER_RANGE)
  if (control === undefined || http === undefined || raft === undefined) throw new Error('no free ports')
  const { directory } = cluster
  const [dataDir, configFile] = [join(directory, 'node-3'), join(directory, 'node-3.yaml')]
  cpSync(join(first.dataDir, 'keys'), join(dataDir, 'keys'), {
    recursive: true,
    filter: (file) => !file.includes('identity'),
  })
  const none = { apiKeys: [], jwtSecret: undefined, jwt: [], rqlitedPath: process.env.DBCLUSTER_RQLITED }
  writeFileSync(
    configFile,
    nodeConfigText({ dataDir, listenPort: control.start, http, raft, bootstrapPeers: first.multiaddrs, ...none }),
  )
  return new TestNode({ index: 3, directory, dataDir, configFile, sets: [] })
}
