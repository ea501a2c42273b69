import type { Operation } from '../history/operations.js'
import { answered, byKey, describe, writtenValue } from './reads.js'
import { Findings, type Verdict } from './verdict.js'

/**
 * A `weak` read has all that was acknowledged before it was called. `none` may lack anything, so it is only measured. Another check
 * shows that both have nothing that nobody wrote.
 */
export const checkStaleness = (operations: readonly Operation[]): Verdict => {
  const findings = new Findings()
  const none = { count: 0, maxMs: 0 }
  let judged = 0
  for (const [key, own] of byKey(operations)) {
    for (const { read, level, missedAt } of reads(own)) {
      judged += level === 'weak' ? 1 : 0
      if (missedAt === undefined) continue
      const ageMs = Math.round((read.calledAt - missedAt) / 1_000)
      if (level === 'none') Object.assign(none, { count: none.count + 1, maxMs: Math.max(none.maxMs, ageMs) })
      else
        findings.add(
          `${key}: what was acknowledged ${ageMs} ms before is missing in ${describe(read)}, served by ${read.servedBy}`,
        )
    }
  }
  if (judged === 0) findings.add('there was no weak read to judge')
  return findings.verdict(
    'weak reads are never stale',
    judged,
    `none: ${none.count} stale, by ${none.maxMs} ms at most`,
  )
}

interface LooseRead {
  readonly read: Operation
  readonly level: 'weak' | 'none'
  /** When the first thing that it lacks was acknowledged. */
  readonly missedAt: number | undefined
}

const reads = (own: readonly Operation[]): readonly LooseRead[] => {
  const acknowledged = own.filter(({ outcome }) => outcome === 'ok')
  const first = (missed: readonly Operation[]): number | undefined =>
    missed.length === 0 ? undefined : Math.min(...missed.map(({ endedAt }) => endedAt))
  const lists = answered(own, 'list.read').flatMap(({ output, ...read }): readonly LooseRead[] => {
    const { level } = read.invocation
    if (level !== 'weak' && level !== 'none') return []
    const has = new Set(output)
    const missed = acknowledged.filter(
      ({ invocation: other, end }) => other.f === 'list.append' && end < read.id && !has.has(other.value),
    )
    return [{ read: { ...read, output }, level, missedAt: first(missed) }]
  })
  const writes = acknowledged.filter(({ invocation: { f } }) => f === 'register.write' || f === 'register.cas')
  const registers = answered(own, 'register.read').flatMap((read): readonly LooseRead[] => {
    const { level } = read.invocation
    if (level !== 'weak' && level !== 'none') return []
    const writer = own.find(({ invocation }) => writtenValue(invocation) === read.output)
    // After an open write anything may come; before the first write nothing stands.
    const after = read.output === null ? -1 : (writer?.end ?? Number.POSITIVE_INFINITY)
    const missed = writes.filter(({ id, end }) => id > after && end < read.id)
    return [{ read, level, missedAt: first(missed) }]
  })
  return [...lists, ...registers]
}
