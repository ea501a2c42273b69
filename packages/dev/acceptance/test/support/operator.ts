import { hkdfSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createOperatorToken, OPERATOR_PURPOSE } from '@dbcluster/auth'
import type { TestCluster } from '@dbcluster/testkit'
import { nodeAt } from './placement.js'

/** What `dbcluster node` makes on a machine with the cluster key. */
export const operatorToken = (cluster: TestCluster): string => {
  const file = join(nodeAt(cluster, 0).dataDir, 'keys', 'cluster.key')
  const key = Buffer.from(readFileSync(file, 'utf8').trim(), 'hex')
  return createOperatorToken(new Uint8Array(hkdfSync('sha256', key, '', OPERATOR_PURPOSE, 32)), cluster.app)
}
