import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { connect, type TLSSocket } from 'node:tls'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { raftTls } from '../client/raft-tls.js'
import { createRqliteClient, type RqliteClient } from '../client/rqlite-client.js'
import { fileRefusalIn, needsWholeSnapshot } from '../internals/error-texts.js'
import { completeFirstSnapshot, FIRST_SNAPSHOT } from '../internals/first-snapshot.js'
import { hostAndPort } from '../internals/raft-peer.js'
import { appendEntries, isAppended, RAFT } from '../internals/raft-wire.js'
import { bytesOf, lastLogLines, replicaFiles } from '../internals/replica-files.js'
import { requireWholeSnapshot } from '../internals/snapshot-files.js'
import { launch } from '../process/launch.js'
import { lookAgainMs } from '../process/look-again.js'
import { loopbackPorts } from '../process/loopback-ports.js'
import type { ProcessHost, RunningProcess } from '../process/process-host.js'
import { recordMembership } from '../process/raft-state.js'
import { waitUntilUp } from '../process/readiness.js'
import { startError } from '../process/start-error.js'
import type { ReplicaSecurity } from '../security/replica-security.js'
import { checkedCommands, refuseDivergence } from './divergence.js'
import type { ReplayEntry } from './replica-logs.js'

/** Only a snapshot empties the write-ahead log. Without one, 50,000 single inserts leave 400 MB there. */
const SNAPSHOT_DUE = { entries: 5_000, commandBytes: 64 * 1024 * 1024, walBytes: 64 * 1024 * 1024 } as const

/** For a start, and for each request. A status waits for the statement that runs, and a start copies the whole database. */
const STEP_LIMIT_MS = 30 * 60_000

const POLLS = { shortestMs: 5, longestMs: 250 } as const
const LAST_LINES = 8
const LOOPBACK = '127.0.0.1'

/** What a {@link ReplayProcess} is started with. */
export interface ReplayProcessInit {
  /** Its first snapshot has the image. */
  readonly directory: string
  readonly foreignKeys: boolean
  readonly binary: RqliteBinary
  readonly security: ReplicaSecurity
  readonly processes: ProcessHost
  readonly logger: Logger
  readonly signal: AbortSignal
  /** Called before each snapshot, which frees space. @throws Error if the disk has too little */
  readonly checkDisk: () => Promise<void>
}

/**
 * An rqlited that applies the commands that it is sent. It is the only member of its cluster, and no voter. So it never stands for
 * election, and takes this class for its leader. Nothing restarts it: its first failure ends the replay.
 */
export class ReplayProcess {
  readonly #init: ReplayProcessInit
  readonly #spec: ReplicaSpec
  readonly #process: RunningProcess
  readonly #client: RqliteClient
  readonly #exit = new AbortController()
  readonly #signal: AbortSignal
  #socket: TLSSocket | undefined
  #lastIndex: number = FIRST_SNAPSHOT.index
  #sinceSnapshot = { entries: 0, commandBytes: 0 }

