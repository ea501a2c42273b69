import type { JsonRows } from '@dbcluster/protocol'
import type { ReadFailureReason } from '../read-failure.js'
import type { RewriteJob, RewriteOutcome } from '../rewrite-job.js'
import type { Times } from '../times.js'
import type { ReadJob, ReadOutcome, ReadsJob } from '../types.js'
import type { PoolMethods } from './pool-process.js'

/** What a reader process is given, and what it gives back. */
export type Task = ReadJob | ReadsJob | RewriteJob
export type Outcome = JsonRows | readonly ReadOutcome[] | RewriteOutcome

/** The methods of a reader process. */
export interface ReaderMethods extends PoolMethods {
  read(job: Task): ReadResponse
}

/** `skipped`: the read waited behind a slow one, and the scheduler gives it to another process. */
export type ReadResponse =
  | { readonly type: 'result'; readonly result: Outcome; readonly times: Times }
  | { readonly type: 'failure'; readonly reason: ReadFailureReason; readonly message: string; readonly times?: Times }
  | { readonly type: 'skipped' }

/** When a read takes longer, the reads behind it move to another process. */
export const SLOW_READ_MS = 20
