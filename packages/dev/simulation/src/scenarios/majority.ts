import { effectiveReplicas } from '@dbcluster/metadata'
import type { Scenario } from '../scenario.js'
import type { World } from '../world.js'

/** Short intervals, so that a node which returns is seen within seconds. */
const quick = { healthCheckIntervalMs: 1_000, repairLookMs: 1_000 }
/** Time within which the repair adds the missing replicas after their nodes have returned. */
const REPAIRED_WITHIN_MS = 60_000

/** A reboot, and nothing else goes wrong. */
export const onMajority: Scenario = {
  name: 'on-majority',
  about:
    'a minority is down: only nodes with create_on_majority create, and the databases get the other replicas later, also asleep',
  fewestPlaces: 4,
  world: (pick) => {
    const nodes = 2 * pick(1, 2) + 1
    const config = { ...quick, replicationFactor: nodes, hibernationTimeoutMs: pick(0, 1) * 1_000 }
    return { nodes, config, configs: Array.from({ length: nodes }, () => ({ createOnMajority: pick(0, 2) > 0 })) }
  },
  play: ({ world, clients, faults, registers }) => {
    const { random, monitor, nodes } = world
    world.boot(nodes.length)
    // A node with an older roster would find the network too small.
    world.runUntil(() => nodes.every(({ core }) => core?.roster?.members.length === nodes.length), 10_000)
    const away = random.shuffle(nodes).slice(0, random.integer(1, Math.floor(nodes.length / 2)))
    for (const node of away) node.crash(1)
    faults.keepAbsent(away)
    world.run(3_000)
    clients.patient = false
    const names = world.working().flatMap((node) => {
      const request = clients.ensure(`app_${node.peerId.toLowerCase()}`, node)
      world.runUntil(() => request.done, 12_000)
      const { result, name } = request
      const isNamed = result?.ok === false && result.error.hint?.includes('database.create_on_majority') === true
      if (request.asks > 0 && !(node.config.createOnMajority ? result?.ok : isNamed))
        monitor.fail('refusal', `${node.peerId} answers ${name} with ${result?.ok || result?.error.message}`)
      return result?.ok ? name : []
    })
    clients.patient = true
    if (names.length > 0) registers.load(names, 4_000, random.between(50, 300))
    world.run(8_000)
    for (const node of away) faults.bringIn(node)
    // No query comes, so the repair has to wake those that sleep.
    if (!world.runUntil(() => names.every((name) => replicasOf(world, name) === nodes.length), REPAIRED_WITHIN_MS))
      monitor.fail('liveness whole', `${names} have ${names.map((name) => replicasOf(world, name))} replicas`)
  },
}

/** Customers sign up while the machines reboot one after the other. */
export const rollingCreations: Scenario = {
  name: 'rolling-creations',
  about:
    'databases are created, also from files, and written while nodes that differ in create_on_majority restart in turn',
  fewestPlaces: 3,
  world: (pick) => ({
    nodes: 3,
    config: { ...quick, replicationFactor: 3, hibernationTimeoutMs: pick(0, 1) * 1_500 },
    configs: [0, 1, 2].map(() => ({ createOnMajority: pick(0, 3) > 0 })),
  }),
  play: ({ world, clients, faults, registers }) => {
    const { random, schedule } = world
    world.boot(world.nodes.length)
    if (random.chance(0.6))
      faults.rage(20_000, random.between(1_000, 4_000), {
        ...{ crashInside: 1, pause: 1, partition: 2, oneWay: 1, storm: 1, disconnect: 1, trap: 3, killReplica: 1 },
      })
    for (const [turn, node] of random.shuffle(world.nodes).entries()) {
      const name = `app_db${turn}`
      // Several callers want the name, around the moment at which the node goes.
      for (let count = random.integer(1, 3); count > 0; count -= 1)
        schedule.after(random.between(0, 1_500), () =>
          random.chance(0.4) ? clients.seed(name, () => registers.contentFor(name)) : clients.ensure(name),
        )
      world.run(random.between(0, 1_000))
      node.crash(random.pick([0, 1]))
      faults.keepAbsent([node])
      world.run(2_000)
      if (world.clusterIdOf(name) !== undefined) registers.load([name], 10_000, random.between(100, 500))
      world.run(random.between(500, 4_000))
      faults.bringIn(node)
      world.run(random.between(100, 4_000))
    }
    world.run(10_000)
  },
}

const replicasOf = (world: World, name: string): number => {
  const record = world.working()[0]?.core?.table.database(name)
  return record === undefined ? 0 : effectiveReplicas(record).length
}
