import { compareCanonical, type KeyValueStore } from '@dbcluster/metadata'
import type { AcceptorEntry, Decree, MetadataRecord, Roster } from '@dbcluster/protocol'
import type { LocalReplica, Memory, NodeCount, RosterVote } from '../core/events.js'
import { ValuePool } from './value-pool.js'

/** Reads a store. Equal parts of its values become one object, which more than halves the memory for each name. */
export const loadMemory = async (store: Pick<KeyValueStore, 'entries'>, pool = new ValuePool()): Promise<Memory> => {
  const read = async <T>(prefix: string, compact: (value: T) => T = (value) => value): Promise<readonly T[]> => {
    const entries = await store.entries(
      prefix,
      (value) => compact(value as T),
      (bytes) => pool.decode(bytes),
    )
    return entries.map(([, value]) => value as T)
  }
  const records = await read<MetadataRecord>('record/')
  // By now, the pool has forgotten most decrees. So votes and replicas take theirs from the records.
  const decrees = new Map<string, Decree>()
  for (const record of records) if (record.kind === 'database') decrees.set(record.name, record.decree)
  const acceptors = await read<AcceptorEntry>('acceptor/', (entry) => sharingVote(entry, decrees.get(entry.name)))
  const replicas = await read<LocalReplica>('replica/', (saved) => sharingReplica(saved, decrees.get(saved.name)))
  const prefixes = ['roster', 'draft', 'removed', 'draining', 'level', 'count/']
  const others = await Promise.all(prefixes.map((prefix) => store.entries(prefix)))
  return { ...readMemory(new Map(others.flat())), records, acceptors, replicas }
}

const sharingVote = (entry: AcceptorEntry, decree: Decree | undefined): AcceptorEntry => {
  if (entry.accepted !== undefined) share(entry.accepted, 'decree', decree)
  return entry
}

const sharingReplica = (saved: LocalReplica, decree: Decree | undefined): LocalReplica => {
  share(saved, 'clusterId', decree?.clusterId)
  if (saved.stopped !== undefined) share(saved.stopped, 'clusterId', decree?.clusterId)
  for (const assignment of decree?.replicas ?? []) {
    if (assignment.raftId === saved.assignment.raftId) share(saved, 'assignment', assignment)
    for (const voter of saved.stopped?.voters ?? []) if (voter.id === assignment.raftId) voter.id = assignment.raftId
  }
  return saved
}

/** Replaces a field by another value, if the two are equal. */
const share = <T, K extends keyof T>(owner: T, key: K, other: T[K] | undefined): void => {
  if (other !== undefined && compareCanonical(owner[key], other) === 0) owner[key] = other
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
    draft: store.get('draft') as Roster | undefined,
    wasRemoved: store.get('removed') === true,
    draining: store.get('draining') === true,
    level: store.get('level') as number | undefined,
    acceptors: all<AcceptorEntry>('acceptor/'),
    records: all<MetadataRecord>('record/'),
    replicas: all<LocalReplica>('replica/'),
    counts: all<NodeCount>('count/'),
  }
}
