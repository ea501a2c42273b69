import type { CallerRequest, CallerResult } from '@dbcluster/coordinator'
import { type ChosenSlot, VOID_CLUSTER_ID } from './votes.js'

/** Holds the deletions and replacements of one name against the answers that callers got. Nobody may lift a guard while it watches. */
export class Guards {
  readonly #fail: (invariant: string, message: string) => never
  /** The requests that may take effect: all but those with a definite error. */
  readonly #standing = new Map<string, CallerRequest>()
  /** For each setting, the generations for which a change was confirmed. */
  readonly #confirmed = { protected: new Set<number>(), read_only: new Set<number>(), expires_at: new Set<number>() }
  readonly #sealed = new Set<number>()
  readonly #ended = new Set<number>()
  /** The file of each generation that was chosen after the first. */
  readonly #seeds = new Map<number, string>()
  readonly #first: number
  #expires = false

  /** @param first the generation that lives */
  constructor(first: number, fail: (invariant: string, message: string) => never) {
    this.#first = first
    this.#fail = fail
  }

  asked(askId: string, request: CallerRequest): void {
    this.#standing.set(askId, request)
    if (request.kind === 'sealSeed') this.#sealed.add(request.sealed)
    if (request.kind === 'changeSettings' && request.change.expires_at) this.#expires = true
  }

  answered(askId: string, result: CallerResult): void {
    const request = this.#standing.get(askId)
    if (!result.ok && result.error.code !== 'OUTCOME_UNKNOWN') this.#standing.delete(askId)
    if (result.ok && 'record' in result && request?.kind === 'changeSettings') {
      const { generation } = result.record.decree
      if (request.change.protected) this.#confirmed.protected.add(generation)
      if (request.change.read_only) this.#confirmed.read_only.add(generation)
      if (request.change.expires_at === null) this.#confirmed.expires_at.add(generation)
    }
    this.#check()
  }

  chosen({ generation, clusterId, seed }: ChosenSlot): void {
    if (clusterId === 'ended') this.#ended.add(generation)
    else if (seed !== undefined && clusterId !== VOID_CLUSTER_ID) this.#seeds.set(generation, seed)
    this.#check()
  }

  #check(): void {
    const requests = [...this.#standing.values()]
    for (const generation of this.#ended) {
      if (this.#confirmed.protected.has(generation))
        this.#fail('I15 guards', `generation ${generation} was deleted, and its protection was confirmed`)
      const mayExpire = this.#expires && !this.#confirmed.expires_at.has(generation)
      if (!mayExpire && !requests.some(({ kind }) => kind === 'delete'))
        this.#fail('I15 answers', `generation ${generation} was deleted, and every deletion has failed`)
    }
    let before = this.#first
    for (const [generation, seed] of this.#seeds) {
      const request = requests.find((one) => one.kind === 'seed' && one.seed === seed)
      if (request?.kind !== 'seed')
        this.#fail('I15 answers', `the file ${seed} was chosen, and its requests have failed`)
      else if (!this.#ended.has(before)) this.#checkReplacement(request, before, generation)
      before = generation
    }
  }

  #checkReplacement({ seed, ifEmpty, replacesUpTo }: CallerRequest<'seed'>, old: number, generation: number): void {
    const what = `the file ${seed} replaced generation ${old}`
    if (this.#confirmed.read_only.has(old) || (!ifEmpty && this.#confirmed.protected.has(old)))
      this.#fail('I15 guards', `${what}, and a guard was confirmed`)
    if (ifEmpty && !this.#sealed.has(generation)) this.#fail('I15 guards', `${what} without a seal`)
    if (old > (replacesUpTo ?? old) || this.#seeds.get(old) === seed)
      this.#fail('I15 answers', `${what}, which its caller has not seen`)
  }
}