  private constructor(init: ReplayProcessInit, spec: ReplicaSpec, process: RunningProcess) {
    this.#init = init
    this.#spec = spec
    this.#process = process
    this.#signal = AbortSignal.any([init.signal, this.#exit.signal])
    const { httpPort, raftId, clusterId } = spec
    const [credential] = init.security.credentials(clusterId)
    const { capabilities } = init.binary
    this.#client = createRqliteClient({ httpPort, raftId, capabilities, credential, timeoutMs: STEP_LIMIT_MS })
    void process.exited.then(() => this.#exit.abort())
  }

  /**
   * Runs one on free ports of loopback for a piece of work, and kills it afterwards.
   * @throws DbClusterError `RQLITED_START_FAILED` when it ends by itself; `RQLITED_REFUSED` when it cannot open the image
   */
  static async run(init: ReplayProcessInit, work: (process: ReplayProcess) => Promise<void>): Promise<void> {
    const { directory, foreignKeys, binary, security, logger } = init
    const { httpPort, raftPort } = await loopbackPorts()
    const [raftId, clusterId] = ['replay', randomBytes(16).toString('hex')]
    const spec: ReplicaSpec = {
      ...{ database: 'a replay', directory, clusterId, raftId, httpPort, raftPort, raftHost: LOOPBACK },
      ...{ start: { kind: 'restart' }, timing: 'wan', foreignKeys, security },
    }
    await completeFirstSnapshot(directory, [{ id: raftId, address: `${LOOPBACK}:${raftPort}` }], 'nonvoter')
    await recordMembership(spec)
    const context = { spec, binary, files: replicaFiles(directory), host: init.processes, logger }
    const replay = new ReplayProcess(init, spec, (await launch(context)).process)
    try {
      await replay.#connect()
      await work(replay)
    } catch (error) {
      init.signal.throwIfAborted()
      throw (await replay.#exitError()) ?? error
    } finally {
      await replay.#kill()
    }
  }

  /** Sends entries as committed, and waits until they are applied. @throws DbClusterError `BACKUP_DAMAGED` for a wrong data version */
  async apply(entries: readonly ReplayEntry[]): Promise<void> {
    const commands = entries.flatMap(checkedCommands)
    const leader = hostAndPort(LOOPBACK, this.#spec.raftPort)
    await this.#send(appendEntries({ leader, term: FIRST_SNAPSHOT.term, afterIndex: this.#lastIndex, commands }))
    this.#lastIndex += commands.length
    this.#sinceSnapshot.entries += entries.length
    for (const { length } of commands) this.#sinceSnapshot.commandBytes += length
    for (const beganMs = performance.now(); ; ) {
      await pause(lookAgainMs(performance.now() - beganMs, POLLS), undefined, { signal: this.#signal })
      const { fsmIndex } = await this.#client.status({ signal: this.#signal })
      if (this.#isSnapshotDue()) await this.#snapshot()
      if (fsmIndex >= this.#lastIndex) break
    }
    if (commands.length > entries.length) await refuseDivergence(this.#client, this.#signal)
  }

  /** Moves all changes into the SQLite file. @throws DbClusterError `RQLITED_REFUSED` if some stay in the write-ahead log */
  async finish(): Promise<void> {
    await this.#snapshot()
    const bytes = this.#walBytes()
    if (bytes > 0) throw refused(`its last snapshot left ${bytes} bytes in the write-ahead log`)
  }

  async #connect(): Promise<void> {
    const signal = AbortSignal.any([this.#signal, AbortSignal.timeout(STEP_LIMIT_MS)])
    // The status proves that this process has got both ports.
    await waitUntilUp(this.#client, signal)
    signal.throwIfAborted()
    this.#socket = connect({ host: LOOPBACK, port: this.#spec.raftPort, ...raftTls(this.#spec) })
    this.#socket.on('error', () => undefined).setNoDelay(true)
    await once(this.#socket, 'secureConnect', { signal })
    this.#socket.write(RAFT)
  }

  async #send(request: Buffer): Promise<void> {
    const socket = this.#socket as TLSSocket
    const stop = (): void => void socket.destroy()
    const timer = setTimeout(stop, STEP_LIMIT_MS)
    this.#signal.addEventListener('abort', stop)
    try {
      this.#signal.throwIfAborted()
      socket.write(request)
      let response = Buffer.alloc(0)
      for await (const bytes of socket.iterator({ destroyOnReturn: false })) {
        response = Buffer.concat([response, bytes as Buffer])
        const outcome = isAppended(response)
        if (outcome === true) return
        if (outcome === false) break
      }
      throw refused(`it did not accept the entries after ${this.#lastIndex}`)
    } finally {
      clearTimeout(timer)
      this.#signal.removeEventListener('abort', stop)
    }
  }

  #isSnapshotDue(): boolean {
    const { entries, commandBytes } = this.#sinceSnapshot
    if (entries >= SNAPSHOT_DUE.entries || commandBytes >= SNAPSHOT_DUE.commandBytes) return true
    return this.#walBytes() >= SNAPSHOT_DUE.walBytes
  }

  async #snapshot(): Promise<void> {
    await this.#init.checkDisk()
    const take = (): Promise<void> => this.#client.snapshot({ trailingEntries: 1, signal: this.#signal })
    await take().catch(async (error: unknown) => {
      if (!needsWholeSnapshot(error)) throw error
      await requireWholeSnapshot(this.#spec.directory)
      await take()
    })
    this.#sinceSnapshot = { entries: 0, commandBytes: 0 }
  }

  #walBytes(): number {
    return bytesOf(replicaFiles(this.#spec.directory).wal)
  }

  /** Why the process has ended by itself, if it has. Its connections break a moment before its exit is reported. */
  async #exitError(): Promise<DbClusterError | undefined> {
    await pause(POLLS.longestMs, undefined, { signal: this.#exit.signal }).catch(() => undefined)
    if (!this.#exit.signal.aborted) return undefined
    const output = await lastLogLines(replicaFiles(this.#spec.directory), LAST_LINES)
    const refusal = fileRefusalIn(output)
    if (refusal !== undefined) return refused(`it cannot open the image: ${refusal}`)
    const { message, details } = startError(this.#spec, { why: 'it ended by itself', output })
    const hint = 'try again; if it fails again, run `dbcluster doctor` and `dbcluster backup check`'
    return new DbClusterError('RQLITED_START_FAILED', message, { hint, details: { portsTaken: details?.portsTaken } })
  }

  async #kill(): Promise<void> {
    this.#socket?.destroy()
    this.#process.signal('SIGKILL')
    await Promise.all([this.#process.exited, this.#client.close()])
  }
}

const refused = (why: string): DbClusterError =>
  new DbClusterError('RQLITED_REFUSED', `rqlited cannot replay the history: ${why}`, {
    hint: 'run `dbcluster doctor`, and use the version of rqlite that wrote the history, or a newer one',
  })
