import { setTimeout as pause } from 'node:timers/promises'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { describe, expect, test } from '@jest/globals'
import { allActive } from '../support/asleep.js'
import { makeRowsSoon } from '../support/rows.js'

const DATABASE = 'counted'
/** A round outlasts the longest timer of a replica, that of its proof. The leader pauses after each write, and the database rests once. */
const GAPS_MS = [...Array.from({ length: 35 }, () => 250), 3_500, 0]

/** What writes cost in requests to rqlited. The cluster has three nodes, and no other database in use. */
export const describeRqlitedRequests = (of: () => TestCluster, metricsPorts: readonly number[]): void =>
  describe('a steady load', () => {
    const counts = async (): Promise<(kind: string) => number> => {
      const scrape = async (port: number) => (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
      const texts = await Promise.all(metricsPorts.map(scrape))
      return (kind) => {
        const line = new RegExp(`^dbcluster_rqlited_requests_total{kind="${kind}"} (\\d+)`, 'm')
        return texts.reduce((sum, text) => sum + Number(line.exec(text)?.[1]), 0)
      }
    }

    const write = async (gapsMs: readonly number[]): Promise<void> => {
      const statement = { sql: 'INSERT INTO rows VALUES (NULL)' }
      for (const [at, gapMs] of gapsMs.entries()) {
        await of().ask(at % 3, { op: 'execute', database: DATABASE, statement })
        await pause(gapMs)
      }
    }

    test('causes one request to rqlited for each write, and at most 0.1 others on all nodes together', async () => {
      await makeRowsSoon(of(), DATABASE, [1])
      await allActive(of(), 0, DATABASE)
      await write(GAPS_MS.slice(0, 20))
      // The first image, or a stall of the machine, spoils a round. A poll on a timer would spoil each.
      const round = async (): Promise<boolean> => {
        const before = await counts()
        await write(GAPS_MS)
        const after = await counts()
        const added = (kind: string): number => after(kind) - before(kind)
        expect(added('write')).toBe(GAPS_MS.length)
        expect(added('poll') + added('read') + added('other')).toBeLessThanOrEqual(0.1 * GAPS_MS.length)
        return true
      }
      await eventually('a round has these counts', round, { limitMs: 120_000 })
      await of().ask(0, { op: 'delete', database: DATABASE })
    }, 240_000)
  })
