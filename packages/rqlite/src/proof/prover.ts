import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { outcomeOf } from '../client/request-error.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import type { ExecuteOptions, RqliteResult, RqliteStatement } from '../client/types.js'
import type { RaftView } from '../internals/raft-view.js'
import { voidEntry } from './proof-table.js'
import { PROOF_LIMIT_MS, type Proved, readVerdict } from './read-verdict.js'
import { isFault, Series } from './series.js'
import type { Verdict } from './verdict.js'

/** What a prover needs of its replica. */
export interface ProverComponents extends Proved {
  /** Counts the processes of the replica. */
  launch(): number
  /** The highest term that rqlited is known to have reported. */
  term(): number
  /** Runs requests so that no handover or pause comes between them. @default they run on `client` */
  asOneRequest?<T>(work: (client: RqliteClient) => Promise<T>): Promise<T>
  /** Whether this file may count as right, although it contradicts a claim, or has a failure that no leader has seen. */
  mayAccept(verdict: Verdict): Promise<boolean>
  /** The replica leads, and its file cannot be proved. */
  onUnproved(verdict: Verdict): void
}

type Send = (series: Series, client: RqliteClient) => Promise<readonly RqliteResult[]>

/** How long the prover waits for the outcome of a write whose caller has left. Without the outcome, a failure costs a rebuild. */
const ABANDONED_LIMIT_MS = 60_000
const OWN = { timeoutMs: PROOF_LIMIT_MS } as const

/** After these errors, the replica does not lead. */
const DEPOSED: ReadonlySet<string> = new Set(['NOT_LEADER', 'NO_LEADER'])

/** The leader's part of the proof: it sends a series of entries, and judges its own file before the first one. */
export class Prover {
  readonly #components: ProverComponents
  #series: Series | undefined
  #settling: Promise<void> | undefined

  constructor(components: ProverComponents) {
    this.#components = components
  }

  /** Whether {@link settle} has nothing to do. */
  get isSettled(): boolean {
    return this.#current() !== undefined
  }

  /**
   * Resolves when the file of this leader is proved up to the end of its log.
   * @param view a status that has followed a read through Raft. @default the prover sends both, if it needs them
   * @throws DbClusterError `NOT_LEADER`; `DATABASE_UNAVAILABLE` if the file may lack a write; why rqlited did not answer
   */
  async settle(view?: RaftView): Promise<void> {
    // The work in progress may have begun in an earlier term.
    if (this.#settling !== undefined) await this.#settling
    if (this.#current(view?.term) !== undefined) return
    this.#settling ??= this.#begin(view).finally(() => {
      this.#settling = undefined
    })
    await this.#settling
  }

  /** Whether the replica leads by this status, and has seen the outcome of each entry that was sent before this call. */
  async hasSeenAll({ isLeader, term }: RaftView): Promise<boolean> {
    const series = isLeader ? this.#current(term) : undefined
    await series?.ended()
    return series?.isBroken === false
  }

  /** Sends a write with its proof. @throws DbClusterError as {@link settle} and `RqliteClient.execute` do */
  execute(statements: readonly RqliteStatement[], options: ExecuteOptions): Promise<readonly RqliteResult[]> {
    const { signal, ...rest } = options
    const sent = signal === undefined ? rest : { ...rest, timeoutMs: (rest.timeoutMs ?? 0) + ABANDONED_LIMIT_MS }
    return new Promise((resolve, reject) => {
      let outcome = 'notSent'
      const onAbort = (): void =>
        reject(new DbClusterError('CANCELLED', 'execute: cancelled', { details: { outcome } }))
      const send = (series: Series, client: RqliteClient): Promise<readonly RqliteResult[]> => {
        signal?.throwIfAborted()
        outcome = 'unknown'
        return series.send(client, statements, sent)
      }
      if (signal?.aborted === true) return onAbort()
      signal?.addEventListener('abort', onAbort)
      void this.#write(send)
        .then(resolve, reject)
        .finally(() => signal?.removeEventListener('abort', onAbort))
    })
  }

