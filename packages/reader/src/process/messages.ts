import type { JsonRows } from '@dbcluster/protocol'
import type { ReadFailureReason } from '../read-failure.js'
import type { ReadJob, ReadOutcome, ReadsJob } from '../types.js'

/** What a reader process is asked; `id` names one read between the two processes. */
export type ReaderRequest =
  | { readonly type: 'read'; readonly id: number; readonly job: ReadJob | ReadsJob }
  | { readonly type: 'close'; readonly id: number }

/** What it answers. `notRead` comes for reads that waited behind a slow one: another process has them by now. */
export type ReaderReply =
  | { readonly type: 'result'; readonly id: number; readonly result: JsonRows | readonly ReadOutcome[] }
  | { readonly type: 'failure'; readonly id: number; readonly reason: ReadFailureReason; readonly message: string }
  | { readonly type: 'notRead'; readonly id: number }
  | { readonly type: 'closed'; readonly id: number }

/** A read that takes longer holds up those behind it in the same process: they move to another one. */
export const SLOW_READ_MS = 20
