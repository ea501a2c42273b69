import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { chanceFrom } from '../support/chance.js'
import { Machines } from '../support/features/machines.js'
import { FeaturesModel } from '../support/features/model.js'
import { JWT_SECRET } from '../support/features/owners.js'

const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const STEPS = 60 * REPEAT
/** A run goes on until each kind of step has succeeded, but not beyond this number. */
const STEPS_MAX = STEPS + 390
const HAS_MACHINE_FAULTS = process.env.DBCLUSTER_TEST_MACHINE_FAULTS === '1'
const LIMIT_MS = (HAS_MACHINE_FAULTS ? 40 : 15) * 60_000 * Math.max(1, REPEAT)

const store = mkdtempSync(join(tmpdir(), 'dbcluster-features-'))
const machines = HAS_MACHINE_FAULTS ? new Machines(chanceFrom(SEED + 1)) : undefined
let cluster: TestCluster

beforeAll(async () => {
  process.stderr.write(`DBCLUSTER_TEST_SEED=${SEED}\n`)
  await machines?.prepare(3)
  cluster = await startTestCluster({
    sets: [`backup.directory=${store}`, 'http.listen=127.0.0.1:0', 'http.processes=1'],
    jwtSecret: JWT_SECRET,
    launcher: (index) => [
      ...(machines?.launcher(index) ?? []),
      ...(index === 2 ? ['env', 'DBCLUSTER_DATABASE__FOREIGN_KEYS=false'] : []),
    ],
  })
  await machines?.moveIn(cluster)
})
afterAll(async () => {
  await cluster?.stop()
  await machines?.dispose()
  rmSync(store, { recursive: true, force: true })
})

test(
  'every answer is true when all features meet, responses get lost and nodes are killed',
  async () => {
    const model = new FeaturesModel(cluster, chanceFrom(SEED), machines)
    try {
      const unproven = () => [...model.unproven, ...model.owners.unproven]
      for (let step = 1; step <= (unproven().length > 0 ? STEPS_MAX : STEPS); step += 1) await model.step(step)
      await model.finish()
      expect(unproven()).toEqual([])
    } catch (error) {
      process.stderr.write(`The steps of DBCLUSTER_TEST_SEED=${SEED}:\n${model.log.join('\n')}\n`)
      throw error
    } finally {
      await model.liveViews.stop()
    }
  },
  LIMIT_MS,
)
