import { REPEAT, type TestCluster } from '@dbcluster/testkit'
import { test } from '@jest/globals'
import { chanceFrom, pick } from '../support/chance.js'
import { deleteAll } from '../support/rows.js'
import { Scene } from '../support/sync/scene.js'
import { CHEAP_STEPS, COSTLY_STEPS, RARE_STEPS } from '../support/sync/steps.js'

const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
/** Each round plays all of these, in an order that the seed chooses. */
const stepsOf = (round: number) => Object.entries({ ...COSTLY_STEPS, ...CHEAP_STEPS, ...(round > 0 && RARE_STEPS) })

/** Random steps of embedded replicas, judged by plain SQLite. The cluster has four nodes that serve HTTP, and a backup store. */
export const testSyncModel = (of: () => TestCluster): void =>
  test(
    'after each sync, the local file is sound, has a state of the database, and lacks no acknowledged write',
    async () => {
      const cluster = of()
      // A killed node would have to start their replicas too.
      await deleteAll(cluster)
      const chance = chanceFrom(SEED)
      await using scene = new Scene(cluster, chance)
      try {
        await scene.start()
        for (let round = 0; round < REPEAT; round += 1) {
          const left = stepsOf(round)
          for (const [name, step] of [...left].flatMap(() => left.splice(chance.integer(0, left.length - 1), 1))) {
            scene.log.push(`${new Date().toISOString()} ${name}`)
            await step(scene, pick(chance, scene.devices))
            // The other clients fall behind by several steps.
            await scene.sync(pick(chance, scene.devices))
          }
          for (const device of scene.devices) await scene.sync(device)
        }
      } catch (error) {
        process.stderr.write(`The steps of DBCLUSTER_TEST_SEED=${SEED}:\n${scene.log.join('\n')}\n`)
        throw error
      }
    },
    10 * 60_000 * Math.max(1, REPEAT),
  )
