/**
 * Why a read gave no rows.
 * - `sqlite`: the statement failed; the message is SQLite's.
 * - `rows`, `bytes`: the result is larger than its limit.
 * - `killed`: the read took too much memory, also in a process of its own.
 * - `unavailable`: the machine lacks processes, memory or temporary space at the moment. A retry may succeed.
 * - `unsupported`: only rqlited can give this result: an argument holds the character U+0000, at which the binding would cut
 *   it off.
 * - `damaged`: the file makes no sense, or does not match its checksum. rqlited has replaced it, or the disk has lost something: ask rqlited, which finds out.
 * - `moved`: rqlited has replaced the file, or is about to: open it again.
 */
export type ReadFailureReason =
  | 'sqlite'
  | 'rows'
  | 'bytes'
  | 'killed'
  | 'unavailable'
  | 'unsupported'
  | 'damaged'
  | 'moved'

/** A read that failed. Between processes it travels as its reason and message. */
export class ReadFailure extends Error {
  override readonly name = 'ReadFailure'
  readonly reason: ReadFailureReason

  constructor(reason: ReadFailureReason, message: string) {
    super(message)
    this.reason = reason
  }
}

/** Whether a read has failed with the reason `damaged`. */
export const isDamage = (error: unknown): boolean => error instanceof ReadFailure && error.reason === 'damaged'
