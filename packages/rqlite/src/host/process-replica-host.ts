import { join } from 'node:path'
import type { StopRecord } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { dial } from '../client/dial.js'
import { standIfFirst } from '../elections/stand-for-election.js'
import type { RaftView } from '../internals/raft-view.js'
import { replicaFiles } from '../internals/replica-files.js'
import { votersAtStart } from '../power/voters-at-start.js'
import { createSystemClock } from '../process/clock.js'
import type { ProcessHost } from '../process/process-host.js'
import type { ReplicaProcess } from '../process/replica-process.js'
import { stopStrays } from '../process/stop-strays.js'
import { createHosted } from './create-hosted.js'
import { readProved, runningHere, tellFailure } from './host-errors.js'
import { type Hosted, lastViewOf, replicaOf, routineViewOf, subjectOf } from './hosted.js'
import { type ReplicaDirectory, replicaDirectories } from './inspect.js'
import { keepVoters } from './keep-voters.js'
import { listenTo } from './listen-to.js'
import { HostedLogs } from './logs/hosted-logs.js'
import { createNewReplicas } from './new-replicas.js'
import { proveVoters } from './prove-voters.js'
import { Rebuilds } from './rebuilds.js'
import { lastStateOf } from './removal/last-state.js'
import { purgeReplaced, setAside } from './removal/quarantine.js'
import type {
  HostComponents,
  HostedReplica,
  HostedReplicaListener,
  HostedReplicaRequest,
  NewReplicas,
  PlannedStop,
  RemovalReason,
  ReplicaHost,
  ReplicaHostInit,
  WhenQuiet,
} from './replica-host.js'
import { noRoom, type RoomWatch, watchRoom } from './room-watch.js'
import { type SeedPreparation, Seeds } from './seeds/seeds.js'
import { Snapshots } from './snapshots/snapshots.js'
import { hasOpenSnapshot } from './snapshots/take-snapshot.js'
import { LaunchMarks } from './start/launch-mark.js'
import { prepareStart } from './start/prepare-start.js'
import { replicaSpecOf } from './start/replica-spec-of.js'
import { isOfMember } from './start/start-of.js'
import { StartQueue } from './start/start-queue.js'
import { whenUp } from './start/when-up.js'
import { stopGradually } from './stop-gradually.js'
import { leaveStopRecord, readStopRecord } from './stop-record.js'
import { makeRoom, type Owner, takeName } from './take-name.js'
import { TaskQueues } from './task-queues.js'
import { untilApplied, VIEW_LIMIT_MS, viewOf } from './view-of.js'

