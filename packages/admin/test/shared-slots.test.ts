import { Deadline, type Holder } from '@dbcluster/base'
import { expect, test } from '@jest/globals'
import { SharedSlots } from '../src/shared-slots.js'

test('apps take turns, also when two bursts hold all slots, and a start that fails takes none', async () => {
  const deadline = new Deadline(60_000)
  const running: Holder[] = []
  let order = ''
  const slots = new SharedSlots({ perNode: 2, perApp: 2, what: 'tasks' }, () => running)
  const ask = (app: string) =>
    slots.inTurn({ app }, deadline, () => {
      if (app === 'x') throw new Error('refused')
      order += app
      return Promise.resolve(running.push({ app }))
    })
  const ended = Promise.allSettled([...'abaaabbbxc'].map(ask))
  expect(order).toBe('ab')
  while (running.shift() !== undefined) slots.admitWaiting()
  expect(order).toBe('ababcabab')
  expect((await ended).findIndex(({ status }) => status === 'rejected')).toBe(8)
  deadline.end()
})
