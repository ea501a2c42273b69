import { join } from 'node:path'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import type { WrittenFiles } from '../sleeper/written-files.js'
import { createHosted, type HostedInit } from './create-hosted.js'
import { type Hosted, subjectOf } from './hosted.js'
import type { HostedIntegrity } from './hosted-integrity.js'
import { listenTo } from './listen-to.js'
import type { HostedLogs } from './logs/hosted-logs.js'
import type { Rebuilds } from './rebuilds.js'
import type {
  HostedReplicaListener,
  HostedReplicaRequest,
  ReplicaHostComponents,
  ReplicaHostInit,
} from './replica-host.js'
import { noRoom, type RoomWatch } from './room-watch.js'
import type { Snapshots } from './snapshots/snapshots.js'
import type { LaunchMarks } from './start/launch-mark.js'
import { type Preparation, prepareStart } from './start/prepare-start.js'
import { replicaSpecOf } from './start/replica-spec-of.js'
import { isOfMember } from './start/start-of.js'
import { makeRoom, type Owner } from './take-name.js'
import type { TaskQueues } from './task-queues.js'

/** The parts of a host that a start uses. */
interface HostParts {
  readonly hosted: Map<string, Hosted>
  readonly tasks: TaskQueues
  readonly marks: LaunchMarks
  readonly room: RoomWatch
  readonly rebuilds: Rebuilds
  readonly snapshots: Snapshots
  readonly logs: HostedLogs
  readonly integrity: HostedIntegrity
  readonly written: WrittenFiles
  isStopping(): boolean
  /** Ends the process that this host runs under a name. */
  end(name: string): Promise<void>
  /** Ends what an earlier run of this node has left behind. */
  stopStrays(name: string): Promise<void>
  /** Ends both. */
  stop(name: string): Promise<void>
  takeName(name: string, owner: Owner): Promise<void>
}

/** Starts the replicas of a host: each gets its directory prepared and is launched. */
export class ReplicaStarter {
  readonly #init: ReplicaHostInit
  readonly #components: ReplicaHostComponents
  readonly #host: HostParts
  #launches = 0

  constructor(init: ReplicaHostInit, components: ReplicaHostComponents, host: HostParts) {
    this.#init = init
    this.#components = components
    this.#host = host
  }

  /** Ends what runs under the name, and starts the replica, unless it is lost or damaged, or its start is called off. */
  async start(request: HostedReplicaRequest, listener: HostedReplicaListener, signal: AbortSignal): Promise<void> {
    const { name, decree, assignment } = request
    await this.#host.end(name)
    if (signal.aborted) return
    const [directory, stopStrays] = [join(this.#init.dataDir, name), (): Promise<void> => this.#host.stopStrays(name)]
    this.#host.room.start()
    if (await this.#host.room.look()) {
      await stopStrays()
      throw noRoom(this.#init.dataDir)
    }
    const owner = { clusterId: decree.clusterId, raftId: assignment.raftId, isNewcomer: request.start.kind === 'warm' }
    if (isOfMember(request.start)) await this.#host.takeName(name, owner)
    else await makeRoom(this.#init, name, owner, () => this.#host.stop(name))
    const reservePorts = (): void => void this.#components.ports.reserve(name, assignment)
    const { security, logger } = this.#components
    const { marks, integrity, written } = this.#host
    const verify: Preparation['verify'] = (stopped) => integrity.verifyInTurn({ name, stopped })
    const launch = await prepareStart(request, { directory, marks, logger, reservePorts, verify, written, stopStrays })
    if ('type' in launch) return listener(launch)
    const { stopped, ...how } = launch
    const { timing, raftListenHost } = this.#init
    const spec = replicaSpecOf(request, { directory, ...how, timing, security, raftListenHost })
    // A replica that started now would outlive this node: those that run are stopped already.
    if (this.#host.isStopping()) return
    this.#launch(spec, { request, listener, stopped })
  }

  #launch(spec: ReplicaSpec, start: Pick<HostedInit, 'request' | 'listener' | 'stopped'>): void {
    const { request, listener } = start
    const [{ name }, { logger }, { rebuilds }] = [request, this.#components, this.#host]
    const own = { binary: this.#init.binary, rebuilds, ordinal: ++this.#launches }
    const hosted = createHosted(spec, { ...this.#components, ...start, ...own })
    const { process, end } = hosted
    this.#host.hosted.set(name, hosted)
    this.#host.logs.holds.onLaunch(name, spec.start)
    this.#host.logs.cuts.onLaunch(name, spec.start)
    rebuilds.onStart(name, request.overrules === true)
    const prove = rebuilds.isSuspect(name) ? hosted.prove : undefined
    listenTo(process, request, { listener, logger, prove, signal: end.signal, recovery: spec.recovery ?? 0 })
    this.#host.snapshots.keep(subjectOf(hosted), end.signal, (work) => this.#host.tasks.queue(name, work))
    hosted.launch()
  }
}
