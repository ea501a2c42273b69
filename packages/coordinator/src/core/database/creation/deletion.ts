import { DbClusterError, type NodeMessageOf } from '@dbcluster/protocol'
import type { CallerResult } from '../../caller-requests.js'
import { type CoreContext, Part } from '../../context.js'
import { timeOfEnd } from './generations.js'
import type { Tombstones } from './tombstones.js'

/** The deletion of one generation of a database. */
interface Deletion {
  readonly generation: number
  readonly untilMs: number
  /** Waiting callers. There are none if this node completes the deletion of another node. */
  readonly askIds: string[]
  /** The acceptors that have stored the deletion, each with the epoch of its last confirmation. */
  readonly votes: Map<string, number>
  /** Whether a caller also erases the name. */
  erases: boolean
  againMs: number
}

/** Carries out deletions. It publishes the tombstone only after a majority of the acceptors has stored the deletion. */
export class Deletions extends Part {
  readonly #open = new Map<string, Deletion>()
  readonly #tombstones: Pick<Tombstones, 'spread'>
  #nextCheckMs = 0

  constructor(context: CoreContext, tombstones: Pick<Tombstones, 'spread'>) {
    super(context)
    this.#tombstones = tombstones
  }

  /** Ends a generation, whatever its settings are. */
  begin(
    name: string,
    generation: number,
    callers: readonly { askId: string; erases?: boolean | undefined }[] = [],
  ): void {
    const [askIds, erases] = [callers.map(({ askId }) => askId), callers.some((caller) => caller.erases)]
    const known = this.#open.get(name)
    if (known?.generation === generation) {
      known.erases ||= erases
      return void known.askIds.push(...askIds)
    }
    if (known !== undefined) this.#advance(name, known)
    const untilMs = this.context.nowMs + this.context.config.creationTimeoutMs
    this.#open.set(name, { generation, untilMs, askIds, erases, votes: new Map(), againMs: 0 })
    this.context.isDue(0)
  }

  /**
   * Deletes a generation that has the final seal, and keeps its settings for the next one. The requests include the record, so
   * the settings are kept even if another node completes the deletion.
   */
  makeWay(name: string, generation: number, askIds: readonly string[] = []): void {
    this.context.share(this.context.table.keepSettings(name))
    this.begin(
      name,
      generation,
      askIds.map((askId) => ({ askId })),
    )
  }

  /** Deletes a database that has the final seal, because it can never be written again. The node that sealed it for an import may have died. */
  onSealed(name: string, clusterId: string): void {
    const decree = this.context.usable(name)?.decree
    if (decree?.clusterId === clusterId) this.makeWay(name, decree.generation)
  }

  /** Whether this node is collecting the votes for the end of this database. */
  isOpen(name: string): boolean {
    return this.#open.has(name)
  }

  onResponse(from: string, { name, generation, epoch, done }: NodeMessageOf<'DATABASE_DELETE_RESPONSE'>): void {
    const open = this.#open.get(name)
    if (done && open?.generation === generation) open.votes.set(from, epoch)
  }

  tick(): void {
    if (this.context.isDue(this.#nextCheckMs)) this.#completeUnfinished()
    for (const [name, open] of [...this.#open]) this.#advance(name, open)
  }

  /**
   * Completes deletions that this acceptor has stored, but that have no tombstone. The node that began them has died, or has lost
   * the tombstone with its disk.
   */
  #completeUnfinished(): void {
    const { nowMs, config, stagger, acceptors, admitted, table } = this.context
    this.#nextCheckMs = nowMs + config.abandonMs * (1 + 0.6 * stagger)
    for (const name of acceptors.ended) {
      const entry = acceptors.get(name)
      // Without a record nothing is known yet: the record of a live database may still arrive.
      if (entry?.deleted && table.database(name) === undefined) continue
      if (!entry?.deleted || this.#isOver(name, entry.generation)) acceptors.ended.delete(name)
      else if (admitted) this.begin(name, entry.generation)
    }
  }

  #isOver(name: string, generation: number): boolean {
    const record = this.context.table.database(name)
    return record === undefined || record.deleted || record.decree.generation > generation
  }

  #advance(name: string, open: Deletion): void {
    const { table, roster, nowMs, config } = this.context
    const { generation } = open
    const { epoch = 0 } = roster ?? {}
    const votes = [...open.votes.values()].filter((of) => of === epoch).length
    if (this.context.isMajority(votes, epoch) && !this.#isOver(name, generation)) {
      const tombstone = table.putTombstone(name, timeOfEnd(this.context))
      const pending = this.context.members.map(({ peerId }) => peerId)
      this.context.share((open.erases ? table.putErasure(name, { generation, pending }) : undefined) ?? tombstone)
    }
    const record = table.database(name)
    if (record === undefined) return
    if (this.#isOver(name, generation)) return this.#end(name, open, { ok: true, record })
    if (this.context.isDue(open.untilMs)) {
      const error = mayBeDeleted(
        name,
        `${votes} nodes confirmed that within ${config.creationTimeoutMs} ms, which is no majority`,
      )
      return this.#end(name, open, { ok: false, error })
    }
    if (!this.context.isDue(open.againMs)) return
    open.againMs = nowMs + config.retryMs
    this.context.sendToRoster({ type: 'DATABASE_DELETE_REQUEST', name, generation, epoch, record })
  }

  #end(name: string, { askIds }: Deletion, result: CallerResult<'delete'>): void {
    this.#open.delete(name)
    if (result.ok) return this.#tombstones.spread(result.record, askIds)
    for (const askId of askIds) this.context.answer(askId, result)
  }
}

/** The error for a deletion that already has votes, so that any node may still complete it. */
export const mayBeDeleted = (name: string, why: string): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `${name} may be deleted, now or later: ${why}`, {
    hint: 'when a majority of the nodes is up, see whether the database exists, and delete it again if need be',
  })
