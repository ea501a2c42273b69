import { join } from 'node:path'
import type { StopRecord } from '@dbcluster/protocol'
import { dial } from '../client/dial.js'
import { readStopFile } from '../integrity/stop-file.js'
import type { RaftView } from '../internals/raft-view.js'
import { replicaFiles } from '../internals/replica-files.js'
import { votersAtStart } from '../power/voters-at-start.js'
import { readMember } from '../process/raft-state.js'
import { stopRecorded, stopStrays } from '../process/stop-strays.js'
import { readProved, runningHere, tellFailure } from './host-errors.js'
import { type Hosted, presentViewOf, replicaOf, routineViewOf, subjectOf } from './hosted.js'
import { HostedIntegrity } from './hosted-integrity.js'
import { HostedSleepers } from './hosted-sleepers.js'
import { type ReplicaDirectory, replicaDirectories } from './inspect.js'
import { keepVoters } from './keep-voters.js'
import { takeLastSnapshot } from './last-snapshot.js'
import { HostedLogs } from './logs/hosted-logs.js'
import { createNewReplicas } from './new-replicas.js'
import { proveVoters } from './prove-voters.js'
import { Rebuilds } from './rebuilds.js'
import { lastStateOf } from './removal/last-state.js'
import { purgeReplaced, setAside } from './removal/quarantine.js'
import type {
  HostedReplica,
  HostedReplicaListener,
  HostedReplicaRequest,
  NewReplicas,
  PlannedStop,
  RemovalReason,
  ReplicaHost,
  ReplicaHostComponents,
  ReplicaHostInit,
  WhenQuiet,
} from './replica-host.js'
import { ReplicaStarter } from './replica-starter.js'
import { RoomWatch } from './room-watch.js'
import { Seeds } from './seeds/seeds.js'
import { Snapshots } from './snapshots/snapshots.js'
import { hasOpenSnapshot } from './snapshots/take-snapshot.js'
import { LaunchMarks } from './start/launch-mark.js'
import { stopGradually } from './stop-gradually.js'
import { leaveStopRecord } from './stop-record.js'
import { type Owner, takeName } from './take-name.js'
import { TaskQueues } from './task-queues.js'
import { VIEW_LIMIT_MS } from './view-of.js'

/** A host whose replicas are processes of this machine. */
export class ProcessReplicaHost implements ReplicaHost {
  readonly #init: ReplicaHostInit
  readonly #components: ReplicaHostComponents
  readonly #marks: LaunchMarks
  readonly #hosted = new Map<string, Hosted>()
  #isStopping = false
  /** Per database: one start, stop or removal after the other. */
  readonly #tasks: TaskQueues = new TaskQueues((name) => this.sleepers.leave(name))
  readonly #starter: ReplicaStarter
  readonly #room: RoomWatch
  readonly #rebuilds: Rebuilds
  readonly #snapshots: Snapshots
  readonly seeds: Seeds
  readonly logs: HostedLogs
  readonly newReplicas: NewReplicas
  readonly integrity: HostedIntegrity
  readonly sleepers: HostedSleepers
  readonly dial: ReplicaHost['dial'] = async (host, port, name) =>
    (await dial({ host, port }, name === undefined ? undefined : runningHere(this.#hosted, name).spec)) === 'up'

  constructor(init: ReplicaHostInit, components: ReplicaHostComponents) {
    this.#init = init
    this.#components = components
    this.#marks = new LaunchMarks(init.dataDir)
    const [{ capabilities }, heldAfter] = [init.binary, (name: string) => this.logs.holds.of(name)]
    const onStuck = (name: string): void => this.#rebuilds.onSnapshotStuck(name)
    this.#snapshots = new Snapshots({
      ...init,
      ...components,
      capabilities,
      policy: init.snapshots,
      heldAfter,
      onStuck,
      onStaleLog: (name) => this.#rebuilds.onStaleLog(name),
    })
    this.seeds = new Seeds({ ...init, ...components })
    const onTight = (): void => this.#snapshots.freeWaysBack(this.#hosted.values())
    const makeRoom = (): Promise<void> => purgeReplaced(init.dataDir, components.logger)
    this.#room = new RoomWatch(init, {
      ...components,
      makeRoom,
      onTight,
      onShort: (free) => this.#rebuilds.onShort(free),
    })
    const own = { hosted: this.#hosted, tasks: this.#tasks, snapshots: this.#snapshots, room: this.#room }
    const heldAsleep = (name: string): number | undefined => this.logs.holds.ofSleeper(name)
    this.sleepers = new HostedSleepers({ ...init, ...components, ...own, heldAfter: heldAsleep })
    const parts = { ...own, sleepers: this.sleepers, written: this.sleepers.files }
    this.#rebuilds = new Rebuilds({ ...init, ...components, ...parts, end: (name) => this.#end(name, true) })
    this.logs = new HostedLogs(init, { ...components, ...parts })
    this.integrity = new HostedIntegrity({ ...init, ...components, ...parts, logs: this.logs })
    const names = { stop: this.#stop.bind(this), takeName: this.#takeName.bind(this), integrity: this.integrity }
    this.newReplicas = createNewReplicas(init, { ...components, ...parts, ...names, seeds: this.seeds })
    this.#starter = new ReplicaStarter(init, components, {
      ...{ ...parts, ...names, marks: this.#marks, rebuilds: this.#rebuilds, logs: this.logs },
      isStopping: () => this.#isStopping,
      end: (name) => this.#end(name),
      stopStrays: (name) => this.#stopStrays(name),
    })
  }

