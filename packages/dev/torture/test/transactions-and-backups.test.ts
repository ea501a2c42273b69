import { describe, expect, test } from '@jest/globals'
import { judge } from '../src/check/judge.js'
import type { Verdict } from '../src/check/verdict.js'
import type { Invocation, Step } from '../src/history/event.js'
import { Script } from './helpers/script.js'

const transaction = (value: number, middle: Step = 'refused'): Invocation => ({
  f: 'marks.write',
  key: 'd/marks',
  value,
  mode: 'write',
  steps: ['mark', middle, 'mark'],
  pause: { after: 0, ms: 0 },
  end: 'commit',
})
const COMMITTED = { ok: ['ok', 'BLOCKED', 'ok'] }
const whole = (...ids: readonly number[]): number[][] =>
  ids.flatMap((id) => [
    [id, 0],
    [id, 2],
  ])

/** Transaction 1 is acknowledged, 2 is rolled back, and the outcome of 3 is unknown. */
const three = (): Script =>
  new Script()
    .does(transaction(1), COMMITTED)
    .does(transaction(2), { fail: 'ROLLED_BACK' })
    .does(transaction(3), 'open')

const verdictOf = (run: Script, name: string): Verdict | undefined =>
  judge(run.events).find(({ check }) => check.includes(name))

describe('libSQL transactions', () => {
  const ending = (run: Script, marks: readonly number[][]): Script =>
    run.quiet().does({ f: 'marks.read', key: 'd/marks', level: 'strong' }, { ok: marks })

  test.each([[[1]], [[1, 3]]])('pass when %j are there', (ids) => {
    expect(verdictOf(ending(three(), whole(...ids)), 'libSQL')).toMatchObject({ judged: 3, findings: [] })
  })

  test.each<readonly [string, RegExp, Script]>([
    ['a lost one', /acknowledged transaction is missing/, ending(three(), [])],
    ['half of one', /marks 2 instead of 0,2/, ending(three(), [...whole(1), [3, 2]])],
    [
      'a row of a failed statement',
      /marks 0,1,2 instead of 0,2/,
      ending(three(), [
        [1, 0],
        [1, 1],
        [1, 2],
      ]),
    ],
    ['one that was rolled back', /rolled back or failed left marks/, ending(three(), whole(1, 2))],
    ['one that nobody sent', /nobody sent transaction 9/, ending(three(), whole(1, 9))],
    [
      'a statement after the end',
      /after the transaction had ended/,
      ending(three().does(transaction(4), { ok: ['ok', 'STREAM_EXPIRED', 'ok'] }), whole(1, 4)),
    ],
    [
      'an ignored constraint',
      /violates a constraint/,
      ending(three().does(transaction(4, 'violate'), { ok: ['ok', 'ok', 'ok'] }), whole(1, 4)),
    ],
    ['marks that nobody read', /could not be read at the end/, three().quiet()],
    ['a run without a commit', /no transaction .* was committed/, ending(new Script(), [])],
  ])('fail for %s', (_, finding, run) => {
    expect(verdictOf(run, 'libSQL')?.findings.join('\n')).toMatch(finding)
  })

  test('an unexpected error of a statement is a problem', () => {
    const run = new Script().does(transaction(1), { ok: ['ok', 'INTERNAL', 'ok'] })
    expect(verdictOf(run, 'errors are known')?.findings.join('\n')).toMatch(/INTERNAL for a statement/)
  })
})

describe('a restored backup', () => {
  const append = (value: number): Invocation => ({ f: 'list.append', key: 'd/list', value })
  const transfer = { id: 7, from: 0, to: 1, amount: 1 }
  const backedUp = (): Script =>
    three()
      .does(append(1), { ok: null })
      .does(append(2), { fail: 'NO_LEADER' })
      .does({ f: 'register.write', key: 'd/register', value: 5 }, { ok: null })
      .does({ f: 'bank.transfer', key: 'd/bank', value: transfer, by: 'steps' }, { ok: null })
      .does({ f: 'backup.create', key: 'd' }, { ok: 'noon' })
      .does(append(3), { ok: null })
  const GOOD = { list: [1], register: 5 as number | null, balances: [9, 11], transfers: [transfer], marks: whole(1) }
  const restored = (changes: Partial<typeof GOOD>): Script => {
    const { list, register, marks, ...bank } = { ...GOOD, ...changes }
    const content = [
      { f: 'list.read', key: 'd/list', output: list },
      { f: 'register.read', key: 'd/register', output: register },
      { f: 'bank.audit', key: 'd/bank', output: bank },
      { f: 'marks.read', key: 'd/marks', output: marks },
    ]
    return backedUp().quiet().does({ f: 'backup.restore', key: 'd', value: 'noon' }, { ok: content })
  }

  test('passes without the writes that came after it', () => {
    expect(verdictOf(restored({}), 'restore')).toMatchObject({ judged: 1, findings: [] })
  })

  test.each<readonly [string, RegExp, Script]>([
    ['a missing append', /d\/list: no order/, restored({ list: [] })],
    ['an old register', /d\/register: no order/, restored({ register: null })],
    ['a missing transfer', /7 is missing/, restored({ balances: [10, 10], transfers: [] })],
    ['a missing transaction', /acknowledged transaction is missing/, restored({ marks: [] })],
    ['a refused write', /2 was "certainly not applied"/, restored({ list: [1, 2] })],
    ['a later write', /nobody wrote 3/, restored({ list: [1, 3] })],
    ['half a transfer', /account 1 holds 10/, restored({ balances: [9, 10] })],
    ['half a transaction', /marks 0 instead of 0,2/, restored({ marks: [[1, 0]] })],
    [
      'keys that were not read',
      /d\/list was not read/,
      backedUp().does({ f: 'backup.restore', key: 'd', value: 'noon' }, { ok: [] }),
    ],
    ['a run without a restore', /no backup was restored/, backedUp()],
  ])('fails for %s', (_, finding, run) => {
    expect(verdictOf(run, 'restore')?.findings.join('\n')).toMatch(finding)
  })
})
