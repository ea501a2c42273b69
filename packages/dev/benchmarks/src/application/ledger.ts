/** The kinds of requests that write. An insert adds a comment, an update counts a reply, and a transaction does both. */
export type WriteKind = 'insert' | 'update' | 'transaction'

/** The writes that were sent to one database. It must have each acknowledged one, may have an unknown one, and has no other. */
export class Ledger {
  readonly acknowledged: Record<WriteKind, number> = { insert: 0, update: 0, transaction: 0 }
  readonly unknown: Record<WriteKind, number> = { insert: 0, update: 0, transaction: 0 }

  /** Whether these writes can have added so many comments and replies. A transaction adds both or neither. */
  explains(comments: number, replies: number): boolean {
    const { acknowledged, unknown } = this
    const moreComments = comments - acknowledged.insert - acknowledged.transaction
    const moreReplies = replies - acknowledged.update - acknowledged.transaction
    const leastTransactions = Math.max(0, moreComments - unknown.insert, moreReplies - unknown.update)
    return leastTransactions <= Math.min(unknown.transaction, moreComments, moreReplies)
  }
}
