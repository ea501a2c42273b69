import { Processors } from '../model/processors.js'
import type { Scenario, Stage } from '../scenario.js'

/** The processor time of a start and of a stop, on one processor for each node. */
const WORK_MS = { start: 400, stop: 100 }
const CYCLES_PER_SECOND = 1_000 / (WORK_MS.start + WORK_MS.stop)
const CUSTOMERS = 60
const RUSH_MS = 24_000
/** A read may wait for one turn and one wake, but not for the queue. */
const READ_LIMIT_MS = 5_000

const namesOf = (app: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${app}_db${index}`)
const [MANY, OTHERS] = [namesOf('many', CUSTOMERS), namesOf('other', 3)]

/** Slow machines, and sleeping databases of two apps. */
const prepare = ({ world, clients }: Stage): void => {
  world.boot(world.nodes.length)
  clients.wakes = false
  for (const name of [...MANY, ...OTHERS]) clients.ensure(name)
  if (!world.runUntil(() => clients.allDone, 30_000)) world.monitor.fail('liveness', 'the creations took over 30 s')
  world.run(1_000)
  for (const { machine } of world.nodes) {
    machine.temper.startMs = { low: 0.75 * WORK_MS.start, high: 1.25 * WORK_MS.start }
    machine.temper.stopMs = { low: WORK_MS.stop, high: WORK_MS.stop }
    machine.temper.processors = new Processors(world.schedule, 1)
  }
}

/** Three times the writes that the machines can wake databases for, and a few writes of the other app. */
const rushIn = ({ world, registers }: Stage): void => {
  const { schedule, random } = world
  for (let atMs = 0; atMs < RUSH_MS; atMs += 1_000 / (3 * CYCLES_PER_SECOND))
    schedule.after(atMs, () => registers.query(random.pick(MANY), 'write'))
  for (const [index, name] of OTHERS.entries())
    schedule.after(((index + 1) * RUSH_MS) / 4, () => registers.query(name, 'write'))
}

const rushWorld: Scenario['world'] = (pick) => ({
  nodes: 3,
  ports: 2 * CUSTOMERS + 20,
  config: { maxAwake: pick(0, 1) === 0 ? 12 : 100, hibernationTimeoutMs: 2_000 },
})

/** More wakes are wanted than the processors manage. */
export const rush: Scenario = {
  name: 'rush',
  about:
    'writes want three times the wakes that the processors manage; wakes and reads go on, and another app is served',
  world: rushWorld,
  play: (stage) => {
    const { world, registers } = stage
    const { schedule, random, monitor } = world
    prepare(stage)
    rushIn(stage)
    for (let atMs = 0; atMs < RUSH_MS; atMs += 100)
      schedule.after(atMs, () => registers.query(random.pick(MANY), 'read'))
    const runs = (): number => world.node(0).machine.launches
    world.run(RUSH_MS / 2)
    const before = runs()
    world.run(RUSH_MS / 2)
    const rate = (runs() - before) / (RUSH_MS / 2_000)
    if (rate < 0.7 * CYCLES_PER_SECOND)
      monitor.fail('I10 turns', `${rate.toFixed(1)} of ${CYCLES_PER_SECOND} wakes a second`)
    world.run(13_000)
    if (registers.slowestReadMs > READ_LIMIT_MS)
      monitor.fail('I10 turns', `a read waited ${registers.slowestReadMs.toFixed(0)} ms`)
    const failed = registers.failures.find(({ query }) => query.value === undefined || OTHERS.includes(query.name))
    if (failed !== undefined)
      monitor.fail('I10 turns', `${failed.query.id} on ${failed.query.name} failed: ${failed.why}`)
  },
}

/** Half-woken databases and old reports must not hold the turns up. */
export const rushStorm: Scenario = {
  name: 'rush-storm',
  about: 'the same load while one node or all nodes die with their processes; wakes go on',
  world: rushWorld,
  play: (stage) => {
    const { world, registers } = stage
    const { random, monitor } = world
    prepare(stage)
    rushIn(stage)
    world.run(random.between(2_000, 8_000))
    const areAll = random.chance(0.5)
    const victims = areAll ? world.nodes : [random.pick(world.nodes)]
    for (const node of victims) node.crash(1)
    if (areAll) for (const node of victims) world.schedule.after(random.between(100, 2_000), () => node.start())
    world.run(8_000)
    const before = registers.answered
    world.run(8_000)
    const rate = (registers.answered - before) / 8
    if (rate < 0.4 * CYCLES_PER_SECOND) monitor.fail('I10 turns', `${rate.toFixed(1)} writes a second after the crash`)
    world.run(13_000)
  },
}
