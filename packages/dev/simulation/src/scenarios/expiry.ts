import type { CallerRequest } from '@dbcluster/coordinator'
import type { Scenario } from '../scenario.js'
import { createAll } from './create-all.js'

const [DOOMED, RESCUED] = ['app_doomed', 'app_rescued']
const LIFE_MS = 8_000
const FAR_MS = 40 * 86_400_000

/** The monitor fails each deletion that nobody asked for. Here the expiry counts as that request, from its time on. */
export const expiry: Scenario = {
  name: 'expiry',
  about:
    'databases expire while nodes fail and a minority of clocks is wrong; none goes early, after a confirmed rescue, or in place of an earlier one of its name',
  world: (pick) => ({ nodes: pick(3, 5), config: { replicationFactor: 3, hibernationTimeoutMs: pick(0, 1) * 1_500 } }),
  play: (stage) => {
    const { world, clients, faults } = stage
    const { random, schedule, monitor } = world
    world.boot(world.nodes.length)
    createAll(stage, [DOOMED, RESCUED])
    const confirmed = new Set<string>()
    const { onAnswer } = monitor
    monitor.onAnswer = (node, effect) => {
      if (!effect.askId.startsWith('set ')) onAnswer(node, effect)
      else if (effect.result.ok) confirmed.add(effect.askId)
    }
    const set = (askId: string, name: string, change: CallerRequest<'changeSettings'>['change']): void => {
      const node = random.pick(world.nodes)
      if (node.working) node.dispatch({ type: 'asked', askId, request: { kind: 'changeSettings', name, change } })
    }
    world.run(1_000)
    for (const name of [DOOMED, RESCUED]) set(`set ${name}`, name, { expires_at: Math.ceil(world.nowMs) + LIFE_MS })
    schedule.after(random.between(1_000, LIFE_MS), () =>
      set('set rescue', RESCUED, random.chance(0.5) ? { protected: true } : { expires_at: null }),
    )
    schedule.after(LIFE_MS, () => {
      monitor.outcomes.deleteAsked(DOOMED)
      if (!confirmed.has('set rescue')) monitor.outcomes.deleteAsked(RESCUED)
    })
    // The last of these skews stays until the end.
    for (const { clock } of random.shuffle(world.nodes).slice(0, Math.floor((world.nodes.length - 1) / 2)))
      for (let jumps = random.integer(0, 3); jumps > 0; jumps -= 1)
        schedule.after(random.between(0, LIFE_MS), () => {
          clock.skewMs = random.pick([FAR_MS, FAR_MS, 5_000, -FAR_MS, 0])
        })
    if (random.chance(0.8))
      faults.rage(14_000, random.between(500, 3_000), { crash: 2, crashInside: 2, pause: 1, partition: 3, oneWay: 1 })
    world.run(15_000)
    faults.mend()
    const isOn = (wanted: boolean): boolean =>
      world.working().every(({ core }) => (core?.usable(DOOMED) !== undefined) === wanted)
    if (!confirmed.has(`set ${DOOMED}`)) return world.run(30_000)
    if (!world.runUntil(() => isOn(false), 240_000)) monitor.fail('expiry', `${DOOMED} outlives its expiry`)
    const again = clients.ensure(DOOMED)
    world.runUntil(() => again.done, 240_000)
    world.run(30_000)
    if (again.result?.ok === true && !isOn(true)) monitor.fail('expiry', `the next ${DOOMED} was deleted too`)
  },
}
