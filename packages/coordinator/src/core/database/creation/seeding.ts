import { refusalIfProtected, refusalIfReadOnly } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, type Decree, successorName } from '@dbcluster/protocol'
import type { CallerRequest } from '../../caller-requests.js'
import type { CoreContext } from '../../context.js'
import { isVoid } from '../../network/consensus/proposal.js'
import { nextGeneration, otherSeeder } from './generations.js'

/** Why the settings of a database forbid its replacement. */
export const refusalToReplace = (
  record: DatabaseRecord | undefined,
  { ifEmpty }: Pick<Decree, 'ifEmpty'>,
): DbClusterError | undefined => (ifEmpty ? undefined : refusalIfProtected(record)) ?? refusalIfReadOnly(record)

/** The state of one `seed` request, across all the generations that it tries to create. */
export class Seeding {
  readonly request: CallerRequest<'seed'>
  /** The clusters that this request has proposed. It completes no others. */
  readonly clusterIds = new Set<string>()
  readonly #context: CoreContext
  /** The new generation for which the caller has sealed the existing database. */
  #sealed = 0
  /** Ids of the open `sealSeed` requests. The first of them is asked to seal. */
  readonly #sealers: string[] = []
  /** The generation for which a caller was asked to seal. */
  #requested = 0
  /** The generation in which this node has asked for establishing votes for the file. */
  #voted: number | undefined

  constructor(context: CoreContext, request: CallerRequest<'seed'>) {
    this.#context = context
    this.request = request
  }

  /** Why the file may not replace the existing database. This can change, because promises and votes bring newer records. */
  get refusal(): DbClusterError | undefined {
    const { name, seed, replacesUpTo = Number.POSITIVE_INFINITY } = this.request
    const record = this.#context.table.database(name)
    if (!record?.established) return undefined
    // A late duplicate must not bring a deleted database back.
    if (record.deleted) return record.decree.seed === seed ? tooLateToSeed(name) : undefined
    return record.decree.generation > replacesUpTo ? tooLateToSeed(name) : refusalToReplace(record, this.request)
  }

  /** Whether another node runs a request with the same id. */
  get hasTwin(): boolean {
    const { name, seed } = this.request
    const isSame = nextGeneration(this.#context, name).record?.decree.seed === seed
    return isSame && otherSeeder(this.#context, name) !== undefined
  }

  /** Whether a majority may have chosen the file, or may still do so. */
  get mayBeChosen(): boolean {
    const { name, seed } = this.request
    const hasLost = (record: DatabaseRecord | undefined): boolean =>
      record !== undefined &&
      record.decree.generation === this.#voted &&
      (isVoid(record.decree) || (record.established && record.decree.seed !== seed))
    if ([name, successorName(name)].some((one) => hasLost(this.#context.table.database(one)))) this.#voted = undefined
    return this.#voted !== undefined
  }

  /** This node asks the acceptors to vote for a decree. */
  onProposed(decree: Decree, isFinal: boolean): void {
    if (decree.seed !== this.request.seed || isVoid(decree)) return
    if (isFinal) this.#voted = decree.generation
    else this.clusterIds.add(decree.clusterId)
  }

  onSealAsked(askId: string, sealed: number): void {
    this.#sealers.push(askId)
    this.#sealed = Math.max(this.#sealed, sealed)
  }

  /** Whether the new cluster still waits for the seal of the existing database. If so, this asks the caller to seal it. */
  awaitsSeal({ generation }: Decree): boolean {
    const record = this.#context.usable(this.request.name)
    if (!(this.request.ifEmpty || this.request.isFenced) || record === undefined || this.#sealed === generation)
      return false
    const askId = this.#requested < generation ? this.#sealers.shift() : undefined
    if (askId === undefined) return true
    this.#requested = generation
    this.#context.answer(askId, { ok: true, due: { record, generation } })
    return true
  }

  /** Answers the open `sealSeed` requests, because the `seed` request has ended. */
  end(): void {
    for (const askId of this.#sealers.splice(0)) this.#context.answer(askId, { ok: true, due: undefined })
  }
}

/** Another database of this name came first. */
export const tooLateToSeed = (name: string): DbClusterError =>
  new DbClusterError('CONFLICT', `${name} exists already, so it is not made from a file`, {
    hint: 'delete it first, or choose another name',
  })
