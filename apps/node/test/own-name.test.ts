import type { Logger } from '@dbcluster/protocol'
import { expect, jest, test } from '@jest/globals'
import { OwnName } from '../src/own-name.js'

test('a node is not ready until its name resolves, and stays ready through an outage of the resolver', async () => {
  const lines: string[] = []
  const log = (message: string): void => void lines.push(message)
  const logger: Logger = { error: log, warn: log, info: log, debug: log, child: () => logger }
  let code: string | undefined
  const name = new OwnName('node1', logger, {
    resolve: async () => (code ? Promise.reject({ code }) : ['10.0.0.1']),
    isOwn: async () => true,
  })
  const readyAfter = async (next: string | undefined): Promise<boolean> => {
    code = next
    await name.check()
    return name.whyNotReady() === undefined
  }
  expect([name.whyNotReady(), name.unresolved]).toEqual(['the name of this node, node1, does not resolve', undefined])
  const outcomes = []
  for (const next of ['EAI_AGAIN', 'ENOTFOUND', undefined, 'EAI_AGAIN', 'ENOTFOUND'])
    outcomes.push(await readyAfter(next))
  expect(outcomes).toEqual([false, false, true, true, false])
  expect(name.unresolved).toBe('node1')
  expect(lines.map((line) => line.includes('does not resolve'))).toEqual([true, false, true])
  expect(new OwnName('10.0.0.1', logger).whyNotReady()).toBeUndefined()
})

test('a node is not ready while its name leads to another address, unless that lasts as behind a NAT', async () => {
  jest.useFakeTimers()
  const logger = { warn: jest.fn(), info: jest.fn() } as unknown as Logger
  let address = '10.0.0.9'
  const open = () =>
    new OwnName('node1', logger, { resolve: async () => [address], isOwn: async (one) => one === '10.0.0.1' })
  const [moved, behindNat] = [open(), open()]
  for (const name of [moved, behindNat]) await name.check()
  expect(moved.whyNotReady()).toBe(
    'the name of this node, node1, leads to 10.0.0.9, which is no address of this machine',
  )
  address = '10.0.0.1'
  await moved.check()
  expect(moved.whyNotReady()).toBeUndefined()
  address = '10.0.0.9'
  await moved.check()
  expect(moved.whyNotReady()).toBeUndefined()
  jest.advanceTimersByTime(120_000)
  await behindNat.check()
  expect(behindNat.whyNotReady()).toBeUndefined()
  jest.useRealTimers()
})
