import { authorize } from '@dbcluster/auth'
import { OPERATIONS, type Operation, type TransferStatus } from '@dbcluster/protocol'
import type { RequestContext } from '../routing/request-context.js'
import type { AdminNode } from './components.js'
import { restore } from './restore.js'

/** Begins a branch from the backups of a database. @throws DbClusterError as `restore` does */
export const branch = (
  node: AdminNode,
  context: RequestContext,
  { op: _, expiresAtMs: __, ...wanted }: Extract<Operation, { op: 'branch' }>,
): Promise<TransferStatus> => {
  for (const name of [wanted.database, wanted.as]) authorize(context.principal, OPERATIONS.restore.scope, name)
  return restore(node, context, { op: 'restore', ...wanted })
}