/** A host whose replicas are processes of this machine. */
export class ProcessReplicaHost implements ReplicaHost {
  readonly #init: ReplicaHostInit
  readonly #components: HostComponents
  readonly #marks: LaunchMarks
  readonly #processes: ProcessHost
  readonly #hosted = new Map<string, Hosted>()
  #launches = 0
  #isStopping = false
  /** Per database: one start, stop or removal after the other. */
  readonly #tasks = new TaskQueues()
  readonly #starts: StartQueue
  readonly #room: RoomWatch
  readonly #rebuilds: Rebuilds
  readonly #snapshots: Snapshots
  readonly seeds: Seeds
  readonly logs: HostedLogs
  readonly newReplicas: NewReplicas
  readonly dial: ReplicaHost['dial'] = async (host, port, name) =>
    (await dial({ host, port }, name === undefined ? undefined : runningHere(this.#hosted, name).spec)) === 'up'

  constructor(init: ReplicaHostInit, components: HostComponents) {
    this.#init = init
    this.#components = components
    this.#marks = new LaunchMarks(init.dataDir)
    this.#processes = components.processes
    const [{ capabilities }, heldAfter] = [init.binary, (name: string) => this.logs.holds.of(name)]
    const onStuck = (name: string): void => this.#rebuilds.onSnapshotStuck(name)
    this.#snapshots = new Snapshots({
      ...init,
      ...components,
      capabilities,
      policy: init.snapshots,
      heldAfter,
      onStuck,
    })
    this.seeds = new Seeds({ ...init, ...components })
    this.#starts = new StartQueue({ limit: init.startsAtOnce })
    const onTight = (): void => this.#snapshots.freeWaysBack(this.#hosted.values())
    const makeRoom = (): Promise<void> => purgeReplaced(init.dataDir, components.logger)
    this.#room = watchRoom(init, { ...components, makeRoom, onTight, onShort: (free) => this.#rebuilds.onShort(free) })
    const parts = { hosted: this.#hosted, tasks: this.#tasks, snapshots: this.#snapshots, room: this.#room }
    this.#rebuilds = new Rebuilds({ ...init, ...components, ...parts, end: (name) => this.#end(name, true) })
    this.logs = new HostedLogs(init, { ...components, ...parts })
    const names = { stop: this.#stop.bind(this), takeName: this.#takeName.bind(this) }
    this.newReplicas = createNewReplicas(init, { ...components, ...parts, ...names, seeds: this.seeds })
  }

  start(request: HostedReplicaRequest, listener: HostedReplicaListener): void {
    if (this.#isStopping) return
    this.#tasks
      .take(request.name, (superseded) => this.#start(request, listener, superseded))
      .catch(tellFailure(listener))
  }

  sleep(name: string, { run, lastIndex = 0 }: PlannedStop): Promise<StopRecord | undefined> {
    return this.#tasks.take(name, async () => {
      const hosted = this.#hosted.get(name)
      if (hosted === undefined) return this.#stopStrays(name).then(() => this.stopRecord(name))
      hosted.watched?.retire()
      await untilApplied(hosted.process.client, lastIndex)
      const view = await lastViewOf(hosted, this.#snapshots, this.#room)
      await this.#end(name)
      const record = await leaveStopRecord(this.#directory(name), { clusterId: hosted.clusterId, run }, view)
      if (record !== undefined) await this.#snapshots.freeLog(name, this.#directory(name))
      return record
    })
  }

  halt(name: string): Promise<void> {
    return this.#tasks.take(name, () => this.#end(name))
  }

  remove(name: string, { clusterId, reason, replaced, ...end }: RemovalReason): Promise<void> {
    return this.#tasks.take(name, async () => {
      if (clusterId !== undefined) await this.#takeName(name, { clusterId })
      const last = await lastStateOf(this.#directory(name), this.#hosted.get(name), end)
      await this.#stop(name)
      const kept = await setAside(this.#init.dataDir, name, replaced === true ? { replaced } : last)
      await this.#forget(name)
      // A newcomer replaces any local replica of its name. Usually there is none.
      this.#components.logger[kept ? 'info' : 'debug']('Replica removed', { database: name, reason, kept_at: kept })
    })
  }

  get(name: string): HostedReplica | undefined {
    const hosted = this.#hosted.get(name)
    return hosted && replicaOf(hosted)
  }

  readFile<T>(name: string, read: (path: string, stopping: AbortSignal) => Promise<T>): Promise<T> {
    return this.#tasks.queue(name, async (stopping) => readProved(runningHere(this.#hosted, name), stopping, read))
  }

  async view(name: string, mayLag = false): Promise<RaftView | undefined> {
    const hosted = this.#hosted.get(name)
    if (hosted === undefined) return undefined
    const known = hosted.watched?.restingView ?? hosted.watched?.knownView
    const view = await (mayLag ? (known ?? routineViewOf(hosted)) : viewOf(hosted.process.client))
    keepVoters(hosted, view, subjectOf(hosted), this.#snapshots, this.#tasks)
    return view
  }

  async proveVoters(name: string): Promise<RaftView | undefined> {
    const client = this.#hosted.get(name)?.process.client
    return client && proveVoters(client, VIEW_LIMIT_MS, (view) => this.#components.beforeVotersChange(name, view))
  }

  async removeVoter(name: string, raftId: string): Promise<void> {
    await runningHere(this.#hosted, name).process.client.remove(raftId, { forward: true })
  }

  async hasVotersInSnapshot(name: string): Promise<boolean> {
    return (await votersAtStart(this.#directory(name))) !== undefined
  }

  async shortenLog(name: string): Promise<void> {
    const hosted = this.#hosted.get(name)
    if (hosted) await this.#tasks.queue(name, () => this.#snapshots.takeForNewcomer(subjectOf(hosted)))
  }

  stopRecord(name: string): Promise<StopRecord | undefined> {
    return readStopRecord(this.#directory(name))
  }

  file(name: string): string {
    return replicaFiles(this.#directory(name)).database
  }

  inspect(except?: readonly string[]): Promise<readonly ReplicaDirectory[]> {
    void this.logs.replays.clearLeftovers() // Each node gets here when it starts, also one without a replica.
    return replicaDirectories(this.#init.dataDir, except)
  }

  async stopAll(whenQuiet: WhenQuiet = (_name, stop) => stop()): Promise<void> {
    this.#isStopping = true
    this.#tasks.supersedeAll()
    this.#room.stop()
    const stop = (name: string): Promise<void> =>
      this.#tasks.take(name, async () => {
        const hosted = this.#hosted.get(name)
        if (hosted?.watched) await this.#components.elections?.handOver(hosted.watched)
        hosted?.watched?.retire()
        if (hosted?.process.state.phase === 'ready') await lastViewOf(hosted, this.#snapshots, this.#room)
        await this.#end(name)
      })
    const stops = stopGradually([...this.#hosted.keys()], (name) => whenQuiet(name, () => stop(name)))
    await Promise.all([stops, this.logs.replays.stop()])
    // Removals, and starts that were called off, may still be changing directories.
    await this.#tasks.ended()
  }

  async #start(request: HostedReplicaRequest, listener: HostedReplicaListener, superseded: AbortSignal): Promise<void> {
    const { name, isSpare = false } = request
    await this.#end(name)
    // Nothing on disk has changed yet: what is called off while it waits was never begun.
    const leave = await this.#starts.enter({ name, isSpare }, superseded)
    if (leave === undefined) return
    let process: ReplicaProcess | undefined
    try {
      process = await this.#bring(request, listener, { signal: superseded, onWait: leave })
    } finally {
      if (process === undefined) leave()
      else void whenUp(process).then(leave)
    }
  }

  /** @returns undefined when the replica is lost, or its start was called off */
  async #bring(
    request: HostedReplicaRequest,
    listener: HostedReplicaListener,
    slot: Pick<SeedPreparation, 'signal' | 'onWait'>,
  ): Promise<ReplicaProcess | undefined> {
    const { name, decree, assignment } = request
    const [directory, stopStrays] = [this.#directory(name), (): Promise<void> => this.#stopStrays(name)]
    this.#room.start()
    if (await this.#room.look()) {
      await stopStrays()
      throw noRoom(this.#init.dataDir)
    }
    const owner = { clusterId: decree.clusterId, raftId: assignment.raftId, isNewcomer: request.start.kind === 'warm' }
    if (isOfMember(request.start)) await this.#takeName(name, owner)
    else await makeRoom(this.#init.dataDir, name, owner, () => this.#stop(name))
    const reservePorts = (): void => void this.#components.ports.reserve(name, assignment)
    const { security, logger } = this.#components
    const launch = await prepareStart(request, { directory, marks: this.#marks, logger, reservePorts, stopStrays })
    if ('lost' in launch) return void listener({ type: 'replicaLost', reason: launch.lost })
    const spec = replicaSpecOf(request, { directory, ...launch, timing: this.#init.timing, security })
    const start = await this.seeds.prepareReplica(spec, request.decree, { stopStrays, ...slot })
    // A replica that started now would outlive this node: those that run are stopped already.
    if (start === undefined || this.#isStopping) return undefined
    return this.#launch(request, { ...spec, start }, listener)
  }

  #launch(request: HostedReplicaRequest, spec: ReplicaSpec, listener: HostedReplicaListener): ReplicaProcess {
    const [{ database: name }, { logger }, { binary }, { decree }] = [spec, this.#components, this.#init, request]
    const [ordinal, processes, rebuilds] = [++this.#launches, this.#processes, this.#rebuilds]
    const hosted = createHosted(spec, { ...this.#components, binary, decree, listener, rebuilds, ordinal, processes })
    const { process, end } = hosted
    this.#hosted.set(name, hosted)
    this.logs.holds.onLaunch(name, spec.start)
    const prove = rebuilds.isSuspect(name) ? hosted.prove : undefined
    listenTo(process, request, { listener, logger, prove, signal: end.signal, recovery: spec.recovery ?? 0 })
    this.#snapshots.keep(subjectOf(hosted), end.signal, (work) => this.#tasks.queue(name, work))
    process.start()
    void standIfFirst(request, spec, { client: process.client, signal: end.signal })
    return process
  }

  async #takeName(name: string, owner: Owner): Promise<void> {
    const stop = (old: string): Promise<void> => this.#tasks.take(old, () => this.#stop(old))
    const before = await takeName(this.#init.dataDir, name, owner, stop)
    if (before !== undefined) await this.#forget(before)
  }

  /** Ends what runs under a name. What an earlier run of this node left behind would go on without its directory. */
  async #stop(name: string): Promise<void> {
    await this.#end(name)
    await this.#stopStrays(name)
  }

  /** There is no directory of this name any more. */
  async #forget(name: string): Promise<void> {
    await this.#marks.forget(name)
    this.#rebuilds.forget(name)
    this.logs.holds.forget(name)
    this.#components.ports.release(name)
  }

  /** Ends what an earlier run of this node left behind. */
  #stopStrays(name: string): Promise<void> {
    const strays = { host: this.#processes, clock: createSystemClock(), logger: this.#components.logger }
    return stopStrays(replicaFiles(this.#directory(name)), strays)
  }

  /** @param isSuspect its file may lack a write. rqlited 9.2 and newer would take a snapshot of it on SIGTERM */
  async #end(name: string, isSuspect = this.#room.short || this.#rebuilds.isSuspect(name)): Promise<void> {
    const hosted = this.#hosted.get(name)
    hosted?.end.abort()
    // Also of a replica that sleeps: its file is read, and the next start may replace it.
    await this.#components.releaseFile(this.file(name))
    if (hosted === undefined) return
    await hosted.process.stop({ kill: isSuspect || hasOpenSnapshot(this.#directory(name)) })
    await Promise.all([hosted.process.client.close(), this.#snapshots.afterStop(subjectOf(hosted))])
    if (this.#hosted.get(name) === hosted) this.#hosted.delete(name)
  }

  #directory(name: string): string {
    return join(this.#init.dataDir, name)
  }
}
