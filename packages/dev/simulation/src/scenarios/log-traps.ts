import type { Scenario, Stage } from '../scenario.js'
import type { ModelLog } from '../shared/model-log.js'
import { comeToRest } from '../shared/shared-rest.js'
import type { SharedWorld } from '../shared/shared-world.js'
import type { SimNode } from '../sim-node.js'
import { begin, NAMES, worldOf } from './log-stage.js'

/** One database on all nodes. The writer and its `allies` are a bare majority; the `others` are the rest. */
interface Cast {
  readonly stage: Stage
  readonly shared: SharedWorld
  readonly log: ModelLog
  readonly name: string
  readonly writer: SimNode
  readonly allies: readonly SimNode[]
  readonly others: readonly SimNode[]
}

/** Writes that enter at the writer's node, one after the other. */
const write = ({ stage: { world, registers }, name, writer }: Cast, count: number): void => {
  for (let left = count; left > 0; left -= 1) {
    registers.query(name, 'write', [writer])
    world.run(world.random.between(30, 120))
  }
}

const wakeAt = ({ name }: Cast, nodes: readonly SimNode[]): void => {
  for (const node of nodes) node.dispatch({ type: 'queryHeld', name })
}

/** These nodes see neither the entries nor the requests for pledges. */
const leaveOut = ({ stage: { world }, writer, allies }: Cast, nodes: readonly SimNode[]): void => {
  for (const node of nodes) for (const { peerId } of [writer, ...allies]) world.network.block(peerId, node.peerId)
}

/** All other replicas wake, and the writer's coordinator does not hear of it. The writer may miss their closes too, or they may restart first. */
const wakeBehindTheWriter = (cast: Cast): void => {
  const { stage, shared, writer, allies, others } = cast
  const { world } = stage
  const rest = [...allies, ...others]
  write(cast, 3)
  world.network.drops = (to) => to === writer.peerId
  if (world.random.chance(0.5)) shared.deaf = writer.peerId
  const restarts = world.random.chance(0.4)
  if (restarts) {
    shared.deaf = writer.peerId
    for (const node of rest) {
      node.crash(1)
      node.start()
    }
  }
  for (let round = 0; round < (restarts ? 40 : 8); round += 1) {
    wakeAt(cast, rest)
    write(cast, 1)
    world.run(world.random.between(0, restarts ? 100 : 500))
  }
}

/** A node misses more than the log keeps, returns, and is the writer before it has caught up. */
const returnAsWriter = (cast: Cast): void => {
  const { stage, shared, log, others } = cast
  const [absent = cast.writer] = others
  leaveOut(cast, others)
  for (let left = 80; left > 0 && log.trimmed <= (log.memberOf(absent)?.visible ?? 0); left -= 5) write(cast, 5)
  // Only deleted entries have deltas of the database.
  for (let left = 80, last = log.entries.length; left > 0 && log.trimmed < last; left -= 5)
    write({ ...cast, name: 'app_filler' }, 5)
  shared.fetchMs = 5_000
  log.favourite = absent
  stage.world.network.heal()
  write({ ...cast, writer: absent }, 15)
}

/** The allies pledge, cannot append, and then wake with the replicas that know nothing of the deltas. */
const wakeWithoutDeltas = (cast: Cast): void => {
  const { stage, shared, allies, others } = cast
  const { world } = stage
  leaveOut(cast, others)
  write(cast, 2)
  world.run(world.random.between(0, 2_000))
  shared.fetchMs = 5_000
  for (const node of allies) shared.shellOf(node)?.sleepers.refuse(cast.name, world.random.between(1_000, 6_000))
  write(cast, 3)
  world.run(world.random.between(0, 3_000))
  if (world.random.chance(0.5)) cast.writer.pause()
  for (const ally of allies) for (const { peerId } of others) world.network.unblock(ally.peerId, peerId)
  for (let round = 0; round < 6; round += 1) {
    wakeAt(cast, [...allies, ...others])
    world.run(500)
  }
}

/** The writer freezes or is cut off with an entry on its way, which arrives when another node leads. */
const strandAnEntry = (cast: Cast): void => {
  const { stage, log, writer, allies, others } = cast
  const { world } = stage
  const stranded: (() => void)[] = []
  write(cast, 2)
  log.stranded = stranded
  write(cast, 1)
  log.stranded = undefined
  log.favourite = allies[0]
  if (world.random.chance(0.3)) writer.pause()
  else for (const { peerId } of [...allies, ...others]) world.network.block(writer.peerId, peerId)
  for (const arrive of stranded) world.schedule.after(world.random.between(50, world.random.pick([300, 5_000])), arrive)
  for (let round = 0; round < 6; round += 1) {
    log.wake()
    world.run(1_000)
  }
  write({ ...cast, writer: log.favourite ?? writer }, 2)
}

const TRAPS = [wakeBehindTheWriter, returnAsWriter, wakeWithoutDeltas, strandAnEntry]

export const logTraps: Scenario = {
  name: 'log-traps',
  about:
    'replicas wake behind the writer or without its deltas, a writer loses sight of its entry, and a node that has missed entries becomes the writer',
  heals: false,
  world: worldOf([3, 3, 5], 0, false),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random } = world
    // The traps need pledges that stand.
    const shared = begin(stage, [...NAMES, 'app_filler'], { shiftIdleMs: 5_000, pledgesMax: 100 })
    registers.query('app_filler', 'write')
    world.run(7_000)
    for (const name of NAMES) {
      const [[log], [writer, ...rest]] = [shared.logs, random.shuffle(world.nodes)]
      if (log === undefined || writer === undefined || !world.plan.admits('fault')) continue
      log.favourite = writer
      log.wake()
      world.run(500)
      const [allies, others] = [rest.slice(0, rest.length / 2), rest.slice(rest.length / 2)]
      random.pick(TRAPS)({ stage, shared, log, name, writer, allies, others })
      world.network.drops = () => false
      Object.assign(shared, { deaf: undefined, fetchMs: 60 })
      faults.mend()
      registers.load([name], 1_000, 100)
      world.run(random.between(3_000, 9_000))
    }
    comeToRest(stage, shared)
  },
}
