import type { StopRecord } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { FileTasks } from '../src/file-tasks.js'

/** Runs a task, during whose first try something happens. @returns its result: the index that it has seen */
const runAmid = (event: (tasks: FileTasks, stopped: StopRecord) => StopRecord | undefined): Promise<unknown> => {
  let stopped: StopRecord | undefined = { clusterId: 'a', run: 1, lastIndex: 5, lastTerm: 2, voters: [] }
  const tasks = new FileTasks(
    () => stopped,
    () => true,
  )
  const lease = async () => stopped && { stopped, file: { path: '', run: '' }, released: { aborted: false } }
  return tasks.run(lease, async (leased) => {
    await Promise.resolve()
    if (leased.stopped.lastIndex === 5) stopped = event(tasks, leased.stopped)
    return leased.stopped.lastIndex
  })
}

test('a delta keeps the result of a task', async () => {
  expect(await runAmid((_, stopped) => ({ ...stopped, lastIndex: 6 }))).toBe(5)
})

test('a task runs again after a fold', async () => {
  const fold = (tasks: FileTasks, stopped: StopRecord): StopRecord => {
    void tasks.end()
    return { ...stopped, lastIndex: 6 }
  }
  expect(await runAmid(fold)).toBe(6)
})

test('a wake discards the result, also if the database sleeps again', async () => {
  expect(await runAmid(() => undefined)).toBeUndefined()
  expect(await runAmid((_, stopped) => ({ ...stopped, run: 2, lastIndex: 9 }))).toBeUndefined()
})
