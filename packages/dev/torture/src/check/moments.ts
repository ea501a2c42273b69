import type { Gap, RunHeader } from '../history/event.js'
import type { Operation } from '../history/operations.js'
import { compareRestored } from './backups.js'
import { answered, describe } from './reads.js'
import { Findings, type Verdict } from './verdict.js'

/**
 * A restored moment is judged as a `strong` read of its whole database at that time. So it has all that was acknowledged before, and
 * nothing that began later. Only a gap that the nodes report excuses a refusal.
 */
export const checkMoments = (operations: readonly Operation[], header: RunHeader): Verdict => {
  const findings = new Findings()
  const moments = answered(operations, 'moment.note')
  const restores = answered(operations, 'moment.restore')
  const gaps = new Map(answered(operations, 'moment.gaps').map(({ invocation, output }) => [invocation.key, output]))
  let [replayed, refused] = [0, 0]
  for (const restore of restores) {
    const { invocation, output } = restore
    const { key, value: at } = invocation
    const add = (finding: string): void => findings.add(`${describe(restore)}: ${finding}`)
    const moment = moments.find((one) => one.invocation.key === key && one.output === at)
    if (moment === undefined) add('the run has not noted this moment')
    else if ('gap' in output) {
      refused += 1
      const { from, to } = output.gap
      if (!isInGap(at, output.gap)) add(`refused, but it is outside the gap from ${from} to ${to}`)
      if (!gaps.get(key)?.some((gap) => gap.from === from && gap.to === to))
        add(`refused, but no gap from ${from} to ${to} was reported`)
    } else {
      if (output.replayed) replayed += 1
      if (output.reached !== at) add(`it reached ${output.reached} instead`)
      for (const finding of compareRestored(operations, header, moment, output.content)) add(finding)
    }
  }
  if (replayed === 0) findings.add('no restore has replayed a write')
  const lost = moments.filter(({ invocation, output }) => gaps.get(invocation.key)?.some((gap) => isInGap(output, gap)))
  const note = `${replayed} replayed, ${refused} refused; ${lost.length} of ${moments.length} noted moments are in gaps`
  return findings.verdict('a moment comes back as it was', restores.length, note)
}

/** The borders of a gap can be restored, so they are outside it. */
export const isInGap = (at: string, { from, to }: Gap): boolean =>
  Date.parse(from) < Date.parse(at) && (to === null || Date.parse(at) < Date.parse(to))
