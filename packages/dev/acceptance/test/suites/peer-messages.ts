import { createClient } from '@dbcluster/client'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { allActive } from '../support/asleep.js'
import { leaderOf, nodeAt } from '../support/placement.js'
import { makeRowsSoon, rowsByHttp } from '../support/rows.js'

const DATABASE = 'messages'
const SERIES = {
  forwards: 'dbcluster_peer_messages_total{kind="forward"}',
  leases: 'dbcluster_peer_messages_total{kind="lease"}',
  forwarded: 'dbcluster_requests_forwarded_total',
}

/** What requests cost in messages between nodes. The cluster has three nodes with HTTP, and no other database in use. */
export const describePeerMessages = (of: () => TestCluster, metricsPorts: readonly number[]): void =>
  describe('writes between reads', () => {
    let value = 0
    let staleReads = 0
    beforeAll(async () => {
      await makeRowsSoon(of(), DATABASE, [value])
      await allActive(of(), 0, DATABASE)
    })
    afterAll(() => of().ask(0, { op: 'delete', database: DATABASE }))

    const scrape = async (): Promise<(series: string) => number> => {
      const texts = await Promise.all(
        metricsPorts.map(async (port) => (await fetch(`http://127.0.0.1:${port}/metrics`)).text()),
      )
      return (series) => texts.reduce((sum, text) => sum + Number.parseInt(text.split(`\n${series} `)[1] ?? '', 10), 0)
    }

    /** Writes ten times at the leader's node, and reads each value 16 times. @returns what the counters have gained */
    const round = async (readsAt: 'leader' | 'follower') => {
      const leader = await leaderOf(of(), 0, DATABASE)
      const db = await createClient({ url: nodeAt(of(), leader).url, apiKey: of().key }).database(DATABASE)
      const reader = readsAt === 'leader' ? leader : (leader + 1) % 3
      const before = await scrape()
      for (let count = 0; count < 10; count += 1) {
        await db.execute('UPDATE rows SET n = ?', [++value])
        const seen = await Promise.all(Array.from({ length: 16 }, () => rowsByHttp(of(), reader, DATABASE, 'weak')))
        staleReads += seen.filter(([n]) => n !== value).length
      }
      const after = await scrape()
      const added = (series: string): number => after(series) - before(series)
      return { forwards: added(SERIES.forwards), leases: added(SERIES.leases), forwarded: added(SERIES.forwarded) }
    }

    // The first lease, or a stall of the machine, spoils a round.
    test("cause no message at the leader's node", async () => {
      await eventually('a round has these counts', async () => {
        expect(await round('leader')).toEqual({ forwards: 0, leases: 0, forwarded: 0 })
        return true
      })
      expect(staleReads).toBe(0)
    })

    test("are seen at a follower's node, for one message with each forwarded read, and one recall, request and promise", async () => {
      await eventually('a round has these counts', async () => {
        const { forwards, forwarded, leases } = await round('follower')
        expect(leases).toBeLessThanOrEqual(3 * 10)
        expect(forwards).toBe(forwarded)
        return true
      })
      expect(staleReads).toBe(0)
    })
  })
