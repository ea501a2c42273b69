import { compareText, type Problem } from '@dbcluster/protocol'
import { type Static, Type } from '@sinclair/typebox'
import type { Condition } from './condition.js'
import { CONDITIONS, MAJORITY_LOST, NOT_ADMITTED } from './conditions.js'
import { type Found, toProblem } from './problems.js'
import type { Situation } from './situation.js'

/** Notices that are kept. Beyond that, the oldest one of a problem that has ended is dropped. */
export const NOTICES_MAX = 500
/** A problem must be absent for half as long as it had to last, and at most for this time, before its end is reported. */
const END_AFTER_MAX_MS = 60_000

const Text = Type.String({ maxLength: 128 })

/** The last thing that the webhook was told about one problem. */
export const NoticeSchema = Type.Object(
  {
    condition: Text,
    /** Peer id of the node that it is about; empty for the network. */
    node: Text,
    isFiring: Type.Boolean(),
    sinceMs: Type.Number(),
    /** The later of two notices has the higher version. */
    version: Type.Number(),
  },
  { additionalProperties: false },
)
export type Notice = Static<typeof NoticeSchema>

/** Problems that have begun, or problems that have ended: one call of the webhook. */
export interface Announcement {
  readonly status: 'firing' | 'resolved'
  readonly problems: readonly Problem[]
}

const keyOf = (condition: string, node = ''): string => `${condition} ${node}`

/**
 * What the webhook knows, and what it should be told. All nodes exchange their notices, so that any of them can continue the calls of
 * another one. There is no queue: what is due follows from the difference between the notices and the problems of this moment.
 */
export class Alerts {
  readonly #notices = new Map<string, Notice>()
  /** Since when a problem has differed from its notice, without interruption. */
  #differences = new Map<string, number>()

  get notices(): Notice[] {
    return [...this.#notices.values()]
  }

  /** Takes in notices of other nodes, in any order. */
  merge(notices: readonly Notice[]): void {
    for (const notice of notices) {
      const key = keyOf(notice.condition, notice.node)
      const own = this.#notices.get(key)
      if (own !== undefined && (own.version - notice.version || Number(own.isFiring) - Number(notice.isFiring)) >= 0)
        continue
      this.#notices.set(key, notice)
      this.#differences.delete(key)
    }
    if (this.#notices.size <= NOTICES_MAX) return
    const ranked = this.notices.sort((a, b) => Number(b.isFiring) - Number(a.isFiring) || b.version - a.version)
    for (const { condition, node } of ranked.slice(NOTICES_MAX)) this.#notices.delete(keyOf(condition, node))
  }

  /** Call it in every round, on every node. @returns what the webhook should be told now */
  due(situation: Situation, found: readonly Found[], nowMs: number): Announcement | undefined {
    const before = this.#differences
    this.#differences = new Map()
    const hasLasted = (key: string, waitMs: number): boolean => {
      const fromMs = before.get(key) ?? nowMs
      this.#differences.set(key, fromMs)
      return nowMs - fromMs >= waitMs
    }
    const [begun, ended]: [Problem[], Problem[]] = [[], []]
    const present = new Map(found.map((one) => [keyOf(one.condition.name, one.node), one]))
    for (const condition of conditionsToReport(situation)) {
      const waitMs = condition.webhookAfterMs ?? condition.forMs
      for (const [key, one] of present) {
        const isNew = one.condition === condition && this.#notices.get(key)?.isFiring !== true
        if (isNew && hasLasted(key, waitMs)) begun.push(toProblem(one))
      }
      for (const [key, notice] of this.#notices) {
        if (notice.condition !== condition.name || !notice.isFiring || present.has(key)) continue
        const isOver = condition.isHidden?.(situation, notice.node) !== true
        if (isOver && hasLasted(key, Math.min(waitMs / 2, END_AFTER_MAX_MS)))
          ended.push(endOf(notice, condition, situation))
      }
    }
    if (begun.length > 0) return { status: 'firing', problems: begun }
    return ended.length > 0 ? { status: 'resolved', problems: ended } : undefined
  }

  /** The webhook has accepted this. */
  delivered({ status, problems }: Announcement, nowMs: number): void {
    this.merge(
      problems.map(({ condition, node = '', since }) => ({
        condition,
        node,
        isFiring: status === 'firing',
        sinceMs: Date.parse(since),
        // The clock orders the notices of a node that restarted while it was cut off, and so knew no earlier version.
        version: Math.max(nowMs, (this.#notices.get(keyOf(condition, node))?.version ?? 0) + 1),
      })),
    )
  }
}

/** A node outside the majority reports only that. The majority, if there is one, reports the rest. */
const conditionsToReport = ({ waiting, hasMajority }: Situation): readonly Condition[] => {
  if (waiting !== undefined) return [NOT_ADMITTED]
  return hasMajority ? CONDITIONS : [MAJORITY_LOST]
}

const endOf = ({ node, sinceMs }: Notice, condition: Condition, { members, names }: Situation): Problem => {
  const isForgotten = node !== '' && !members.some(({ peerId }) => peerId === node)
  return {
    condition: condition.name,
    severity: condition.severity,
    summary: isForgotten ? `${names.label(node)} was removed from the network.` : condition.ended(names.label(node)),
    next_step: '',
    since: new Date(sinceMs).toISOString(),
    ...(node === '' ? {} : { node }),
  }
}

/** What a node reports of its part in calling the webhook. */
export interface CallerState {
  /** It has the URL, and its calls do not keep failing. */
  readonly isCandidate: boolean
  /** A call is in progress. */
  readonly isCalling: boolean
  /** Other candidates that it reaches. */
  readonly candidates: readonly string[]
}

/** Whether this node makes the next call: the candidate with the lowest peer id does, when no other call is in progress. */
export const isCaller = (self: string, reports: ReadonlyMap<string, CallerState>): boolean => {
  const candidates = [...reports].flatMap(([peerId, report]) => [
    ...(report.isCandidate ? [peerId] : []),
    // Two candidates that cannot reach each other learn of each other through a third node.
    ...report.candidates.filter((other) => !reports.has(other)),
  ])
  return candidates.sort(compareText)[0] === self && ![...reports.values()].some(({ isCalling }) => isCalling)
}
