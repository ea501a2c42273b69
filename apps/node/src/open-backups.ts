import { type Backups, createNodeBackups, type NodeBackupsComponents } from '@dbcluster/backup'
import type { NodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { HISTORY_FILL_PROTOCOL, HISTORY_REPORT_PROTOCOL } from '@dbcluster/protocol'
import { checkFreeSpace, type QueryService } from '@dbcluster/query'
import type { RemovedReplicas, ReplicaLogs, RqliteBinary } from '@dbcluster/rqlite'
import { readSecretFile } from '@dbcluster/runtime'
import { shareLogEnds } from './log-ends.js'

/** A node responds when it has stored its own segment of those databases. */
const REPORT_WITHIN_MS = 5_000

/** If databases never fall asleep by themselves, a written sleeper rests after this time. */
const QUIET_MS = 5 * 60_000

interface Parts extends Pick<NodeBackupsComponents, 'clock' | 'copies' | 'logger' | 'peerId'> {
  readonly coordinator: Coordinator
  readonly network: Network
  readonly removedReplicas: RemovedReplicas
  readonly logs: ReplicaLogs
  readonly binary: RqliteBinary
  /** It is built after the backups, because it uses them too. */
  query(): QueryService
}

/** The backups and the history of a node; undefined if it has no store. */
export const openBackups = async (
  { node, backup, database }: NodeConfig,
  parts: Parts,
): Promise<Backups | undefined> => {
  if (backup === undefined) return undefined
  const { query, binary, logs, network, ...shared } = parts
  const backups = await createNodeBackups(
    { dataDir: node.dataDir, ...backup },
    {
      ...shared,
      copyWhole: (name, how) => query().copyWhole(name, how),
      confirm: (name) => query().confirmPosition(name),
      confirmAsleep: (name) => query().confirmAsleep(name),
      dataVersionOf: (name) => query().dataVersionHere(name),
      logEndsOf: shareLogEnds(parts),
      isUp: (peerId) => network.health(peerId).state === 'healthy',
      checkRoom: checkFreeSpace,
      readSecretFile,
      sleeperWrites: {
        quietMs: database.hibernationTimeoutMs || QUIET_MS,
        onDelta: (listener) => query().sharedLogs.onDelta(listener),
        lastIndexOf: (name) => shared.coordinator.ownReplica(name).stopped?.lastIndex,
        writerOf: (name) => query().sharedLogs.writerOf(name),
        confirmWriter: (name) => query().sharedLogs.confirmWriter(name),
      },
      history: {
        logs,
        removedReplicas: shared.removedReplicas,
        annotate: (_, entries) => query().annotate(entries),
        sqliteVersion: binary.sqliteVersion ?? 'unknown',
        shipsLog: binary.shipsLog !== false,
        report: (peerId, payload, signal) =>
          network.request(peerId, HISTORY_REPORT_PROTOCOL, payload, { signal, timeoutMs: REPORT_WITHIN_MS }),
        requestFill: (peerId, payload, signal) =>
          network.request(peerId, HISTORY_FILL_PROTOCOL, payload, { signal, timeoutMs: REPORT_WITHIN_MS }),
      },
    },
  )
  const allow = (peerId: string): boolean => shared.coordinator.trusts(peerId)
  network.handle(HISTORY_REPORT_PROTOCOL, ({ payload }) => backups.takeReports(payload), { allow })
  network.handle(HISTORY_FILL_PROTOCOL, ({ payload }) => backups.fillHistory(payload), { allow })
  return backups
}
