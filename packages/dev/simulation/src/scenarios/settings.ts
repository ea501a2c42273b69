import { settingValuesOf } from '@dbcluster/metadata'
import type { Scenario } from '../scenario.js'
import { createAll } from './create-all.js'

const NAME = 'app_one'
const CHANGES = 12

/** Each change sets a label of its own, so none may undo another. */
export const settings: Scenario = {
  name: 'settings',
  about:
    'settings change through all nodes while files replace the database and nodes fail; no confirmed change is lost',
  world: (pick) => ({ nodes: pick(3, 5), config: { replicationFactor: 3, hibernationTimeoutMs: pick(0, 1) * 1_500 } }),
  play: (stage) => {
    const { world, clients, faults } = stage
    const { random, schedule, monitor } = world
    world.boot(world.nodes.length)
    createAll(stage, [NAME])
    const confirmed: string[] = []
    const { onAnswer } = monitor
    monitor.onAnswer = (node, effect) => {
      if (!effect.askId.startsWith('labels.')) onAnswer(node, effect)
      else if (effect.result.ok) confirmed.push(effect.askId)
    }
    for (let index = 0; index < CHANGES; index += 1) {
      schedule.after(random.between(0, 10_000), () => {
        const [node, key] = [random.pick(world.nodes), `labels.${index}`]
        const request = { kind: 'changeSettings', name: NAME, change: { [key]: 'set' } } as const
        if (node.working) node.dispatch({ type: 'asked', askId: key, request })
      })
    }
    for (let count = random.integer(0, 2); count > 0; count -= 1)
      schedule.after(random.between(0, 10_000), () => clients.seed(NAME, () => []))
    if (random.chance(0.8))
      faults.rage(11_000, random.between(500, 3_000), {
        crash: 2,
        crashInside: 2,
        pause: 1,
        partition: 2,
        oneWay: 1,
        storm: 1,
      })
    world.run(12_000)
    const lacking = (): readonly string[] =>
      world.working().flatMap(({ peerId, core }) => {
        const record = core?.table.database(NAME)
        const values = (record && settingValuesOf(record)) ?? {}
        return confirmed.flatMap((key) => (key in values ? [] : `${peerId} lacks ${key}`))
      })
    faults.mend()
    if (!world.runUntil(() => clients.allDone && lacking().length === 0, 240_000))
      monitor.fail('I2', lacking().join(', '))
  },
}
