import type { Logger } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { OwnName } from '../src/own-name.js'

test('a node is not ready until its name resolves, and stays ready through an outage of the resolver', async () => {
  const lines: string[] = []
  const log = (message: string): void => void lines.push(message)
  const logger: Logger = { error: log, warn: log, info: log, debug: log, child: () => logger }
  let code: string | undefined
  const name = new OwnName('node1', logger, async () => code && Promise.reject({ code }))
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
