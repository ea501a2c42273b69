import { effectiveReplicas, wantedReplicas } from '@dbcluster/metadata'
import { DamageChecks } from '../checks/damage.js'
import { notWhole } from '../checks/quiet.js'
import type { Directory } from '../model/directory.js'
import { isDamaged } from '../model/harm.js'
import type { Scenario, Stage } from '../scenario.js'
import type { World } from '../world.js'
import { holdersOf, moveAway } from './copies.js'
import { createAll } from './create-all.js'

const NAMES = ['app_busy', 'app_rare', 'app_idle']
const STORM_MS = 40_000
/** Longer than the pauses after failed repairs, and than a caller waits for the hashes of others. */
const PEACE_MS = 120_000

/** Three or five replicas, and up to two more nodes. */
const damageWorld: Scenario['world'] = (pick) => {
  const replicationFactor = pick(0, 3) === 0 ? 5 : 3
  const config = { healthCheckIntervalMs: 1_000, hibernationTimeoutMs: 1_500, balance: false, createOnMajority: false }
  return { nodes: replicationFactor + pick(0, 2), config: { ...config, replicationFactor } }
}

export const flippedBits: Scenario = {
  name: 'flipped-bits',
  about: 'bits flip in one replica at a time, asleep or awake, while callers verify, replicas move and nodes fail',
  world: damageWorld,
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random } = world
    const checks = begin(stage)
    registers.load(['app_busy'], STORM_MS, 400)
    registers.load(['app_rare'], STORM_MS, 4_000)
    if (random.chance(0.7))
      faults.rage(STORM_MS, 3_000, { crash: 2, crashInside: 1, pause: 1, partition: 1, storm: 1, killReplica: 1 })
    for (const untilMs = world.nowMs + STORM_MS; world.nowMs < untilMs; world.run(random.between(10, 600))) {
      const name = random.pick(NAMES)
      const [node] = random.shuffle(holdersOf(world, name))
      const directory = node?.machine.directory(name)
      if (node === undefined || directory === undefined) continue
      if (random.chance(0.3) && isSound(world, name) && world.plan.admits('fault')) flip(world, checks, directory)
      else if (random.chance(0.1)) moveAway(stage, name, node)
      else checks.verify(node, name, random.chance(0.5) ? undefined : random.pick(['routine', 'now'] as const))
    }
    scrubInPeace(stage, checks)
  },
}

export const damagedTogether: Scenario = {
  name: 'damaged-together',
  about: 'the Raft state of all replicas of a sleeping database is damaged; they keep it and serve',
  world: damageWorld,
  play: (stage) => {
    const { world, registers } = stage
    const { random } = world
    const checks = begin(stage)
    for (const name of NAMES) registers.query(name, 'write')
    world.run(15_000)
    const sleepers = NAMES.map((name) => directoriesOf(world, name)).filter((all) => all.every((one) => one.stopRecord))
    for (const directory of sleepers.flat()) {
      directory.harm = { place: 'state', sinceMs: world.nowMs }
      checks.onStruck(directory)
    }
    registers.load(NAMES, 10_000, 1_000)
    for (let count = 0; count < 40; count += 1) {
      checks.verify(random.pick(world.nodes), random.pick(NAMES))
      world.run(random.between(10, 500))
    }
    checks.awaitAnswers(PEACE_MS)
  },
}

const begin = (stage: Stage): DamageChecks => {
  for (const { machine } of stage.world.nodes) machine.temper.verifies = true
  stage.world.boot(stage.world.nodes.length)
  stage.clients.wakes = false
  createAll(stage, NAMES)
  return new DamageChecks(stage.world)
}

const directoriesOf = (world: World, name: string): readonly Directory[] =>
  world.nodes.flatMap(({ machine }) => machine.directory(name) ?? [])

/** Whether all replicas of a database are there, and none is damaged. Damage to a majority is not survived. */
const isSound = (world: World, name: string): boolean => {
  const record = world.working()[0]?.core?.usable(name)
  if (record === undefined || notWhole(world, record) !== undefined) return false
  const directories = directoriesOf(world, name)
  const present = effectiveReplicas(record).filter(({ raftId }) => directories.some((one) => one.raftId === raftId))
  return present.length >= wantedReplicas(record) && !directories.some(isDamaged)
}

/** Only a sleeping replica has checksums. In an awake one, a write may take the bit into both twins, or it may hit free space. */
const flip = (world: World, checks: DamageChecks, directory: Directory): void => {
  const { random, monitor, nowMs } = world
  const isAsleep = directory.stopRecord !== undefined
  const place = random.pick(isAsleep ? (['twin', 'state', 'rows'] as const) : (['twin', 'write', 'slack'] as const))
  monitor.trace(() => `${directory.raftId} *** a bit of ${directory.clusterId} flips: ${place}`)
  if (place === 'slack') directory.slack = random.integer(1, 99)
  else if (place === 'write') directory.log.flip = random.integer(1, 999)
  else directory.harm = { place, sinceMs: nowMs }
  if (place !== 'slack' && !(isAsleep && place === 'twin')) checks.onStruck(directory)
}

/** Once everything works, one scrub of each replica leaves none that is damaged. */
const scrubInPeace = ({ world, faults }: Stage, checks: DamageChecks): void => {
  faults.mend()
  checks.awaitAnswers(PEACE_MS)
  world.run(30_000)
  for (const name of NAMES) for (const node of holdersOf(world, name)) checks.verify(node, name, 'now')
  checks.awaitAnswers(PEACE_MS)
  if (!checks.verdicts.has('sound')) world.monitor.fail('I17 repaired', 'no replica was ever found sound')
  const damaged = (): string | undefined =>
    NAMES.find((name) => directoriesOf(world, name).some((one) => isDamaged(one) && !checks.isMisled(one)))
  if (!world.runUntil(() => damaged() === undefined, PEACE_MS))
    world.monitor.fail('I17 repaired', `${damaged()} has a damaged replica ${PEACE_MS} ms after a scrub`)
}
