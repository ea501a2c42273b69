import { DbClusterError } from '@dbcluster/protocol'
import type { MonitorPart, Watched } from './part.js'

const missing = (): Promise<never> =>
  Promise.reject(new DbClusterError('INVALID_REQUEST', 'this node does not measure capacity'))

export const watchCapacity = (_watched: Watched): MonitorPart<'capacity'> => ({
  answers: { capacity: missing },
  start: () => undefined,
  stop: () => undefined,
})
