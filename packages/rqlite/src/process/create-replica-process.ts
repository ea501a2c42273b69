import { DbClusterError, isDbClusterError, type Logger } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { timingOf } from '../arguments/timing.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { createRqliteClient, type RqliteClient, type RqliteClientInit } from '../client/rqlite-client.js'
import { boundLog, lastLogLines, type ReplicaFiles, replicaFiles } from '../internals/replica-files.js'
import { launch } from './launch.js'
import { createNodeProcessHost } from './node-process-host.js'
import type { ProcessExit, ProcessHost, RunningProcess } from './process-host.js'
import { recordMembership } from './raft-state.js'
import { type ReadyInit, waitUntilReady, waitUntilUp } from './readiness.js'
import { type ReplicaProcess, type ReplicaProcessState, type StopOptions, untilPhase } from './replica-process.js'
import { startError } from './start-error.js'
import {
  DEFAULT_RESTART_POLICY,
  INITIAL_SUPERVISOR_STATE,
  type RestartPolicy,
  type SupervisorEffect,
  type SupervisorEvent,
  stepSupervisor,
} from './supervisor-machine.js'
import { watchRenewal } from './watch-renewal.js'

export interface ReplicaProcessInit extends Pick<RqliteClientInit, 'onFault' | 'onSealed' | 'onRequest'> {
  readonly spec: ReplicaSpec
  readonly binary: RqliteBinary
  /** @default DEFAULT_RESTART_POLICY */
  readonly restart?: Partial<RestartPolicy>
  /** Bound of rqlited's log; an outgrown one is emptied. The log of the run before is kept too. @default 4 MiB */
  readonly logMaxBytes?: number
  /** Gives the client that everybody uses, also the check of readiness. @default the plain one */
  readonly wrapClient?: (client: RqliteClient) => RqliteClient
  /** Set if the replica had its stop record until now. It holds for the first process only. */
  readonly wake?: Pick<ReadyInit, 'shortcut'> | undefined
}

export interface ReplicaProcessComponents {
  readonly logger: Logger
  /** @default the processes of this machine */
  readonly host?: ProcessHost
}

/** A stop takes 15 ms. Two members that stop at the same moment may wait for each other, up to 10 s; killed, they lose nothing. */
const DEFAULT_GRACE_MS = 3_000
const LOG_CHECK_MS = 30_000
const LAST_LINES = 8

/** Makes the keeper of one replica's rqlited; nothing happens before `start`. */
export const createReplicaProcess =
  (init: ReplicaProcessInit) =>
  (components: ReplicaProcessComponents): ReplicaProcess =>
    new SupervisedReplica(init, components)

/** The machine decides; this class carries its decisions out. */
class SupervisedReplica implements ReplicaProcess {
  readonly client: RqliteClient
  readonly #binary: RqliteBinary
  readonly #policy: RestartPolicy
  readonly #logMaxBytes: number
  readonly #files: ReplicaFiles
  readonly #logger: Logger
  readonly #host: ProcessHost
  readonly #listeners = new Set<(state: ReplicaProcessState) => void>()
  #spec: ReplicaSpec
  #wake: ReplicaProcessInit['wake']
  #machine = INITIAL_SUPERVISOR_STATE
  #process: RunningProcess | undefined
  #adopted = false
  #answered = false
  #error: DbClusterError | undefined
  #stopping: StopOptions = {}
  #probe: AbortController | undefined
  /** Keeps Node.js alive, or a stop could end before its SIGKILL. */
  #timer: NodeJS.Timeout | undefined
  #logCheck: NodeJS.Timeout | undefined
  #cancelRenewal: () => void = () => undefined

  constructor(init: ReplicaProcessInit, components: ReplicaProcessComponents) {
    this.#spec = init.spec
    this.#wake = init.wake
    this.#binary = init.binary
    this.#policy = { ...DEFAULT_RESTART_POLICY, ...init.restart }
    this.#logMaxBytes = init.logMaxBytes ?? 4 * 1024 * 1024
    this.#files = replicaFiles(init.spec.directory)
    this.#logger = components.logger.child({ database: init.spec.database })
    this.#host = components.host ?? createNodeProcessHost()
    const { httpPort, raftId, security, clusterId } = init.spec
    const client = createRqliteClient({
      httpPort,
      raftId,
      capabilities: init.binary.capabilities,
      directory: init.spec.directory,
      onRequest: init.onRequest,
      ...(init.onFault === undefined ? {} : { onFault: init.onFault }),
      ...(init.onSealed === undefined ? {} : { onSealed: init.onSealed }),
      ...(security === undefined ? {} : { credential: security.credentials(clusterId)[0] }),
    })
    this.client = init.wrapClient?.(client) ?? client
  }

  get state(): ReplicaProcessState {
    return {
      phase: this.#machine.phase,
      pid: this.#process?.pid,
      adopted: this.#adopted,
      launches: this.#machine.incarnation,
      answered: this.#answered,
      error: this.#error,
    }
  }

  start(): void {
    this.#stopping = {}
    this.#dispatch({ type: 'startRequested' })
  }

