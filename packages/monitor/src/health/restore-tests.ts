import type { OverviewResult } from '@dbcluster/protocol'
import { counted } from '../words.js'
import { type Condition, measured, ofEachNode } from './condition.js'
import type { Situation } from './situation.js'

const MINUTE_MS = 60_000
const LATE_MAX_SECONDS = 86_400

/** A scheduled test has found that a database cannot be restored as promised. */
export const RESTORE_TEST_FAILED: Condition = {
  name: 'DbclusterRestoreTestFailed',
  severity: 'warning',
  threshold: 0,
  forMs: MINUTE_MS,
  ...ofEachNode(({ restoreTests }, { label }) => {
    const [last, ...others] = restoreTests?.failed.toReversed() ?? []
    if (last === undefined) return undefined
    const more = others.length === 0 ? '' : ` So did the tests of ${counted(others.length, 'other database')}.`
    return {
      headline: `a test of a restore has failed on ${label}`,
      summary: `The test of a restore of ${last.name} failed on ${label}: ${last.fault}.${more}`,
      nextStep: `Run \`dbcluster backup now ${last.name}\`. Then \`dbcluster backup check ${last.name}\` lists what is still damaged.`,
    }
  }),
  ended: (node) => `The tests of restores pass again on ${node}.`,
}

/** A node has been unable to finish a test for a day. */
export const RESTORE_TEST_LATE: Condition = {
  name: 'DbclusterRestoreTestLate',
  severity: 'warning',
  threshold: LATE_MAX_SECONDS,
  forMs: 5 * MINUTE_MS,
  ...ofEachNode(({ restoreTests }, { label }) => {
    if ((restoreTests?.lateMs ?? 0) <= 1_000 * LATE_MAX_SECONDS) return undefined
    return {
      headline: `${label} cannot test restores`,
      summary: `${label} has been unable to finish a test of a restore for more than a day.`,
      nextStep:
        'Look for "A test of a restore could not be finished" in its log. Check that it may read from the backup store.',
    }
  }),
  ended: (node) => `${node} tests restores again.`,
}

/** The last test of any node. */
export const restoreTestOf = (situation: Situation, nowMs: number): Pick<OverviewResult, 'restore_test'> => {
  const all = measured(situation).flatMap(({ restoreTests }) => restoreTests ?? [])
  const [last] = all.flatMap((one) => one.last ?? []).sort((a, b) => a.ageMs - b.ageMs)
  if (last === undefined) return {}
  const failing = new Set(all.flatMap(({ failed }) => failed.map(({ name }) => name))).size
  return { restore_test: { at: new Date(nowMs - last.ageMs).toISOString(), passed: last.hasPassed, failing } }
}
