import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { Deadline } from '../src/database/deadline.js'
import { WriteLocks } from '../src/database/transactions/write-lock.js'

let deadline: Deadline
beforeEach(() => {
  deadline = new Deadline(60_000)
})
afterEach(() => {
  jest.useRealTimers()
  deadline.end()
})

/** Those who ask for the gate, in this order: the names of transactions are in capitals. */
const askAll = (gates: WriteLocks, names: string) => {
  const passed: string[] = []
  const leave = new Map<string, () => void>()
  const asking = [...names].map(async (name) => {
    leave.set(name, await gates.pass('db', name === name.toUpperCase(), deadline))
    passed.push(name)
  })
  const afterLeaving = async (...leaving: readonly string[]): Promise<string> => {
    for (const name of leaving) leave.get(name)?.()
    await new Promise(setImmediate)
    return passed.splice(0).join('')
  }
  return { asking, afterLeaving }
}

describe('the gate for writes', () => {
  test('lets everybody through in the order of arrival, transactions one by one', async () => {
    const { afterLeaving } = askAll(new WriteLocks(), 'abCdeFGh')
    expect(await afterLeaving()).toBe('ab')
    expect(await afterLeaving('a')).toBe('')
    expect(await afterLeaving('b')).toBe('C')
    expect(await afterLeaving('C')).toBe('de')
    expect(await afterLeaving('d', 'e')).toBe('F')
    expect(await afterLeaving('F')).toBe('G')
    expect(await afterLeaving('G')).toBe('h')
  })

  test('is closed for 5 s at most, and a caller that gave up delays no other', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] })
    const gates = new WriteLocks()
    const { asking, afterLeaving } = askAll(gates, 'aBc')
    expect(await afterLeaving()).toBe('a')
    const given = Promise.allSettled(asking)
    jest.advanceTimersByTime(4_999)
    expect(gates.isWanted('db')).toBe(true)
    jest.advanceTimersByTime(1)
    expect(await given).toMatchObject([
      { status: 'fulfilled' },
      { status: 'rejected', reason: { code: 'SQLITE_BUSY' } },
      { status: 'fulfilled' },
    ])
    expect(await afterLeaving()).toBe('c')
  })
})
