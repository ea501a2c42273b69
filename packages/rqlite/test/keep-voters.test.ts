import { expect, jest, test } from '@jest/globals'
import { keepVoters } from '../src/host/keep-voters.js'
import { TaskQueues } from '../src/host/task-queues.js'

test('frequent polls of a busy replica do not pile up checks that its stop would wait for', async () => {
  const [tasks, hosted] = [new TaskQueues(), { end: { signal: AbortSignal.abort() } }]
  const queue = jest.spyOn(tasks, 'queue')
  const poll = (lastLogIndex: number, id: string): void => {
    const view = { lastLogIndex, voters: [{ id, address: '127.0.0.1:1' }] }
    keepVoters(hosted as never, view as never, { name: 'app_a' } as never, {} as never, tasks)
  }
  for (let index = 1; index <= 50; index += 1) poll(index, 'a')
  expect(queue).toHaveBeenCalledTimes(1)
  poll(51, 'b')
  expect(queue).toHaveBeenCalledTimes(2)
  await new Promise(setImmediate)
  poll(52, 'b')
  expect(queue).toHaveBeenCalledTimes(3)
})
