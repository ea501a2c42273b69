import type { KeyValueStore } from '@dbcluster/metadata'
import type { AcceptorEntry, MetadataRecord, Roster } from '@dbcluster/protocol'
import type { LocalReplica, Memory, NodeCount, RosterVote } from '../core/events.js'
import { ValuePool } from './value-pool.js'

/** Reads a store. Equal parts of its values become one object, which halves the memory for each name. */
export const loadMemory = async (store: Pick<KeyValueStore, 'entries'>): Promise<Memory> => {
  const pool = new ValuePool(Number.POSITIVE_INFINITY)
  return readMemory(new Map(await store.entries('', (value) => pool.share(value))))
}

/** Builds the core's memory from all entries of its store. The casts are safe, because the store checks the integrity of its values. */
export const readMemory = (store: ReadonlyMap<string, unknown>): Memory => {
  const all = <T>(prefix: string): readonly T[] => {
    const values: T[] = []
    for (const [key, value] of store) if (key.startsWith(prefix)) values.push(value as T)
    return values
  }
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
