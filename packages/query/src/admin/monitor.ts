import type { MonitorRequest } from '@dbcluster/monitor'
import { DbClusterError, type MonitorOperation, type Principal, type WhoamiResult } from '@dbcluster/protocol'
import type { AdminComponents } from './components.js'

/** Passes an operation to the monitor. @throws DbClusterError `INVALID_REQUEST` if the node has none */
export const callMonitor = async (
  { monitor }: Pick<AdminComponents, 'monitor'>,
  { principal }: MonitorRequest,
  operation: MonitorOperation,
): Promise<unknown> => {
  if (monitor === undefined) throw new DbClusterError('INVALID_REQUEST', `this node has no monitor for ${operation.op}`)
  return monitor[operation.op](operation as never, { principal })
}

/** What a credential stands for. */
export const whoami = ({ app, scope, subject, databases, mayCreate, operator }: Principal): WhoamiResult => ({
  app,
  scope,
  subject,
  databases: databases ?? null,
  may_create: mayCreate ?? true,
  operator: operator === true,
})
