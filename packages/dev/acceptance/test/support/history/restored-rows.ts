import type { Client } from '@dbcluster/client'
import type { TestCluster } from '@dbcluster/testkit'
import { rowsAt } from '../rows.js'

/** Restores a database under another name, reads its rows, and deletes the copy. The copy never runs; `random-moments` starts its copies. */
export const restoredRows = async (
  cluster: TestCluster,
  database: string,
  { at, client = cluster.httpClient() }: { readonly at?: Date; readonly client?: Client } = {},
): Promise<readonly unknown[]> => {
  const as = `${database}-${Date.now()}`
  await client.backups.restore(database, { at, as, wake: false })
  return rowsAt(cluster, 0, as).finally(() => cluster.ask(0, { op: 'delete', database: as }))
}
