import { expect, test } from '@jest/globals'
import { judge } from '../src/check/judge.js'
import type { Verdict } from '../src/check/verdict.js'
import type { Gap, Invocation } from '../src/history/event.js'
import { Script } from './helpers/script.js'

const time = (hour: number): string => new Date(Date.UTC(2026, 0, 1, hour)).toISOString()
const gap = (from: number, to?: number): Gap => ({ from: time(from), to: to === undefined ? null : time(to) })
const append = (value: number): Invocation => ({ f: 'list.append', key: 'd/list', value })

/** At 1 o'clock, append 1 is acknowledged, 2 has failed, 3 has an unknown outcome, 4 is in progress, and 5 has not begun. */
const noted = (): Script =>
  new Script()
    .does(append(1), { ok: null })
    .does(append(2), { fail: 'NO_LEADER' })
    .does(append(3), 'open')
    .add({ type: 'invoke', at: 3_000_000, process: 99, via: 'sdk', ...append(4) })
    .does({ f: 'moment.note', key: 'd' }, { ok: time(1) })
    .add({ type: 'ok', at: 4_000_000, process: 99 })
    .does(append(5), { ok: null })
    .does({ f: 'moment.note', key: 'd' }, { ok: time(5) })
    .quiet()

const restored = (list: readonly number[], changes: object = {}, value = time(1)): Script => {
  const content = [{ f: 'list.read', key: 'd/list', output: list }]
  const ok = { reached: value, replayed: true, content, ...changes }
  return noted().does({ f: 'moment.restore', key: 'd', value }, { ok })
}

/** The restore of 5 o'clock is refused. */
const refused = (named: Gap, reported: readonly Gap[] = [named], key = 'd'): Script =>
  restored([1])
    .does({ f: 'moment.gaps', key }, { ok: reported })
    .does({ f: 'moment.restore', key: 'd', value: time(5) }, { ok: { gap: named } })

const verdictOf = (run: Script): Verdict | undefined => judge(run.events).find(({ check }) => check.includes('moment'))

test.each([[[1]], [[1, 3]], [[1, 4]], [[1, 4, 3]]])('a moment passes with the appends %j', (list) => {
  expect(verdictOf(restored(list))).toMatchObject({ judged: 1, findings: [] })
})

test.each([gap(4, 6), gap(4)])('a refusal passes inside the reported gap %j', (named) => {
  const note = '1 replayed, 1 refused; 1 of 2 noted moments are in gaps'
  expect(verdictOf(refused(named))).toMatchObject({ judged: 2, findings: [], note })
})

test.each<readonly [string, RegExp, Script]>([
  ['a missing write', /d\/list: no order/, restored([])],
  ['the state of an earlier moment', /d\/list: no order/, restored([1, 4], {}, time(5))],
  ['a refused write', /2 was "certainly not applied"/, restored([1, 2])],
  ['a write that began later', /nobody wrote 5/, restored([1, 4, 5])],
  ['keys that were not read', /d\/list was not read/, restored([], { content: [] })],
  ['another time in the result', /reached .*T00:00.* instead/, restored([1], { reached: time(0) })],
  ['an unknown moment', /has not noted/, restored([1], {}, time(2))],
  ['a gap that was not reported', /no gap .* was reported/, refused(gap(4, 6), [])],
  ['other borders than the reported ones', /no gap .* was reported/, refused(gap(4, 6), [gap(4, 7), gap(3, 6)])],
  ['a gap of another database', /no gap .* was reported/, refused(gap(4, 6), [gap(4, 6)], 'e')],
  ['a refusal at the first border', /outside the gap/, refused(gap(5, 6))],
  ['a refusal at the last border', /outside the gap/, refused(gap(4, 5))],
  ['a run that restored only images', /no restore has replayed/, restored([1], { replayed: false })],
  ['a run without a restore', /no restore has replayed/, noted()],
])('the check of moments fails for %s', (_, finding, run) => {
  expect(verdictOf(run)?.findings.join('\n')).toMatch(finding)
})
