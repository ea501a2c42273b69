import { needsLeader, type Operation, type ResultMeta } from '@dbcluster/protocol/client'

/** Identifies the database of an operation. The credential decides which app a name belongs to, so the key has both. */
export const databaseKey = (operation: Operation, credential = ''): string | undefined =>
  'database' in operation ? `${credential}\n${operation.database}` : undefined

/**
 * Whether `meta.servedBy` is a hint at the leader's node: the request was a write, or was forwarded. Any other read says nothing,
 * because followers serve reads too. Only the response to a read has a consistency.
 * @param receiver the node to which the client has sent the request
 */
export const hintsAtLeader = (operation: Operation, meta: ResultMeta, receiver: string): boolean =>
  needsLeader(operation) && (meta.consistency === undefined || meta.servedBy !== receiver)
