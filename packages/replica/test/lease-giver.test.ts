import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { monotonicMs } from '@dbcluster/base'
import type { Logger } from '@dbcluster/protocol'
import { expect, jest, test } from '@jest/globals'
import { Giver } from '../src/leases/core/giver.js'
import type { Message } from '../src/leases/core/types.js'
import { openLeaseMemory } from '../src/leases/lease-memory.js'

const HOLDER = { peerId: 'b', run: 'B' }

/** A node that has promised not to write to so many databases. */
const grantorOf = (count: number) => {
  const sent: Message[] = []
  const config = { peerId: 'a', run: 'A', periodMs: 1_000, startsAtMs: 0 }
  const giver = new Giver(config, (effect) => void (effect.type === 'send' && sent.push(effect.message)))
  const heartbeat = (nowMs: number): readonly Message[] => {
    sent.length = 0
    giver.onHeartbeat(HOLDER, { type: 'heartbeat', sentAtMs: nowMs }, nowMs)
    return sent
  }
  const names = Array.from({ length: count }, (_, at) => `db${at}`)
  heartbeat(0)
  for (const name of names) giver.onRequest(HOLDER, { type: 'request', name, id: name, writer: 'a', version: 1 }, 0)
  return { giver, names, heartbeat }
}

test('a node that sends heartbeats but hears nothing delays the writes of all databases once', () => {
  const { giver, heartbeat } = grantorOf(2)
  giver.recallGrants('db0', 0)
  for (const nowMs of [300, 600, 900]) heartbeat(nowMs)
  expect([giver.hasGrants('db0', 999), giver.hasGrants('db0', 1_000)]).toEqual([true, false])
  expect(heartbeat(1_200)).toEqual([{ type: 'recall', name: 'db0', id: 'db0' }])
  giver.recallGrants('db1', 1_200)
  expect(giver.hasGrants('db1', 1_200)).toBe(false)
})

test('the other leases of a slow node resume when it has confirmed the recall', () => {
  const { giver, heartbeat } = grantorOf(2)
  giver.recallGrants('db0', 0)
  giver.onReturn(HOLDER, { type: 'return', name: 'db0', id: 'db0' })
  expect(heartbeat(5_000)).toMatchObject([{ type: 'support', epoch: 'A.1' }])
})

test('a node that has missed many recalls gets a new epoch, but only after its support has expired', () => {
  const { giver, names, heartbeat } = grantorOf(1_000)
  for (const name of names) giver.recallGrants(name, 0)
  expect(heartbeat(100)).toMatchObject([{ type: 'support', epoch: 'A.1' }])
  expect(heartbeat(1_000)).toMatchObject([{ type: 'support', epoch: 'A.2' }])
})

test.each([
  ['the longest period of its earlier runs', '{"longestPeriodMs":500,"confirmed":["b"]}', 60_000],
  ['the longest timing if its file is damaged', '{"longestPer', 4_000],
])('a starting node waits out %s', async (_, content, longestMs) => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-leases-'))
  const [file, logger] = [join(directory, 'leases.json'), { warn: jest.fn() } as unknown as Logger]
  writeFileSync(file, content)
  await openLeaseMemory(file, longestMs, logger)
  const sinceMs = monotonicMs()
  const memory = await openLeaseMemory(file, 500, logger).finally(() => rmSync(directory, { recursive: true }))
  expect(memory.periodMs).toBe(500)
  expect(memory.startsAtMs - sinceMs).toBeGreaterThanOrEqual(longestMs)
})
