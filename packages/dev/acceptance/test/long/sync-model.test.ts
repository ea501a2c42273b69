import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, test } from '@jest/globals'
import { chanceFrom, pick } from '../support/chance.js'
import { Scene } from '../support/sync/scene.js'
import { CHEAP_STEPS, COSTLY_STEPS, RARE_STEPS } from '../support/sync/steps.js'

const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
/** Each round plays all of these, in an order that the seed chooses. */
const stepsOf = (round: number) => Object.entries({ ...COSTLY_STEPS, ...CHEAP_STEPS, ...(round > 0 && RARE_STEPS) })

const store = mkdtempSync(join(tmpdir(), 'dbcluster-sync-'))
let cluster: TestCluster

beforeAll(async () => {
  process.stderr.write(`DBCLUSTER_TEST_SEED=${SEED}\n`)
  const sets = [`backup.directory=${store}`, 'http.listen=127.0.0.1:0', 'http.processes=1', 'database.balance=false']
  cluster = await startTestCluster({ nodes: 4, sets })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true, force: true })
})

test(
  'after each sync, the local file is sound, has a state of the database, and lacks no acknowledged write',
  async () => {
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
