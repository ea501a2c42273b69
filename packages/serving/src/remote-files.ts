import { type Deadline, LruMap, monotonicMs } from '@dbcluster/base'
import type { JsonRows } from '@dbcluster/protocol'
import { REMOTE_READ_MAX_BYTES, type RemoteOutcome, type RemoteRead } from '@dbcluster/protocol/internal'
import type { GrantedLease, LeasedRead } from '@dbcluster/query'
import { FileReader, type ReadJob, type ReadStatement } from '@dbcluster/reader'
import type { Leases } from './leases.js'

/** How many statements are remembered that a leader has found unfit, and for how long. A new index can make a statement cheap. */
const UNFIT = { count: 2_000, forMs: 10_000 } as const

/** Sends a read to the node, with the peer id of the leader's node. Never rejects. */
export type RequestRemote = (request: RemoteRequest) => Promise<RemoteOutcome | undefined>

export interface RemoteRequest {
  readonly peerId: string
  readonly read: RemoteRead
}

/** Passes cheap reads to the node, which runs them on its own file or on the leader's. */
export class RemoteFiles {
  readonly #request: RequestRemote
  readonly #unfitUntilMs = new LruMap<number>(UNFIT.count)

  constructor(request: RequestRemote) {
    this.#request = request
  }

  /** A reader for the file behind a remote lease. It returns undefined for each read that the node has to forward. */
  readerOf(leases: Leases, { remote, servedBy }: GrantedLease, deadline: Deadline): LeasedRead['remote'] {
    if (remote === undefined) return undefined
    const read = async ({ statement, schema }: ReadJob, _: unknown, times: number[]): Promise<JsonRows | undefined> => {
      if (schema !== undefined || !mayBeRemote(statement)) return undefined
      const key = `${remote.name}\n${statement.sql}`
      if (monotonicMs() < (this.#unfitUntilMs.peek(key) ?? 0)) return undefined
      // The lease must learn of a silent leader even if the caller has stopped waiting.
      const response = this.#request({ peerId: servedBy, read: { statement, ...remote } }).then(
        (outcome = 'unavailable') => {
          leases.onRemote(outcome)
          return outcome
        },
      )
      const outcome = await deadline.wait(response)
      if (outcome === 'unfit') this.#unfitUntilMs.set(key, monotonicMs() + UNFIT.forMs)
      if (typeof outcome === 'string') return undefined
      times.push(outcome.ownMs)
      reader.servedBy = outcome.follower?.peerId ?? servedBy
      return outcome.rows
    }
    const reader = { read, servedBy }
    return reader
  }
}

const mayBeRemote = ({ sql, params, named = {}, describesOnly }: ReadStatement): boolean => {
  let bytes = 0
  for (const value of [...params, ...Object.values(named)])
    if (typeof value === 'string' || value instanceof Uint8Array) bytes += value.length
  return bytes <= REMOTE_READ_MAX_BYTES && describesOnly !== true && FileReader.mayBeCheap(sql)
}
