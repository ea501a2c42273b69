import type { TransferStatus } from '@dbcluster/protocol'
import type { TestCluster } from '@dbcluster/testkit'

/** Waits until work that a node has begun, such as a backup, is done. @throws why it failed */
export const follow = async (cluster: TestCluster, begun: Promise<TransferStatus>): Promise<TransferStatus> => {
  let status = await begun
  const { transfer } = status
  while (status.phase !== 'done') status = await cluster.ask(0, { op: 'transfer', transfer })
  await cluster.ask(0, { op: 'endTransfer', transfer })
  return status
}
