import {
  createChecker,
  decodeMessage,
  isSharedLog,
  type LeasePacket,
  LeasePacketSchema,
  type MetadataRecord,
  toDbClusterError,
} from '@dbcluster/protocol'
import { endLeasesEverywhere } from '@dbcluster/replica'
import type { RaftPeer, RaftView } from '@dbcluster/rqlite'
import type { QueryNode } from './components.js'
import type { LeaseRenewal, LeaseReport, ProcessLeases } from './grant-lease.js'

/** The hooks for standing leases. The node must call all of them. */
export interface LeaseService {
  /** Takes a packet on `STANDING_LEASE_PROTOCOL`. Accept it from members only. */
  receive(incoming: { readonly from: string; readonly payload: Uint8Array }): void
  /** Ends the leases that a changed database or a revoked key has outdated. */
  onRecordChanged(record: MetadataRecord): void
  /**
   * Ends the leases of all nodes on a database. Its voters may change by one afterwards.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  beforeVotersChange(name: string, committed: Pick<RaftView, 'term' | 'voters'>): Promise<void>
  /** The same for a sleeping database, before a copy replaces one of its voters. */
  beforeCopy(database: { readonly name: string; readonly voters: readonly RaftPeer[] }): Promise<true>
  /** Renews the standing leases of a serving process. The process must get earlier revocations before this result. */
  renew(report: LeaseReport): LeaseRenewal
}

export const createLeaseService = (
  {
    coordinator,
    databases,
    logger,
    pageLogs,
    stamper,
  }: Pick<QueryNode, 'coordinator' | 'databases' | 'logger' | 'pageLogs' | 'stamper'>,
  processes: ProcessLeases,
): LeaseService => {
  const packets = createChecker(LeasePacketSchema)
  return {
    receive: ({ from, payload }) => {
      let packet: LeasePacket
      try {
        packet = packets.check(decodeMessage(payload))
      } catch (error) {
        return logger.warn('Ignored an invalid message from another node', { from, error: String(error) })
      }
      databases.receive(from, packet)
    },
    onRecordChanged: (record) => {
      if (record.kind === 'database') {
        databases.onRecordChanged(record)
        pageLogs.review(record.name)
        if (!isSharedLog(record.name)) stamper.onRecordChanged(record)
      }
      if (record.kind === 'key' && (record.revoked || record.without || record.grant?.reuse))
        processes.onKeyRevoked(record.id)
    },
    beforeVotersChange: (name, committed) =>
      databases
        .get(name)
        .leases.beforeVotersChange(committed)
        .catch((error: unknown) => {
          const { message, hint } = toDbClusterError(error)
          logger.warn('The replicas of a database cannot change now', { database: name, error: message, advice: hint })
          throw error
        }),
    beforeCopy: (database) => endLeasesEverywhere(databases.leases, database, coordinator.database(database.name)),
    renew: (report) => processes.renew(report),
  }
}
