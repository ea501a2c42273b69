import { hasVotersInSnapshot } from '../model/directory.js'
import type { Scenario, Stage } from '../scenario.js'
import { createAll } from './create-all.js'

const namesOf = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `app_db${at}`)

/** More databases than ports, made one after the other. */
const createCrowd = (stage: Stage, count: number): readonly string[] => {
  stage.world.boot(stage.world.nodes.length)
  const names = namesOf(count)
  for (const name of names) createAll(stage, [name])
  return names
}

/** Writes to some databases at once, and waits for the answers. */
const writeSome = ({ world, registers }: Stage, names: readonly string[], count: number): void => {
  for (const name of world.random.shuffle(names).slice(0, count)) registers.query(name, 'write')
  world.runUntil(() => registers.open === 0, 13_000)
}

/** Nothing goes wrong but snapshots. */
export const fewPorts: Scenario = {
  name: 'few-ports',
  about: 'many more databases than ports wake in turn, and a node restarts; ports change hands, and no query fails',
  world: (pick) => ({
    nodes: pick(3, 4),
    ports: pick(4, 6),
    config: { replicationFactor: 3, maxAwake: 4, hibernationTimeoutMs: pick(300, 2_000) },
  }),
  play: (stage) => {
    const { world, registers } = stage
    const { random, monitor } = world
    const names = createCrowd(stage, 9)
    const snapshotFailure = random.pick([0, 0.1])
    for (const { machine } of world.nodes) machine.temper.snapshotFailure = snapshotFailure
    for (let round = 0; round < 8; round += 1) {
      writeSome(stage, names, 3)
      world.run(random.between(0, 2_500))
      if (round !== 4) continue
      const node = random.pick(world.nodes)
      node.crash(random.pick([0, 1]))
      node.start()
      world.run(3_000)
    }
    registers.expectNoFailure('only ports were few')
    for (const { machine } of world.nodes) machine.temper.snapshotFailure = 0
    const isFree = (): boolean =>
      world.nodes.every(
        ({ ports, machine }) =>
          ports.owners().length === 0 &&
          machine.directories().every((name) => hasVotersInSnapshot(machine.directory(name))),
      )
    if (!world.runUntil(isFree, 120_000))
      monitor.fail('I8 ports', `sleepers keep ports: ${world.nodes.map(({ ports }) => `[${ports.owners()}]`)}`)
  },
}

/** Several nodes choose among the same addresses. */
export const sharedHost: Scenario = {
  name: 'shared-host',
  about:
    'nodes share a host and its ports while replicas wake, move and are replaced under faults; no address has two owners',
  world: (pick) => ({
    nodes: pick(4, 5),
    hosts: pick(1, 2),
    ports: 40,
    config: { replicationFactor: 3, hibernationTimeoutMs: pick(300, 1_000), healthCheckIntervalMs: 1_000 },
  }),
  play: (stage) => {
    const { world, registers, faults, clients } = stage
    const { random } = world
    world.boot(world.nodes.length)
    const names = namesOf(2)
    // Two nodes may offer the same port, and then the creation takes another round.
    for (const name of names) clients.ensure(name)
    world.runUntil(() => clients.allDone, 25_000)
    // Other programs leave so few ports that the nodes often choose the same one.
    const scarce = Array.from({ length: 28 }, (_, at) => 5013 + at)
    faults.rage(30_000, random.between(1_500, 5_000), { crash: 1, crashInside: 1, partition: 1, oneWay: 1, trap: 2 })
    for (let round = 0; round < 8; round += 1) {
      for (const { machine } of world.nodes) {
        machine.giveBack()
        machine.steal([...scarce, ...(random.chance(0.7) ? machine.homes() : [])])
      }
      for (const name of names) registers.query(name, 'write')
      world.run(random.between(2_000, 5_000))
    }
  },
}

/** The node must take the new replica itself, although the old one has been at all of its ports. */
export const usedUpPorts: Scenario = {
  name: 'used-up-ports',
  about: 'a replica that has had every port of its node is lost, again and again; the same node replaces it each time',
  world: () => ({
    nodes: 3,
    ports: 3,
    config: { replicationFactor: 3, maxAwake: 3, hibernationTimeoutMs: 500, repairLookMs: 1_000 },
  }),
  play: (stage) => {
    const { world, registers } = stage
    const [name = ''] = createCrowd(stage, 1)
    const { machine } = world.random.pick(world.nodes)
    const all = [5001, 5002, 5003]
    const untilAsleep = (): boolean =>
      world.runUntil(() => world.nodes.every((node) => node.machine.running().length === 0), 60_000)
    for (let round = 0; round < 2; round += 1) {
      for (const free of all) {
        untilAsleep()
        machine.steal(all.filter((port) => port !== free))
        writeSome(stage, [name], 1)
        world.run(1_500)
        machine.giveBack()
      }
      untilAsleep()
      const lost = machine.directory(name)?.raftId
      machine.empty(name)
      writeSome(stage, [name], 1)
      const isReplaced = (): boolean => {
        const voters = world.fabric.record(world.clusterIdOf(name) ?? '')?.voters ?? []
        return voters.length === 3 && voters.every(({ id }) => id !== lost)
      }
      if (!world.runUntil(isReplaced, 200_000)) world.monitor.fail('liveness whole', `${lost} is not replaced`)
      world.run(10_000)
    }
    registers.expectNoFailure('a majority was always up')
  },
}
