import { setTimeout as pause } from 'node:timers/promises'
import { REPEAT, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { chanceFrom } from '../support/chance.js'
import { nodeAt } from '../support/placement.js'
import { makeRowsSoon, rowsAt, rowsByHttp, writeSoon } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'

const ROUNDS = 4 * REPEAT
const DATABASE = 'read-asleep'
/** A wake-up takes about half a second: the write comes before, within and after the reads of a round. */
const MOMENT_MS = 300
const seed = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)

/** Needs three nodes with serving processes, whose databases do not sleep by themselves. */
export const describeReadsAsleep = (of: () => TestCluster): void =>
  describe('a sleeping database', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })

    test(`reads of a database that sleeps see every acknowledged write, while writes wake it (seed ${seed})`, async () => {
      const chance = chanceFrom(seed)
      await makeRowsSoon(cluster, DATABASE, [0])
      let acknowledged = 0
      let asleep = 0
      for (let round = 1; round <= ROUNDS; round += 1) {
        await hibernate(cluster, round % 3, DATABASE)
        let isOver = false
        const read = async (node: number): Promise<void> => {
          while (!isOver) {
            const [least, wasAsleep] = [acknowledged, replicasOf(cluster, DATABASE).length === 0]
            const ask = chance.happens(0.5) ? rowsAt : rowsByHttp
            const exact = chance.happens(0.5) ? 'linearizable' : 'strong'
            const rows = await ask(cluster, node, DATABASE, chance.happens(0.6) ? 'weak' : exact)
            expect(Number(rows.at(-1))).toBeGreaterThanOrEqual(least)
            if (wasAsleep && replicasOf(cluster, DATABASE).length === 0) asleep += 1
          }
        }
        const reads = [0, 1, 2].map(read)
        await pause(chance.integer(0, MOMENT_MS))
        await writeSoon(cluster, chance.integer(0, 2), DATABASE, round)
        acknowledged = round
        await pause(chance.integer(0, MOMENT_MS))
        isOver = true
        await Promise.all(reads)
      }
      expect(asleep).toBeGreaterThan(0)
    })

    test('reads go on without one of three nodes, and the database sleeps on', async () => {
      await hibernate(cluster, 0, DATABASE)
      await nodeAt(cluster, 2).kill('SIGKILL')
      for (const node of [0, 1]) expect(await rowsAt(cluster, node, DATABASE, 'strong')).toHaveLength(ROUNDS + 1)
      expect(replicasOf(cluster, DATABASE)).toEqual([])
      await nodeAt(cluster, 2).start()
      await cluster.settled()
      expect(await rowsAt(cluster, 2, DATABASE, 'strong')).toHaveLength(ROUNDS + 1)
    })
  })
