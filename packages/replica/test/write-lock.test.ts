import { Deadline } from '@dbcluster/base'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { WriteLock } from '../src/write-lock.js'

let deadline: Deadline
beforeEach(() => {
  deadline = new Deadline(60_000)
})
afterEach(() => {
  jest.useRealTimers()
  deadline.end()
})

/** Requests the lock in this order. The names of transactions are in capitals. */
const askAll = (lock: WriteLock, names: string) => {
  const passed: string[] = []
  const leave = new Map<string, () => void>()
  const asking = [...names].map(async (name) => {
    leave.set(name, await lock.acquire(name === name.toUpperCase() ? 'exclusive' : 'shared', deadline))
    passed.push(name)
  })
  const afterLeaving = async (...leaving: readonly string[]): Promise<string> => {
    for (const name of leaving) leave.get(name)?.()
    await new Promise(setImmediate)
    return passed.splice(0).join('')
  }
  return { asking, afterLeaving }
}

describe('the write lock', () => {
  test('lets everybody through in the order of arrival, transactions one by one', async () => {
    const { afterLeaving } = askAll(new WriteLock(), 'abCdeFGh')
    expect(await afterLeaving()).toBe('ab')
    expect(await afterLeaving('a')).toBe('')
    expect(await afterLeaving('b')).toBe('C')
    expect(await afterLeaving('C')).toBe('de')
    expect(await afterLeaving('d', 'e')).toBe('F')
    expect(await afterLeaving('F')).toBe('G')
    expect(await afterLeaving('G')).toBe('h')
  })

  test('is waited for 5 s at most, and a caller that gave up delays no other', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] })
    const lock = new WriteLock()
    const { asking, afterLeaving } = askAll(lock, 'aBc')
    expect(await afterLeaving()).toBe('a')
    const given = Promise.allSettled(asking)
    jest.advanceTimersByTime(4_999)
    expect(lock.isWanted).toBe(true)
    jest.advanceTimersByTime(1)
    expect(await given).toMatchObject([
      { status: 'fulfilled' },
      { status: 'rejected', reason: { code: 'SQLITE_BUSY' } },
      { status: 'fulfilled' },
    ])
    expect(await afterLeaving()).toBe('c')
  })
})

test('the error of a lock names the time that the caller has waited', async () => {
  const lock = new WriteLock(10)
  await lock.acquire('exclusive', deadline)
  await expect(lock.acquire('shared', deadline)).rejects.toThrow('for 0.01 s')
})
