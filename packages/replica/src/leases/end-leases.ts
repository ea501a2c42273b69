import type { DatabaseRecord } from '@dbcluster/protocol'
import type { RaftPeer } from '@dbcluster/rqlite'
import { lineageKeyOf, nodesOfVoters } from '../placement.js'
import { DatabaseLease } from './database-lease.js'
import type { StandingLeases } from './standing-leases.js'

/**
 * Ends all nodes' leases on a sleeping database, before a copy replaces one of its voters. It leaves nothing in memory, because a
 * repair may do this for every database.
 * @throws DbClusterError `DATABASE_UNAVAILABLE`
 */
export const endLeasesEverywhere = async (
  leases: StandingLeases,
  { name, voters }: { readonly name: string; readonly voters: readonly RaftPeer[] },
  record: DatabaseRecord | undefined,
): Promise<true> => {
  const lease = new DatabaseLease(leases, name)
  await lease.endEverywhere({ lineage: lineageKeyOf(record), voters: nodesOfVoters(voters) }).finally(() => lease.end())
  return true
}
