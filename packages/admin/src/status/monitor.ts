import type { MonitorRequest } from '@dbcluster/monitor'
import type { MonitorOperation, Principal, WhoamiResult } from '@dbcluster/protocol'
import type { AdminComponents } from '../components.js'

/** Passes an operation to the monitor. */
export const callMonitor = async (
  { monitor }: Pick<AdminComponents, 'monitor'>,
  { principal }: MonitorRequest,
  operation: MonitorOperation,
): Promise<unknown> => monitor[operation.op](operation as never, { principal })

/** Describes the identity and the rights of the caller's credential. */
export const whoami = ({ app, scope, subject, databases, mayCreate, operator, narrow }: Principal): WhoamiResult => ({
  app,
  scope,
  subject,
  databases: databases ?? null,
  may_create: mayCreate ?? true,
  operator: operator === true,
  ...(narrow && { rows_only: true, ...narrow }),
})
