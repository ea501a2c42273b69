import { DbClusterError } from '@dbcluster/protocol'
import type { MonitorPart, Watched } from './part.js'

const missing = (): Promise<never> =>
  Promise.reject(new DbClusterError('INVALID_REQUEST', 'this node does not measure health'))

export const watchHealth = (_watched: Watched): MonitorPart<'overview' | 'replicaMap'> => ({
  answers: { overview: missing, replicaMap: missing },
  start: () => undefined,
  stop: () => undefined,
})
