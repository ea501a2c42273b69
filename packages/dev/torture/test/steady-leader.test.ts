import { describe, expect, test } from '@jest/globals'
import { checkStaleness } from '../src/check/staleness.js'
import { operationsOf } from '../src/history/operations.js'
import { Script } from './helpers/script.js'

const write = (value: number) => ({ f: 'register.write', key: 'd/register', value }) as const
const READ = { f: 'register.read', key: 'd/register', level: 'weak' } as const

/** Writes 1 and, 10 s later, 2. Then the node `c` answers a read with `seen`. */
const judge = (
  leaders: readonly [string, string, string],
  seen: number,
  between = (script: Script) => script.wait(10),
) => {
  const [first, second, third] = leaders
  const { events } = between(new Script().does(write(1), { ok: null, servedBy: first }))
    .does(write(2), { ok: null, servedBy: second })
    .does(READ, { ok: seen, servedBy: 'c' })
    .does(write(3), { ok: null, servedBy: third })
  return checkStaleness(operationsOf(events), events)
}

describe('a weak read that lacks the write of half a second before', () => {
  test('is a finding while one node leads', () => {
    expect(judge(['a', 'a', 'a'], 1).findings).toEqual([expect.stringContaining('served by c while a led')])
  })

  test.each([[['a', 'b', 'b']], [['a', 'a', 'b']]] as const)('is allowed when the leaders were %j', (leaders) => {
    expect(judge(leaders, 1).findings).toEqual([])
  })

  test('is allowed when the leader changed during a pause that has just ended', () => {
    const other = { f: 'list.append', key: 'd/list', value: 9 } as const
    const paused = (script: Script): Script =>
      script.fault('pause-host', 'begin').does(other, { ok: null, servedBy: 'b' }).wait(5).fault('pause-host', 'end')
    expect(judge(['c', 'b', 'b'], 1, paused).findings).toEqual([])
  })
})

test('reads that a follower answered are counted', () => {
  expect(JSON.stringify(judge(['a', 'a', 'a'], 2))).toContain('1 of them answered by followers')
  expect(JSON.stringify(judge(['c', 'c', 'c'], 2))).toContain('0 of them answered by followers')
})
