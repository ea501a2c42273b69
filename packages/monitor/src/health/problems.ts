import type { Problem } from '@dbcluster/protocol'
import type { Condition, Finding } from './condition.js'
import { CONDITIONS, NOT_ADMITTED } from './conditions.js'
import type { Situation } from './situation.js'

/** A finding, its condition, and since when this node has seen it. */
export interface Found extends Finding {
  readonly condition: Condition
  readonly sinceMs: number
}

/** By condition, and then by node or database: when the problem began. */
type Onsets = Map<Condition, Map<string, number>>

/** Finds problems, and remembers when each began: one time for each node or database that has a problem now. */
export class ProblemFinder {
  #onsets: Onsets = new Map()

  /** The problems of a situation, the worst first. */
  find(situation: Situation, nowMs: number): readonly Found[] {
    return this.#find(situation, nowMs, this.#onsets)
  }

  /** As {@link find}, for a situation with all databases. Forgets the problems that are over. */
  findAll(situation: Situation, nowMs: number): readonly Found[] {
    const before = this.#onsets
    this.#onsets = new Map()
    return this.#find(situation, nowMs, before)
  }

  #find(situation: Situation, nowMs: number, known: Onsets): readonly Found[] {
    return (situation.waiting === undefined ? CONDITIONS : [NOT_ADMITTED]).flatMap((condition) =>
      condition.find(situation).map((finding) => {
        const [before, onsets = new Map<string, number>()] = [known.get(condition), this.#onsets.get(condition)]
        this.#onsets.set(condition, onsets)
        let sinceMs = nowMs
        // By database, so that an app does not learn when another app's problem began.
        for (const subject of finding.databases ?? [finding.node ?? '']) {
          const onsetMs = before?.get(subject) ?? nowMs
          onsets.set(subject, onsetMs)
          sinceMs = Math.min(sinceMs, onsetMs)
        }
        return { condition, sinceMs, ...finding }
      }),
    )
  }
}

/** A problem as the API and the webhook show it. */
export const toProblem = ({ condition, summary, nextStep, sinceMs, node }: Found): Problem => ({
  condition: condition.name,
  severity: condition.severity,
  summary,
  next_step: nextStep,
  since: new Date(sinceMs).toISOString(),
  ...(node === undefined ? {} : { node }),
})

/** The problems that an application may see, with the next steps that it can take. */
export const forApp = (found: readonly Found[]): readonly Found[] =>
  found.flatMap((one) => (one.condition.appStep === undefined ? [] : { ...one, nextStep: one.condition.appStep }))
