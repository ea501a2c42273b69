import { describe, expect, test } from '@jest/globals'
import { NetworkClock } from '../src/network-clock.js'

const DAY_MS = 86_400_000
const FAR_MS = 40 * DAY_MS
const FRESH_MS = 30_000

/** Machines whose clocks are ahead by `skews`. Each round is one health check between all that are up. */
const networkOf = (...skews: number[]) => {
  const world = { trueMs: Date.UTC(2027, 0), skews, down: new Set<number>(), jumps: 0, tookMs: 0 }
  const start = (at: number): NetworkClock =>
    new NetworkClock({
      self: `node${at}`,
      members: () => skews.map((_, index) => `node${index}`),
      freshMs: FRESH_MS,
      machineMs: () => world.trueMs + (skews[at] ?? 0),
      steadyMs: () => world.trueMs - Date.UTC(2026, at),
      onJump: () => {
        world.jumps += 1
      },
    })
  const clocks = skews.map((_, at) => start(at))
  const clock = (at: number): NetworkClock => clocks[at] as NetworkClock
  const round = (afterMs = 10_000): void => {
    world.trueMs += afterMs
    const up = [...clocks.keys()].filter((at) => !world.down.has(at))
    for (const to of up)
      for (const from of up) if (from !== to) clock(to).onReading(`node${from}`, clock(from).reading(), world.tookMs)
  }
  /** The errors of both times at a node. */
  const errors = (at: number) => ({
    now: clock(at).nowMs() - world.trueMs,
    reached: clock(at).reachedMs() === 0 ? 'unknown' : clock(at).reachedMs() - world.trueMs,
  })
  return { world, clock, round, errors, restart: (at: number) => clocks.splice(at, 1, start(at)) }
}
const RIGHT = { now: 0, reached: 0 }

describe.each([FAR_MS, -FAR_MS])('a clock that is off by %d ms', (skewMs) => {
  test('from its start has reached no time, and then gives way to the majority', () => {
    const { clock, round, errors } = networkOf(0, 0, skewMs)
    expect([errors(2).reached, clock(2).isKnown]).toEqual(['unknown', false])
    round()
    expect([0, 1, 2].map(errors)).toEqual([RIGHT, RIGHT, RIGHT])
    expect([0, 1, 2].map((at) => clock(at).skewMs)).toEqual([0, 0, skewMs])
  })

  test('after a jump changes no time, also before the next reading', () => {
    const { world, clock, round, errors } = networkOf(0, 0, 0)
    round()
    world.skews[2] = skewMs
    expect([errors(2), clock(2).skewMs, world.jumps]).toEqual([RIGHT, skewMs, 1])
    round()
    world.skews[2] = 0
    expect([errors(2), clock(2).skewMs]).toEqual([RIGHT, 0])
  })

  test.each([2, 3])('beside one right clock in a roster of %d keeps the known time, also over a restart', (size) => {
    const { world, round, errors, restart } = networkOf(...Array<number>(size).fill(0))
    round()
    world.down.add(2)
    world.skews[1] = skewMs
    round(FRESH_MS + 1)
    const expected = { now: 0, reached: Math.min(0, skewMs) }
    expect([0, 1].map(errors)).toEqual([expected, expected])
    for (const at of [1, 0]) {
      restart(at)
      round()
      expect([0, 1].map(errors)).toEqual([expected, expected])
    }
  })

  test('of two that never agreed dates by the later clock, destroys by the earlier one, and is reported', () => {
    const { clock, round, errors } = networkOf(0, skewMs)
    round()
    const expected = { now: Math.max(0, skewMs), reached: Math.min(0, skewMs) }
    expect([0, 1].map(errors)).toEqual([expected, expected])
    expect([0, 1].map((at) => clock(at).skewMs)).toEqual([-skewMs, skewMs])
  })

  test('of two that never agreed leaves both times possible, until a third clock decides', () => {
    const { world, clock, round } = networkOf(skewMs, 0, 0)
    world.down.add(2)
    round()
    const times = [world.trueMs, world.trueMs + skewMs].sort((a, b) => a - b)
    expect([clock(0).doubtMs(), clock(0).timesOf(world.trueMs + skewMs, true)]).toEqual([FAR_MS, times])
    expect(clock(1).timesOf(world.trueMs + skewMs, false)).toEqual(expect.arrayContaining(times))
    world.down.clear()
    round()
    expect([0, 1, 2].map((at) => clock(at).doubtMs())).toEqual([0, 0, 0])
  })

  test('on a node that is cut off keeps the known time, and reaches none', () => {
    const { world, round, errors } = networkOf(0, 0, 0)
    round()
    world.down.add(2)
    round(FRESH_MS + 1)
    world.skews[2] = skewMs
    expect(errors(2)).toEqual({ now: 0, reached: 'unknown' })
  })

  test('is the time of a network of one', () => {
    const { world, errors } = networkOf(0)
    expect(errors(0)).toEqual(RIGHT)
    world.skews[0] = skewMs
    expect(errors(0)).toEqual({ now: skewMs, reached: skewMs })
  })

  test('on all machines gives way when a majority is corrected', () => {
    const { world, round, errors } = networkOf(skewMs, skewMs, skewMs)
    round()
    world.skews.fill(0, 0, 2)
    round()
    expect([0, 1, 2].map(errors)).toEqual([RIGHT, RIGHT, RIGHT])
  })

  test('has its events dated anew by every node, also after its correction', () => {
    const { world, clock, round } = networkOf(0, 0, 0)
    round()
    const beforeMs = world.trueMs
    world.skews[2] = skewMs
    round()
    const duringMs = world.trueMs
    world.skews[2] = 0
    round()
    for (const at of [0, 2]) {
      const dated = [beforeMs, duringMs + skewMs].map((machineMs) =>
        clock(at)
          .timesOf(machineMs, at === 2)
          .at(-1),
      )
      expect(dated).toEqual([beforeMs, duringMs])
    }
  })
})

test('a slow follower does not move the events of a right leader, but other nodes cannot tell', () => {
  const { world, clock, round } = networkOf(0, 0, -3_000)
  round()
  expect(clock(0).timesOf(world.trueMs - 5_000, true)).toEqual([world.trueMs - 5_000])
  expect(clock(1).timesOf(world.trueMs - 5_000, false)).toEqual([world.trueMs - 5_000, world.trueMs - 2_000])
})

test('late responses make no clock wrong', () => {
  const { world, clock, round, errors } = networkOf(0, -4_000, -4_000)
  world.tookMs = 5_000
  round()
  expect([errors(0), clock(0).skewMs]).toEqual([{ now: 0, reached: -4_000 }, 0])
})

test('no minority of five clocks, in any order of faults, makes a node reach a time early', () => {
  const { world, round, errors, restart } = networkOf(0, 0, 0, 0, 0)
  round()
  for (let step = 0; step < 3 ** 5; step += 1) {
    const digit = (at: number): number => Math.floor((step * 1_009) / 3 ** at) % 3
    for (const at of [0, 1]) world.skews[at] = (digit(at) - 1) * FAR_MS
    world.down = new Set([0, 1, 2, 3, 4].filter((at) => digit(at + 2) === 0))
    if (step % 7 === 0) restart(step % 5)
    round()
    for (const at of [0, 1, 2, 3, 4]) expect(Number(errors(at).reached) > 0).toBe(false)
  }
})