  #current(term = this.#components.term()): Series | undefined {
    const series = this.#series
    const isCurrent = series?.isBroken === false && series.term >= term && series.launch === this.#components.launch()
    return isCurrent ? series : undefined
  }

  async #write(send: Send): Promise<readonly RqliteResult[]> {
    for (;;) {
      const series = this.#current()
      const results = series && series.room === undefined ? await this.#writeIn(series, send) : undefined
      if (results !== undefined) return results
      await (this.#current()?.room ?? this.settle()).catch((cause: unknown) => Promise.reject(notSent(cause)))
    }
  }

  /** @returns undefined if the series has ended or filled up before the write could be sent */
  async #writeIn(series: Series, send: Send): Promise<readonly RqliteResult[] | undefined> {
    let isInDoubt = false
    // The write and its claim are one request, so the database neither sleeps nor changes its leader in between.
    const results = await this.#asOneRequest(async (client) => {
      if (series !== this.#current() || series.room !== undefined) return undefined
      const sent = await send(series, client)
      // A claim without a response leaves no doubt about this write.
      isInDoubt = series.isInDoubt
      if (series.owesClaim) await series.send(client, [], OWN).catch(() => undefined)
      return sent
    }).catch(async (error: unknown) => {
      const outcome = outcomeOf(error)
      if (outcome === 'notSent' || DEPOSED.has(toDbClusterError(error).code)) throw error
      const settled = this.#follows(series)
      if (outcome === 'notApplied' && !(await settled) && series.isInDoubt) throw besideFault()
      throw error
    })
    if (results === undefined || !series.isBroken) return results
    if ((await this.#follows(series)) || !isInDoubt || results.some(isFault)) return results
    throw besideFault()
  }

  #asOneRequest<T>(work: (client: RqliteClient) => Promise<T>): Promise<T> {
    return this.#components.asOneRequest?.(work) ?? work(this.#components.client)
  }

  /** Whether the next series begins where a broken one has ended, so that all its results hold. */
  async #follows({ launch, term }: Series): Promise<boolean> {
    await this.settle().catch(() => undefined)
    const next = this.#current()
    return next?.launch === launch && next.term === term
  }

  /** Judges the file, and begins a series from what it holds. */
  async #begin(given: RaftView | undefined): Promise<void> {
    const { client, origin, mayAccept, onUnproved } = this.#components
    const launch = this.#components.launch()
    const before = this.#series?.launch === launch ? this.#series : undefined
    if (before !== undefined) before.isBroken = true
    await before?.ended()
    const readThroughRaft = (): Promise<RaftView> =>
      client.readThroughRaft({ forward: false, ...OWN }).then(() => client.status(OWN))
    let view = (before === undefined ? given : undefined) ?? (await readThroughRaft())
    const { term } = view
    // Another leader may have given the same numbers to other entries.
    const own = before?.term === term ? before : undefined
    let verdict = await readVerdict(this.#components, view)
    const isUnseen = verdict.doubts.some((number) => own?.hasSeen(number) !== true)
    if ((verdict.differs || isUnseen) && !(await mayAccept(verdict))) {
      onUnproved(verdict)
      throw unproved()
    }
    const missing = own?.takeMissing(verdict) ?? []
    if (missing.length > 0) {
      await client.execute(missing.map(voidEntry), { transaction: true, ...OWN })
      view = await client.status(OWN)
      verdict = await readVerdict(this.#components, view)
    }
    if (!view.isLeader || view.term !== term) throw deposed()
    const number = Math.max(verdict.last + 1, own?.next ?? 0)
    const series = new Series({ launch, term, origin, number, open: number, sum: verdict.sum })
    const owesClaim = verdict.differs || verdict.doubts.length > 0 || verdict.found.size < number - verdict.open
    try {
      if (owesClaim) await series.send(client, [], OWN)
    } finally {
      this.#series = series
    }
    // Otherwise each caller would send claims without end.
    if (series.isBroken) throw unrecorded()
  }
}

const unproved = (): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', 'the replica on this node may lack a write, and is being rebuilt', {
    hint: 'send the request again: another replica takes over',
    details: { outcome: 'notSent' },
  })

const unrecorded = (): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', 'the leader cannot write the proof of its writes', {
    hint: 'check the disk of its node. If a foreign key refers to _dbcluster_proof, import an export of the database without it',
    details: { outcome: 'notSent' },
  })

const deposed = (): DbClusterError =>
  new DbClusterError('NOT_LEADER', 'the replica on this node has lost its role', { details: { outcome: 'notSent' } })

/** The write has not left this process, whatever became of the requests before it. */
const notSent = (cause: unknown): DbClusterError => {
  const { code, message, hint } = toDbClusterError(cause)
  const details = { outcome: 'notSent' }
  return new DbClusterError(DEPOSED.has(code) ? code : 'DATABASE_UNAVAILABLE', message, { hint, details, cause })
}

const besideFault = (): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', 'the replica that answered may have failed to apply a write before this one', {
    hint: 'read the data before you repeat the write; check the disk and memory of the node that led this database',
    details: { outcome: 'unknown' },
  })
