import { DbClusterError } from '../errors.js'

/** Ends a live query whose node or gateway stops. */
export const streamStopped = (): DbClusterError =>
  new DbClusterError('SHUTTING_DOWN', 'this server is stopping', {
    hint: 'connect to another node or gateway, with Last-Event-ID',
  })

/** Refuses a live query of an app that has `held` of them on one node or gateway. */
export const tooManyStreams = (held: number, of: 'app' | 'database' = 'app'): DbClusterError =>
  new DbClusterError('CONCURRENCY_LIMITED', `this ${of} has ${held} live queries on this server, which is its limit`, {
    hint: 'end the streams that you no longer read, or spread them over more nodes or gateways',
    details: { of: 'streams', limit: held, remaining: 0, retry_after: 1 },
  })
