/**
 * Why a view gave no result.
 * - `timeout`: the job did not end within its time limit.
 * - `rows`, `bytes`: the result is larger than its limit.
 * - `memory`: the job took too much memory or stack.
 * - `size`: the private pages are many times larger than the database. `disk`: the disk has no room for them.
 * - `large`: the database is too large for a command.
 * - `damaged`: a sleeper does not match its checksums, or SQLite has reported a fault that no statement of a command explains.
 * - `outdated`: others have written, and a checkpoint has overwritten the pages that the view showed.
 * - `moved`: rqlited is changing or replacing the file, or the view was closed.
 * - `unsupported`: views cannot read this file.
 * - `unavailable`: no process could be started, or the system has ended it twice.
 */
export type ViewFailureReason =
  | 'timeout'
  | 'rows'
  | 'bytes'
  | 'memory'
  | 'size'
  | 'disk'
  | 'large'
  | 'damaged'
  | 'outdated'
  | 'moved'
  | 'unsupported'
  | 'unavailable'

/** A job of a view that failed as a whole. The view keeps none of its steps. */
export class ViewFailure extends Error {
  override readonly name = 'ViewFailure'
  readonly reason: ViewFailureReason
  /** The index of the step that was running, if that is known. */
  readonly step: number | undefined

  constructor(reason: ViewFailureReason, message: string, step?: number) {
    super(message)
    this.reason = reason
    this.step = step
  }
}
