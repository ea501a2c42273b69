import type { CallerRequest } from '@dbcluster/coordinator'
import { Guards } from '../checks/guards.js'
import type { Scenario } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import { createAll } from './create-all.js'

const NAMES = ['app_a', 'app_b', 'app_c', 'app_d']
const CHANGES = [{ protected: true }, { protected: true }, { read_only: true }, { expires_at: null }] as const

/** Each name has a moment around which all its requests come. Nobody retries them, so each answer must be true by itself. */
export const guards: Scenario = {
  name: 'guards',
  about: 'deletions, expiries and files race with settings that forbid them while nodes fail; every answer is true',
  world: (pick) => ({ nodes: pick(3, 5), config: { replicationFactor: pick(1, 3) } }),
  play: (stage) => {
    const { world, faults } = stage
    const { random, schedule, monitor } = world
    world.boot(world.nodes.length)
    createAll(stage, NAMES)
    world.run(1_000)
    const checks = new Map<string, Guards>()
    const asked = new Map<string, CallerRequest & { readonly name: string }>()
    const ask = (
      request: CallerRequest & { readonly name: string },
      node: SimNode = random.pick(world.nodes),
    ): void => {
      if (!node.working) return
      const askId = `guards-${asked.size}`
      asked.set(askId, request)
      checks.get(request.name)?.asked(askId, request)
      if (request.kind === 'seed') node.machine.seeds.set(request.seed, [])
      node.dispatch({ type: 'asked', askId, request })
      if (request.kind === 'seed' && request.ifEmpty) ask({ ...request, kind: 'sealSeed', sealed: 0 }, node)
    }
    const { onAnswer } = monitor
    monitor.onChosen = (slot) => checks.get(slot.name)?.chosen(slot)
    monitor.onAnswer = (node, effect) => {
      const { askId, result } = effect
      const request = asked.get(askId)
      if (request === undefined) return onAnswer(node, effect)
      checks.get(request.name)?.answered(askId, result)
      const sealed = result.ok && 'due' in result ? result.due?.generation : undefined
      if (request.kind === 'sealSeed' && sealed !== undefined)
        schedule.after(random.between(1, 300), () => ask({ ...request, sealed }, node))
    }
    for (const name of NAMES) {
      const generation = Math.max(...world.nodes.map(({ core }) => core?.usable(name)?.decree.generation ?? 0))
      checks.set(name, new Guards(generation, (invariant, message) => monitor.fail(invariant, `${name}: ${message}`)))
      monitor.outcomes.deleteAsked(name)
      const [atMs, spanMs] = [random.between(2_000, 8_000), random.pick([10, 10, 1_000, 6_000])]
      const soon = (request: Parameters<typeof ask>[0]): void =>
        void schedule.after(atMs + random.between(0, spanMs), () => ask(request))
      if (random.chance(0.3))
        ask({ kind: 'changeSettings', name, change: { expires_at: Math.ceil(world.nowMs + atMs) } })
      soon({ kind: 'changeSettings', name, change: random.pick(CHANGES) })
      for (let count = random.integer(0, 2); count > 0; count -= 1) soon({ kind: 'delete', name })
      const condition = random.chance(0.5) ? ({ ifEmpty: true } as const) : { replacesUpTo: generation }
      const seed = { kind: 'seed', name, seed: random.hex(16), bytes: 1, ...condition } as const
      for (let count = random.integer(0, 2); count > 0; count -= 1) soon(seed)
    }
    world.run(1_000)
    const mix = { crash: 2, crashInside: 3, pause: 1, partition: 3, oneWay: 2, storm: 1, trap: 2 }
    if (random.chance(0.9)) faults.rage(14_000, random.between(300, 2_000), mix)
    world.run(15_000)
    faults.mend()
    world.run(30_000)
    const isSettled = (): boolean => world.working().every(({ core }) => core?.acceptors.unsettled.size === 0)
    if (!world.runUntil(isSettled, 60_000)) monitor.fail('I15 settled', 'a vote on a deletion stays open')
  },
}
