import type { Scenario, Stage } from '../scenario.js'
import { createAll } from './create-all.js'
import { askOperator } from './operators.js'
import { recover } from './recovery.js'

const names = ['app_one', 'app_two', 'app_idle'] as const
/** It is created after the first copy. */
const LATER = 'app_later'
/** Longer than from one count of a node's changes to the next. */
const BETWEEN_COPIES_MS = [2_500, 6_000] as const
const QUERIES_MS = 15_000
const RECOVERED_MS = 30_000

/** Most machines go back to snapshots of different ages. The newest disk has all writes, so the older ones must not outvote it. */
export const majoritySetBack: Scenario = {
  name: 'majority-set-back',
  about: 'most machines are set back by different amounts; none gives its store up, and a recovery loses no write',
  world: (pick) => {
    const nodes = 2 * pick(1, 2) + 1
    const quick = { healthCheckIntervalMs: 1_000, repairLookMs: 1_000 }
    return { nodes, config: { ...quick, replicationFactor: nodes, hibernationTimeoutMs: pick(0, 1) * 1_500 } }
  },
  fewestPlaces: 4,
  play: (stage) => {
    const { world, registers, clients } = stage
    const { random, monitor } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    const hasLater = random.chance(0.5)
    const victims = random.shuffle(world.nodes).slice(random.integer(1, Math.floor(world.nodes.length / 2)))
    const copies = victims.map((victim, at) => {
      const copy = victim.snapshot()
      if (hasLater && at === 0) clients.ensure(LATER)
      const durationMs = random.between(...BETWEEN_COPIES_MS)
      registers.query(names[0], 'write')
      registers.load(names.slice(0, 2), durationMs, random.between(150, 2_000))
      world.run(durationMs)
      return { victim, copy }
    })
    world.runUntil(() => registers.open === 0 && clients.allDone, QUERIES_MS)
    world.run(BETWEEN_COPIES_MS[0])
    const ledgers = [...names, LATER].map((name) => world.fabric.record(world.clusterIdOf(name) ?? ''))
    for (const node of world.nodes) node.crash(1)
    for (const { victim, copy } of copies) victim.setBack(copy)
    for (const ledger of ledgers) ledger?.setBack(victims.map(({ peerId }) => peerId))
    const incarnations = (): string => world.nodes.map(({ incarnation }) => incarnation).join()
    const before = incarnations()
    // A majority of old disks cannot notice anything without a newer one.
    for (const node of world.nodes)
      world.schedule.after(victims.includes(node) ? random.between(500, 1_500) : 50, () => node.start())
    world.run(random.between(5_000, 15_000))
    if (incarnations() !== before)
      monitor.fail('I5 majority', 'a node gave its store up, although no majority can admit it')
    if (askOperator(stage, random.pick(world.nodes), { kind: 'recoverNetwork' })) expectRecovery(stage, hasLater)
  },
}

const expectRecovery = (stage: Stage, hasLater: boolean): void => {
  const { world, registers } = stage
  if (!world.runUntil(() => world.nodes.every(({ core }) => core?.mayVote === true), RECOVERED_MS))
    world.monitor.fail('liveness', `not all nodes vote ${RECOVERED_MS} ms after the recovery`)
  world.run(2_000)
  const states = Object.values(world.nodes[0]?.core?.table.database(LATER)?.replicas ?? {})
  if (hasLater && states.filter(({ value }) => value.status === 'lost').length > states.length / 2)
    recover(stage, LATER, [])
  world.run(QUERIES_MS)
  const recoveredMs = world.nowMs
  for (const name of hasLater ? [...names, LATER] : names) registers.query(name, 'write')
  world.run(QUERIES_MS)
  registers.expectNoFailure('the network was recovered', recoveredMs)
}
