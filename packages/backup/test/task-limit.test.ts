import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { TaskLimit } from '../src/history/write/task-limit.js'

const { signal } = new AbortController()

test('a task that releases its slot early lets exactly one other task start', async () => {
  const slots = new TaskLimit(1)
  const started: string[] = []
  const hold = (name: string) => slots.run(() => new Promise(() => started.push(name)), signal)
  const first = slots.run(async (release) => {
    release()
    await nextTurn()
    return [...started]
  }, signal)
  void Promise.all([hold('second'), hold('third')])
  expect(await first).toEqual(['second'])
  await nextTurn()
  expect(started).toEqual(['second'])
})

test('an abort skips a waiting task, and leaves a running task its slot', async () => {
  const [slots, stop] = [new TaskLimit(1), new AbortController()]
  const events: string[] = []
  const running = async (): Promise<void> => {
    stop.abort(new Error('stopped'))
    await nextTurn()
    events.push('first ends')
  }
  const results = await Promise.allSettled([
    slots.run(() => nextTurn().then(running), stop.signal),
    slots.run(async () => events.push('second starts'), stop.signal),
    slots.run(async () => events.push('third starts'), signal),
  ])
  expect(events).toEqual(['first ends', 'third starts'])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
})
