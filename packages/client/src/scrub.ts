import type { RequestedScrub, ScrubStatus } from '../generated/operations.js'
import type { Caller, CallOptions } from './caller.js'

/** Verifies the files of replicas, and repairs damage. Each call takes an operator's credential. */
export interface ClientScrub {
  /**
   * Begins a scrub at full speed, or returns the same one if it is running. {@link status} shows its progress under `requested`.
   * @param options.name the full name of one database, such as `myapp_users`. Default: all databases
   * @throws DbClusterError `FORBIDDEN`, `DATABASE_NOT_FOUND`
   */
  start(options?: { readonly name?: string } & CallOptions): Promise<RequestedScrub>
  /** The age of the oldest scrub, the requested scrubs, the damage that is left, and the repairs. */
  status(options?: CallOptions): Promise<ScrubStatus>
  /** Ends all requested scrubs. The routine scrub goes on. */
  cancel(options?: CallOptions): Promise<ScrubStatus>
}

/** Makes `client.scrub`. */
export const createScrub = (caller: Caller): ClientScrub => ({
  start: (options) => caller.send({ op: 'scrub' }, options),
  status: (options) => caller.send({ op: 'scrubStatus' }, options),
  cancel: (options) => caller.send({ op: 'cancelScrub' }, options),
})
