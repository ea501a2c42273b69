import { setTimeout as pause } from 'node:timers/promises'
import type { SqlValue } from '@dbcluster/protocol'
import type { RqliteClient } from '../client/rqlite-client.js'
import { LiveRaftLog } from '../internals/live-raft-log.js'
import type { RaftView } from '../internals/raft-view.js'
import { PROOF_QUERY, rowsOf, SUM_QUERY, sumOf } from './proof-table.js'
import { Prover, type ProverComponents } from './prover.js'
import { PROOF_LIMIT_MS, type Proved, readVerdict } from './read-verdict.js'
import { isPastState, type Verdict } from './verdict.js'

/** How long a follower waits for the claim that covers a failed write. A leader sends it before it responds to that write. */
const CLAIM_LIMIT_MS = 3_000
const POLL_MS = 50

/** What the query path uses of a replica's proof. */
export interface Proof {
  /** Whether the replica leads, and has seen the outcome of each entry since its file was proved. */
  readonly isSettled: boolean
  /**
   * Resolves when the file of this leader is proved up to the end of its log.
   * @param view a status that has followed a read through Raft. @default both are sent, if they are needed
   * @throws DbClusterError `NOT_LEADER`; `DATABASE_UNAVAILABLE` if the file may lack a write; why rqlited did not answer
   */
  settle(view?: RaftView): Promise<void>
  /**
   * Judges the file without its log. Each property of the result reads the file.
   * @param read gives the rows of a query, and none if its table is missing
   * @returns `sum` is equal on two replicas only if each write did the same on both
   */
  ofFile(read: (sql: string) => readonly (readonly SqlValue[])[]): {
    readonly sum: number
    readonly isPastState: boolean
  }
}

/** Lets a proof succeed without a request to rqlited. */
interface Files extends Pick<Proved, 'readRows'> {
  readonly refresh: RqliteClient['status']
}

/** Shows that the file of a running replica has all that it has applied, as the leader applied it. */
export class ReplicaProof implements Proof {
  /** The replica's client. It adds the proof to each write that asks for one. */
  readonly client: RqliteClient
  readonly #components: ProverComponents
  readonly #prover: Prover
  readonly #plain: RqliteClient
  readonly #files: Files | undefined
  /** Up to which index of the log the file of a process is proved. */
  #proved = { launch: -1, index: 0 }

  /** @param plain a client whose requests do not count as use. That of a follower would resume its paused leader */
  constructor(components: ProverComponents, plain: RqliteClient = components.client, files?: Files) {
    const { client } = components
    const prover = new Prover(components)
    this.#components = components
    this.#prover = prover
    this.#plain = plain
    this.#files = files
    this.client = {
      ...client,
      execute: (statements, options) =>
        options?.proof === undefined ? client.execute(statements, options) : prover.execute(statements, options),
    }
  }

  get isSettled(): boolean {
    return this.#prover.isSettled
  }

  settle(view?: RaftView): Promise<void> {
    return this.#prover.settle(view)
  }

  readonly ofFile: Proof['ofFile'] = (read) => {
    const { origin } = this.#components
    // The lease after each write needs only the sum, which costs far less than all rows.
    return {
      get sum() {
        return sumOf(read(SUM_QUERY).map(([sum]) => Number(sum)))
      },
      get isPastState() {
        return isPastState(origin, rowsOf(read(PROOF_QUERY)))
      },
    }
  }

  /**
   * Proves all entries that are applied now. It waits a moment for the leader's claim on those that have failed.
   * @param known a status in which the whole log was applied. It saves a poll unless the log has grown
   * @returns the verdict against the replica; undefined if it is proved
   * @throws DbClusterError why rqlited did not answer. Error when the log cannot be read
   */
  async findMiss(known?: RaftView): Promise<Verdict | undefined> {
    const { client, directory, launch } = this.#components
    const launched = launch()
    const end = await LiveRaftLog.read(directory, (log) => log.indexAt(-1))
    const provedIndex = this.#proved.launch === launched ? this.#proved.index : 0
    if (provedIndex >= end) return undefined
    let first: { readonly index: number; readonly untilMs: number; last?: number } | undefined
    for (let isLate = false; ; await pause(POLL_MS)) {
      const status = (first === undefined && this.#files?.refresh) || client.status
      const view =
        first === undefined && known?.lastLogIndex === end ? known : await status({ timeoutMs: PROOF_LIMIT_MS })
      // The status has waited for a write that was running.
      first ??= { index: view.fsmIndex, untilMs: performance.now() + CLAIM_LIMIT_MS }
      if (await this.#prover.hasSeenAll(view)) break
      if (await this.#isProvedByFiles(view, provedIndex)) break
      const replica = { ...this.#components, client: view.isLeader ? client : this.#plain }
      const verdict = await readVerdict(replica, view, provedIndex)
      first.last ??= verdict.last
      if (!verdict.differs && (verdict.doubts[0] ?? Number.POSITIVE_INFINITY) > first.last) break
      if (verdict.differs || isLate) return verdict
      if (view.isLeader) await this.settle().catch(() => undefined)
      isLate = performance.now() >= first.untilMs
    }
    this.#proved = { launch: launched, index: first.index }
    return undefined
  }

  /** A verdict against the replica is left to rqlited's own read, which also reports a damaged file. */
  async #isProvedByFiles(view: RaftView, provedIndex: number): Promise<boolean> {
    if (view.sameVotersSince === undefined) return false
    const replica = { ...this.#components, readRows: this.#files?.readRows }
    const verdict = await readVerdict(replica, view, provedIndex).catch(() => undefined)
    return verdict?.differs === false && verdict.doubts.length === 0
  }
}
