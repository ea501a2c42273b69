import type { AcceptorEntry, MetadataRecord, Roster } from '@dbcluster/protocol'
import type { LocalReplica, Memory, NodeCount, RosterVote } from '../core/events.js'

/** What a core remembers, from everything in its store; that itself checks that values are as they were written. */
export const readMemory = (store: ReadonlyMap<string, unknown>): Memory => {
  const all = <T>(prefix: string): readonly T[] =>
    [...store].flatMap(([key, value]) => (key.startsWith(prefix) ? [value as T] : []))
  return {
    roster: store.get('roster') as Roster | undefined,
    rosterVote: store.get('rosterVote') as RosterVote | undefined,
    draining: store.get('draining') === true,
    level: store.get('level') as number | undefined,
    acceptors: all<AcceptorEntry>('acceptor/'),
    records: all<MetadataRecord>('record/'),
    replicas: all<LocalReplica>('replica/'),
    counts: all<NodeCount>('count/'),
  }
}
