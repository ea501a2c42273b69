import { REPEAT, type TestCluster } from '@dbcluster/testkit'
import { test } from '@jest/globals'
import { chanceFrom } from '../support/chance.js'
import { CollectModel } from '../support/collect/model.js'
import { STEPS } from '../support/collect/steps.js'

const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)

/** Needs three nodes with backups, and a gateway. Each round plays all steps in a random order. */
export const testCollectModel = (the: () => TestCluster): void =>
  test(
    'the model: at rest, a collected file equals a fresh query',
    async () => {
      const chance = chanceFrom(SEED)
      const model = new CollectModel(the(), chance)
      const startMs = performance.now()
      try {
        await model.begin()
        for (let round = 0; round < REPEAT; round++) {
          const left = Object.entries(STEPS)
          while (left.length > 0) {
            for (const [kind, step] of left.splice(chance.integer(0, left.length - 1), 1)) {
              const name = model.anyName()
              model.log.push(`${Math.round((performance.now() - startMs) / 1_000)} s: ${kind}, ${name}`)
              await step(model, name)
            }
            // Without a rest, the next single run meets the changes of several steps.
            if (left.length === 0 || chance.happens(0.75)) await model.rest()
          }
        }
      } catch (error) {
        const story = `The steps of DBCLUSTER_TEST_SEED=${SEED}:\n${model.log.join('\n')}`
        process.stderr.write(
          `${story}\nThe follower:\n${model.follower.output}\nThe last run:\n${model.single.output}\n`,
        )
        throw error
      } finally {
        await Promise.all([model.follower.stop('SIGKILL'), model.single.stop('SIGKILL')])
      }
    },
    20 * 60_000 * REPEAT,
  )