  start(request: HostedReplicaRequest, listener: HostedReplicaListener): void {
    if (this.#isStopping) return
    const [{ name }, tasks] = [request, this.#tasks]
    const start = (superseded: AbortSignal): Promise<void> => this.#starter.start(request, listener, superseded)
    const released = this.#components.beforeLeavingSleep?.(name, request.start.kind === 'recover')
    const started = released === undefined ? tasks.take(name, start) : tasks.takeAfter(name, released, start)
    started.catch(tellFailure(listener))
  }

  sleep(name: string, { run, lastIndex = 0 }: PlannedStop): Promise<StopRecord | undefined> {
    return this.#tasks.take(name, async () => {
      const hosted = this.#hosted.get(name)
      if (hosted === undefined) return (await this.#stopRecord(name, true)) ?? void (await this.#stopStrays(name))
      hosted.watched?.retire()
      const { launches } = hosted.process.state
      const view = (await this.#room.look()) ? undefined : await takeLastSnapshot(hosted, this.#snapshots, lastIndex)
      await this.#end(name)
      // A process that the supervisor has restarted meanwhile has built another file than the status describes.
      if (hosted.process.state.launches > Math.max(1, launches)) return undefined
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
      const hasSoundRows = (): Promise<boolean> => this.integrity.hasSoundRows(name)
      const [directory, hosted, { files }] = [this.#directory(name), this.#hosted.get(name), this.sleepers]
      const foldRows = (): Promise<number | undefined> => files.foldRemoved(name)
      const last = await lastStateOf(directory, hosted, { ...end, hasSoundRows, foldRows })
      const member = await readMember(directory).catch(() => undefined)
      await this.#stop(name)
      const kept = await setAside(this.#init, name, replaced === true ? { replaced } : last)
      if (member !== undefined) files.forget(name, member.clusterId)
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
    const view = await (mayLag ? (known ?? routineViewOf(hosted)) : presentViewOf(hosted))
    keepVoters(hosted, view, subjectOf(hosted), this.#snapshots, this.#tasks)
    return view
  }

  async untilActive(name: string): Promise<void> {
    await this.#hosted.get(name)?.watched?.untilActive()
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
    return this.#stopRecord(name, false)
  }

  file(name: string): string {
    return replicaFiles(this.#directory(name)).database
  }

  inspect(except?: readonly string[]): Promise<readonly ReplicaDirectory[]> {
    void this.logs.replays.clearLeftovers() // Each node gets here when it starts, also one without a replica.
    return replicaDirectories(this.#init.dataDir, except)
  }

  async stopAll(whenQuiet: WhenQuiet = (_name, stop) => stop(), unadopted: readonly string[] = []): Promise<void> {
    this.#isStopping = true
    this.#tasks.supersedeAll()
    this.#room.stop()
    const stop = (name: string): Promise<void> =>
      this.#tasks.take(name, async () => {
        const hosted = this.#hosted.get(name)
        if (hosted?.watched) await this.#components.elections?.handOver(hosted.watched)
        hosted?.watched?.retire()
        if (hosted?.process.state.phase === 'ready' && !(await this.#room.look()))
          await this.#snapshots.take(subjectOf(hosted))
        await this.#end(name)
      })
    const stops = stopGradually([...this.#hosted.keys()], (name) => whenQuiet(name, () => stop(name)))
    await Promise.all([stops, this.logs.replays.stop()])
    // Removals, and starts that were called off, may still be changing directories.
    await this.#tasks.ended()
    const { processes } = this.#components
    await Promise.allSettled(unadopted.map((name) => stopRecorded(replicaFiles(this.#directory(name)), processes)))
  }

  async #stopRecord(name: string, hasTurn: boolean): Promise<StopRecord | undefined> {
    return this.sleepers.recordOf(name, await readStopFile(this.#directory(name)), hasTurn)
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
    this.logs.cuts.forget(name)
    this.#components.ports.release(name)
  }

  /** Ends what an earlier run of this node left behind. */
  #stopStrays(name: string): Promise<void> {
    const strays = { host: this.#components.processes, logger: this.#components.logger }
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
