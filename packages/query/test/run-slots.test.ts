import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { RunSlots } from '../src/live/run-slots.js'

test('tasks wait in order for tasks of the same key only, also after that key was idle', async () => {
  const slots = new RunSlots(1)
  for (const _ of ['new', 'after idle']) {
    const events: string[] = []
    const run = (key: string, name: string): Promise<void> =>
      slots.run(key, async () => {
        events.push(`${name} starts`)
        await nextTurn()
        events.push(`${name} ends`)
        if (name === 'a') throw new Error('a failed')
      })
    await Promise.allSettled([run('x', 'a'), run('x', 'b'), run('y', 'c')])
    expect(events).toEqual(['a starts', 'c starts', 'a ends', 'b starts', 'c ends', 'b ends'])
  }
})
