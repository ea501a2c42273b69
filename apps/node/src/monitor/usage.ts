import { DbClusterError } from '@dbcluster/protocol'
import type { MonitorPart, Watched } from './part.js'

const missing = (): Promise<never> =>
  Promise.reject(new DbClusterError('INVALID_REQUEST', 'this node does not measure usage'))

export const watchUsage = (_watched: Watched): MonitorPart<'usage' | 'databases' | 'activity'> => ({
  answers: { usage: missing, databases: missing, activity: missing },
  start: () => undefined,
  stop: () => undefined,
})
