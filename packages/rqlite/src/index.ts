export { RQLITED_ENVIRONMENT, replicaArguments } from './arguments/replica-arguments.js'
export type { ReplicaSpec, ReplicaStart } from './arguments/replica-spec.js'
export { type ReplicaTiming, TIMING_PROFILES, type TimingProfile, timingOf } from './arguments/timing.js'
export {
  capabilitiesOf,
  parseFlags,
  parseVersion,
  type RqliteCapabilities,
  type RqliteVersion,
} from './binary/capabilities.js'
export { describeFrom, describeRqlited, type RqliteBinary, SUPPORTED_MAJORS } from './binary/describe-rqlited.js'
export { type FindRqlitedInit, type FoundRqlited, findRqlited, type RqlitedSource } from './binary/find-rqlited.js'
export { sqliteOptionsOf } from './binary/sqlite-options.js'
export { howToGetRqlite, RECOMMENDED_RQLITE, RECOMMENDED_RQLITE_URL } from './binary/versions.js'
export { type AdmitRqlitedInit, admitRqlited, isTestedRqlited } from './checks/admit-rqlited.js'
export type { CheckResult } from './checks/check.js'
export { type CheckRqlitedInit, checkRqlited, RQLITED_CHECKS } from './checks/check-rqlited.js'
export type { FileConnection } from './checks/lab.js'
export { selectRqlited } from './checks/select-rqlited.js'
export { type Outcome, outcomeOf } from './client/request-error.js'
export { createRqliteClient, type RqliteClient, type RqliteClientInit } from './client/rqlite-client.js'
export { ASSERT_EMPTY, mentionsSeal, SEAL_GUARD, SEAL_STATEMENTS, sealGuard, storeSeal } from './client/seal.js'
export type {
  CallOptions,
  ExecuteOptions,
  QueryOptions,
  QueryReply,
  RqliteParameter,
  RqliteResult,
  RqliteStatement,
  SnapshotOptions,
} from './client/types.js'
export { Elections, type ElectionsComponents, type ElectionsInit } from './elections/elections.js'
export type { Leadership } from './elections/leadership.js'
export type {
  ImageRequest,
  LogOrigin,
  LogRange,
  ReplayEntry,
  ReplayRequest,
  ReplicaImage,
  ReplicaLogRead,
  ReplicaLogs,
} from './history/replica-logs.js'
export { createReplicaHost } from './host/create-replica-host.js'
export { openDataLevel } from './host/data-level.js'
export type { ReplicaDirectory } from './host/inspect.js'
export { keepQuarantinePurged, openWithRoom } from './host/removal/purge-quarantine.js'
export { purgeQuarantine } from './host/removal/quarantine.js'
export { Remains, type Remnant } from './host/removal/quarantined-replicas.js'
export { type RemovedReplica, RemovedReplicas } from './host/removal/removed-replicas.js'
export type {
  HostedReplica,
  HostedReplicaListener,
  HostedReplicaRequest,
  RemovalReason,
  ReplicaHost,
  ReplicaHostComponents,
  ReplicaHostInit,
  ReplicaHostWithLogs,
  ReplicaNews,
  ReplicaPorts,
} from './host/replica-host.js'
export { ReplicaSizes } from './host/replica-sizes.js'
export type { SnapshotPolicy } from './host/snapshots/snapshot-keeper.js'
export { type CommandStatement, type DecodedCommand, decodeCommand } from './internals/command.js'
export type { RaftPeer } from './internals/raft-peer.js'
export { hostAndPort } from './internals/raft-peer.js'
export type { RaftServer, RaftView, RqliteNode } from './internals/raft-view.js'
export { writeJsonFile } from './internals/replica-files.js'
export { ASSERTION_MARKER, assertionSql, isReplicaFault, statementError } from './internals/statement-error.js'
export { keepVoter, moveVoters } from './internals/voters-on-disk.js'
export { votersAtStart as votersOnDisk } from './power/voters-at-start.js'
export { type Clock, createSystemClock } from './process/clock.js'
export {
  createReplicaProcess,
  type ReplicaProcessComponents,
  type ReplicaProcessInit,
} from './process/create-replica-process.js'
export { readDataLevel, writeDataLevel } from './process/marked-files.js'
export { createNodeProcessHost, type NodeProcessHostInit } from './process/node-process-host.js'
export type { ProcessExit, ProcessHost, ProcessIdentity, RunningProcess, SpawnCommand } from './process/process-host.js'
export { hasRaftState, type RaftStateOnDisk, raftStateOf, readMember } from './process/raft-state.js'
export type { ReplicaProcess, ReplicaProcessState } from './process/replica-process.js'
export { createSpawnerHost, type SpawnerHost, type SpawnerHostInit } from './process/spawner/create-spawner-host.js'
export { serveSpawner } from './process/spawner/serve-spawner.js'
export { DEFAULT_RESTART_POLICY, type ReplicaPhase, type RestartPolicy } from './process/supervisor-machine.js'
export { type Proof, ReplicaProof } from './proof/replica-proof.js'
export type { RaftCertificates, RaftHistory } from './security/raft-authority.js'
export type { ReplicaCredential } from './security/replica-credential.js'
export { createReplicaSecurity, type ReplicaSecrets, type ReplicaSecurity } from './security/replica-security.js'
