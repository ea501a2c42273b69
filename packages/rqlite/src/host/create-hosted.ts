import type { DbClusterError, StopRecord } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { timingOf } from '../arguments/timing.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { findFirstLeader } from '../elections/first-leader.js'
import { raftPortOf } from '../elections/raft-port.js'
import { QUIET_TIMEOUT_MS } from '../elections/situation.js'
import { standForElection } from '../elections/stand-for-election.js'
import type { WatchedReplica } from '../elections/watched-replica.js'
import type { RaftView } from '../internals/raft-view.js'
import { replicaFiles } from '../internals/replica-files.js'
import { createReplicaProcess } from '../process/create-replica-process.js'
import type { ProcessHost } from '../process/process-host.js'
import type { ReplicaProcess } from '../process/replica-process.js'
import { originOf } from '../proof/proof-table.js'
import type { ProverComponents } from '../proof/prover.js'
import { ReplicaProof } from '../proof/replica-proof.js'
import { DerivedStatus } from './derived-status.js'
import { type Hosted, replicaOf } from './hosted.js'
import { onProcessReplaced } from './on-process-replaced.js'
import type { Rebuilds } from './rebuilds.js'
import type { HostedReplicaListener, HostedReplicaRequest, ReplicaHostComponents } from './replica-host.js'
import { WriteWatch } from './write-watch.js'

/** What a host gives each replica that it runs. */
export interface HostedInit
  extends Pick<ReplicaHostComponents, 'logger' | 'releaseFile' | 'elections' | 'onRequest' | 'readRows'> {
  readonly binary: RqliteBinary
  readonly request: HostedReplicaRequest
  /** The stop record that it had until now. */
  readonly stopped: StopRecord | undefined
  readonly processes: ProcessHost
  readonly listener: HostedReplicaListener
  readonly ordinal: number
  readonly rebuilds: Rebuilds
}

/** Makes a replica for a host to run. Its process has not started yet. */
export const createHosted = (spec: ReplicaSpec, init: HostedInit): Hosted => {
  const { binary, logger, listener, ordinal, elections, rebuilds, onRequest, request, stopped } = init
  const onFault = (error: DbClusterError): void => rebuilds.onFault(hosted, error)
  const onSealed = (isPending: boolean): void => listener({ type: 'replicaSealed', isPending })
  const { database: name, raftId, clusterId, recovery = 0, directory, start } = spec
  const [end, condemned] = [new AbortController(), new AbortController()]
  let watched: WatchedReplica | undefined
  const writes = new WriteWatch()
  const readRows = (sql: string): readonly (readonly number[])[] => {
    // The file is released before rqlited closes or replaces it, and must stay closed then.
    if (init.readRows === undefined || end.signal.aborted || process.state.phase !== 'ready')
      throw new Error(`the file of ${name} cannot be read now`)
    return init.readRows({ path: hosted.file, run: replicaOf(hosted).incarnation }, sql)
  }
  const derived = new DerivedStatus({ directory, readRows })
  const watch = (client: RqliteClient): RqliteClient => {
    if (elections === undefined || start.kind === 'warm') return client
    const voters = 'voters' in start ? start.voters : undefined
    watched = elections.watch(
      {
        ...{ name, client, key: `${clusterId}.${recovery}`, port: raftPortOf(spec), wakes },
        startsWith: voters?.map(({ id }) => id) ?? request.decree.replicas.map((replica) => replica.raftId),
        derive: init.readRows && ((key, poll) => derived.get(key, poll)),
        state: () => process.state,
        signal: (signal) => process.signal?.(signal),
      },
      end.signal,
    )
    return watched.client
  }
  let proof!: ReplicaProof
  const wrapClient = (plain: RqliteClient): RqliteClient => {
    const components: ProverComponents = {
      ...{ client: watch(writes.wrap(plain)), directory, origin: originOf(clusterId, recovery) },
      asOneRequest: (work) => watched?.guard.run(() => work(plain), true) ?? work(plain),
      launch: () => process.state.launches,
      term: () => watched?.term ?? 0,
      mayAccept: (verdict) => rebuilds.mayAccept(hosted, verdict),
      onUnproved: (verdict) => rebuilds.onUnproved(hosted, verdict, true),
    }
    proof = new ReplicaProof(components, plain, watched && { refresh: watched.refresh.bind(watched), readRows })
    return proof.client
  }
  const wakes = stopped !== undefined && elections !== undefined && start.kind === 'restart'
  const shortcut = wakes
    ? async (signal: AbortSignal): Promise<boolean> =>
        watched !== undefined && findFirstLeader(watched, { stopped, isFirst: request.rank === 0 }, signal)
    : undefined
  const callbacks = { onFault, onSealed, onRequest, wrapClient, wake: stopped && { shortcut } }
  const settings = { spec: elections?.isQuiet ? withLongTimeouts(spec) : spec, binary, ...callbacks }
  const process: ReplicaProcess = createReplicaProcess(settings)({ logger, host: init.processes })
  process.onStateChanged(() => watched?.onProcessChanged())
  const about = { file: replicaFiles(directory).database, raftId, clusterId, spec, listener, ordinal, condemned }
  // A lease can stand for long, and may have been taken while the process was stopping.
  onProcessReplaced(process, () => void init.releaseFile(about.file).catch(() => undefined))
  onProcessReplaced(process, () => writes.reset())
  const prove = (known?: RaftView): Promise<boolean> => rebuilds.prove(hosted, known)
  const launch = (): void => {
    process.start()
    const isFirst = request.rank === 0 || start.kind === 'bootstrap'
    if (isFirst && !wakes) void standForElection(spec, process.client, end.signal)
  }
  const hosted: Hosted = {
    ...about,
    launch,
    process,
    end,
    watched,
    writeRunningMs: writes.runningMs,
    proof,
    prove,
    verifyLog: () => rebuilds.verifyLog(hosted),
  }
  return hosted
}

/** The node hands the leader's role over itself. rqlited could wait a whole election timeout for that. */
const withLongTimeouts = (spec: ReplicaSpec): ReplicaSpec => {
  const long = { heartbeatMs: QUIET_TIMEOUT_MS, electionMs: QUIET_TIMEOUT_MS, leaderLeaseMs: QUIET_TIMEOUT_MS }
  return { ...spec, timing: { ...timingOf(spec.timing), ...long }, shutdownStepdown: false }
}
