import { setImmediate as turn } from 'node:timers/promises'
import { describe, expect, test } from '@jest/globals'
import { StartQueue } from '../src/host/start/start-queue.js'
import { TaskQueues } from '../src/host/task-queues.js'

const never = new AbortController().signal

/** A queue whose starts note when they go; `leave` ends the turn of one. */
const bench = (limit: number) => {
  let nowMs = 0
  const queue = new StartQueue({ limit, nowMs: () => nowMs })
  const went: string[] = []
  const leavers = new Map<string, () => void>()
  return {
    went,
    at: (ms: number) => {
      nowMs = ms
    },
    enter: (name: string, isSpare = false, signal: AbortSignal = never) => {
      void queue.enter({ name, isSpare }, signal).then((leave) => {
        if (leave === undefined) return void went.push(`not ${name}`)
        went.push(name)
        leavers.set(name, leave)
      })
    },
    leave: async (name: string) => {
      await turn()
      leavers.get(name)?.()
      await turn()
    },
  }
}

describe('starts that wait in a queue', () => {
  test('go a few at a time, those that came together by name, whatever came first', async () => {
    const { enter, leave, went } = bench(2)
    for (const name of ['d', 'c', 'b', 'a']) enter(name)
    await turn()
    expect(went).toEqual(['d', 'c'])
    await leave('d')
    await leave('c')
    expect(went).toEqual(['d', 'c', 'a', 'b'])
  })

  test('go after those that came well before them', async () => {
    const { enter, leave, went, at } = bench(1)
    enter('first')
    enter('z')
    at(2_000)
    enter('a')
    await leave('first')
    await leave('z')
    expect(went).toEqual(['first', 'z', 'a'])
  })

  test('alternate between apps, so that an app with many databases keeps no other waiting', async () => {
    const { enter, leave, went, at } = bench(1)
    for (const app of ['a', 'b']) for (const database of [1, 2, 3, 4]) enter(`${app}_${database}`)
    at(2_000)
    enter('late_1')
    await turn()
    for (let gone = 0; gone < 8; gone += 1) await leave(went[gone] ?? '')
    expect(went).toEqual(['a_1', 'a_2', 'b_1', 'late_1', 'a_3', 'b_2', 'a_4', 'b_3', 'b_4'])
  })

  test('of replicas that their databases can do without let others go first, but not for ever', async () => {
    const { enter, leave, went, at } = bench(1)
    enter('a_alone', true)
    enter('a_spare', true)
    at(2_000)
    enter('a_urgent')
    at(6_000)
    enter('a_late')
    for (const name of ['a_alone', 'a_urgent', 'a_spare']) await leave(name)
    expect(went).toEqual(['a_alone', 'a_urgent', 'a_spare', 'a_late'])
  })

  test('end their turn once, however often they say so', async () => {
    const { enter, leave, went } = bench(1)
    for (const name of ['a', 'b', 'c']) enter(name)
    await leave('a')
    await leave('a')
    expect(went).toEqual(['a', 'b'])
  })

  test('are not begun once they are called off, and are in nobody’s way', async () => {
    const { enter, leave, went } = bench(1)
    const off = new AbortController()
    enter('a')
    enter('b', false, off.signal)
    enter('c')
    off.abort()
    enter('d', false, off.signal)
    await leave('a')
    expect(went).toEqual(['not d', 'a', 'not b', 'c'])
  })
})

describe('what is done with one thing', () => {
  test('is done in order, and whoever others wait for is told, before and after its own turn came', async () => {
    const tasks = new TaskQueues()
    const done: string[] = []
    const work = (what: string) => async (superseded: AbortSignal) => {
      await turn()
      done.push(`${what}${superseded.aborted ? ' superseded' : ''}`)
    }
    await Promise.all(['a', 'b', 'c'].map((what) => tasks.take('one', work(what))))
    expect(done).toEqual(['a superseded', 'b superseded', 'c'])
  })

  test('goes on after a failure, which its own caller hears of', async () => {
    const tasks = new TaskQueues()
    const failing = tasks.take('one', () => Promise.reject(new Error('no')))
    await expect(Promise.all([failing, tasks.take('one', () => Promise.resolve())])).rejects.toThrow('no')
    await expect(tasks.take('one', () => Promise.resolve(7))).resolves.toBe(7)
  })

  test('waits for nothing that has another name, and all of it can be told to end', async () => {
    const tasks = new TaskQueues()
    const ended = ['a', 'b'].map((name) =>
      tasks.take(
        name,
        (superseded) => new Promise((resolve) => superseded.addEventListener('abort', () => resolve(name))),
      ),
    )
    await turn()
    tasks.supersedeAll()
    await expect(Promise.all(ended)).resolves.toEqual(['a', 'b'])
  })
})
