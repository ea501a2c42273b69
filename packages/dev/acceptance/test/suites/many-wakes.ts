import { eventually, REPEAT, type TestCluster } from '@dbcluster/testkit'
import { describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { makeRowsSoon } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'

/** The promise is of twenty; sixty processes that start at once are too much for a machine that is busy with other things. */
const DATABASES = Math.min(4 * REPEAT, 20)
/** Databases that are made side by side, each three processes. */
const LANES = 2

export const describeManyWakes = (of: () => TestCluster): void =>
  describe(`${DATABASES} databases that sleep`, () => {
    test('all wake when all are written at once through gateway and nodes; a request that waits too long gets DATABASE_WAKING, and no other error occurs', async () => {
      const cluster = of()
      const names = Array.from({ length: DATABASES }, (_, at) => `many-${at}`)
      const lane = async (first: number): Promise<void> => {
        for (let at = first; at < DATABASES; at += LANES) {
          await makeRowsSoon(cluster, `many-${at}`, [at])
          await hibernate(cluster, at % 3, `many-${at}`)
        }
      }
      await Promise.all(Array.from({ length: LANES }, (_, first) => lane(first)))
      const clients = [cluster.client(0), cluster.client(1), cluster.client(2), cluster.httpClient()]
      const databases = await Promise.all(names.map(async (name, at) => clients[at % 4]?.database(name)))
      let told = 0
      // A wake-up that takes too long is told as such, and nothing was applied.
      const others: unknown[] = []
      const again = (error: { readonly code?: string }): undefined => {
        if (error.code === 'DATABASE_WAKING') told += 1
        else others.push(error)
      }
      const startedMs = performance.now()
      const seen = await Promise.all(
        databases.map((database, at) =>
          eventually(`many-${at} is awake`, async () => {
            const written = await database?.execute('UPDATE rows SET n = n').catch(again)
            return written?.rowsAffected
          }),
        ),
      )
      const tookMs = Math.round(performance.now() - startedMs)
      process.stdout.write(
        `\n${DATABASES} databases woke within ${tookMs} ms, ${told} requests were told to come again\n`,
      )
      expect(others).toEqual([])
      expect(seen).toEqual(names.map(() => 1))
      for (let at = 0; at < DATABASES; at += 1) {
        await hibernate(cluster, at % 3, `many-${at}`)
        expect(replicasOf(cluster, `many-${at}`)).toEqual([])
      }
    })
  })