  async stop(options: StopOptions = {}): Promise<void> {
    this.#stopping = options
    this.#dispatch({ type: 'stopRequested' })
    await untilPhase(this, (phase) => phase === 'stopped')
  }

  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process?.signal(name)
  }

  async ready(signal?: AbortSignal): Promise<void> {
    await untilPhase(this, (phase) => ['ready', 'failed', 'stopped'].includes(phase), signal)
    const { phase } = this.#machine
    if (phase === 'ready') return
    if (phase === 'failed' && this.#error !== undefined) throw this.#error
    throw new DbClusterError(
      phase === 'stopped' ? 'SHUTTING_DOWN' : 'CANCELLED',
      `${this.#spec.database}: replica is ${phase}, not ready`,
      { hint: this.#error?.message, details: { phase }, cause: this.#error },
    )
  }

  onStateChanged(listener: (state: ReplicaProcessState) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  lastOutput(): Promise<string> {
    return lastLogLines(this.#files, LAST_LINES)
  }

  #dispatch(event: SupervisorEvent): void {
    const before = this.#machine
    const { state, effects } = stepSupervisor(before, event, this.#policy, performance.now())
    this.#machine = state
    if (state.phase === 'ready') this.#error = undefined
    if (state.phase !== 'starting') this.#probe?.abort()
    for (const effect of effects) this.#perform(effect)
    if (state !== before) this.#tell()
  }

  #tell(): void {
    const now = this.state
    for (const listener of [...this.#listeners]) listener(now)
  }

  #onAnswer(): void {
    if (this.#answered || this.#machine.phase !== 'starting') return
    this.#answered = true
    this.#tell()
  }

  #perform(effect: SupervisorEffect): void {
    switch (effect.type) {
      case 'launch':
        return void this.#launch(effect.incarnation)
      case 'probe':
        return void this.#waitUntilReady(this.#machine.incarnation)
      case 'terminate':
        return void this.#process?.signal(this.#stopping.kill === true ? 'SIGKILL' : 'SIGTERM')
      case 'kill':
        this.#logger.warn('rqlited did not stop in time, killing it', { pid: this.#process?.pid })
        return void this.#process?.signal('SIGKILL')
      case 'armGrace':
        return this.#arm(this.#stopping.graceMs ?? DEFAULT_GRACE_MS)
      case 'armBackoff':
        return this.#arm(effect.delayMs)
      case 'cancelTimer':
        return clearTimeout(this.#timer)
    }
  }

  #arm(delayMs: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#dispatch({ type: 'timerElapsed' }), delayMs)
  }

  async #launch(incarnation: number): Promise<void> {
    this.#answered = false
    if (incarnation > 1) this.#wake = undefined
    try {
      const context = {
        spec: this.#spec,
        binary: this.#binary,
        files: this.#files,
        host: this.#host,
        logger: this.#logger,
        hasSlept: this.#wake !== undefined,
      }
      const { process, adopted } = await launch(context)
      this.#process = process
      this.#adopted = adopted
      clearInterval(this.#logCheck)
      this.#logCheck = setInterval(() => void boundLog(this.#files, this.#logMaxBytes), LOG_CHECK_MS).unref()
      this.#cancelRenewal()
      this.#cancelRenewal = watchRenewal(this.#spec, adopted, () => this.#renew())
      void process.exited.then((exit) => this.#onExited(incarnation, exit))
      this.#dispatch({ type: 'launched', incarnation })
    } catch (error) {
      const refused = isDbClusterError(error) && (error.code === 'RQLITED_REFUSED' || error.code === 'INVALID_REQUEST')
      this.#error = refused ? error : startError(this.#spec, { why: String(error), cause: error })
      this.#dispatch({ type: refused ? 'launchRefused' : 'launchFailed', incarnation })
    }
  }

  async #waitUntilReady(incarnation: number): Promise<void> {
    const probe = new AbortController()
    this.#probe = probe
    const { start, timing } = this.#spec
    const isWarm = start.kind === 'warm'
    const joins = start.kind === 'join' || start.kind === 'rejoin' ? timingOf(timing) : {}
    const ready = isWarm
      ? waitUntilUp(this.client, probe.signal)
      : waitUntilReady(this.client, probe.signal, { onAnswer: () => this.#onAnswer(), ...joins, ...this.#wake })
    if (!(await ready) || probe.signal.aborted) return
    if (isWarm) return this.#dispatch({ type: 'becameReady', incarnation })
    try {
      await recordMembership(this.#spec)
    } catch (error) {
      this.#logger.error('Cannot record the membership of a replica', { error })
      this.#process?.signal('SIGTERM')
      return
    }
    this.#spec = { ...this.#spec, start: { kind: 'restart' } }
    this.#dispatch({ type: 'becameReady', incarnation })
  }

  async #onExited(incarnation: number, exit: ProcessExit): Promise<void> {
    clearInterval(this.#logCheck)
    this.#cancelRenewal()
    if (this.#machine.phase !== 'stopping' && this.#machine.phase !== 'killing') {
      const how = exit.signal ?? (exit.code === undefined ? 'unknown status' : `status ${exit.code}`)
      const output = await this.lastOutput()
      this.#error = startError(this.#spec, { why: `it ended with ${how}`, output })
      this.#logger.warn('rqlited ended by itself', { pid: this.#process?.pid, how, output })
    }
    this.#process = undefined
    // Trying again at once would find the same.
    const isRefused = this.#machine.phase === 'starting' && this.#error?.details?.portsTaken === true
    this.#dispatch({ type: isRefused ? 'launchRefused' : 'exited', incarnation })
  }

  /** Not every rqlited reads a new certificate while it runs, so a new process does. */
  #renew(): void {
    if (this.#machine.phase !== 'ready') return
    this.#logger.info('Restarting rqlited with a new certificate', { pid: this.#process?.pid })
    this.#dispatch({ type: 'stopRequested' })
    this.#dispatch({ type: 'startRequested' })
  }
}
