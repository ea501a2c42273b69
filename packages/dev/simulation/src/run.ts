import { createNodeMessageChecker, type NodeMessage } from '@dbcluster/protocol'
import { Clients } from './clients.js'
import { Faults } from './faults.js'
import { Violation } from './monitor.js'
import { type Cuts, Plan } from './plan.js'
import { Random } from './random.js'
import { Registers } from './registers.js'
import { NO_SABOTAGE, type Sabotage } from './sabotage.js'
import type { Scenario } from './scenario.js'
import { newAddresses } from './scenarios/addresses.js'
import { bornAsleep, burst } from './scenarios/births.js'
import { duel, mayhem, pausedCoordinator } from './scenarios/coordinators.js'
import { copies, copyStorm } from './scenarios/copies.js'
import { copySplits } from './scenarios/copy-splits.js'
import { growth, plain, ten, thirty } from './scenarios/creation.js'
import { damagedTogether, flippedBits } from './scenarios/damage.js'
import { emptiedInTurn, founding, foundingStorm } from './scenarios/equal-nodes.js'
import { expiry } from './scenarios/expiry.js'
import { guards } from './scenarios/guards.js'
import { logEnds, logStays } from './scenarios/log-life.js'
import { lostMajority } from './scenarios/lost-majority.js'
import { onMajority, rollingCreations } from './scenarios/majority.js'
import { majoritySetBack } from './scenarios/majority-set-back.js'
import { fadingMemory, lostStore, rosters } from './scenarios/memory.js'
import { forgotten, operators } from './scenarios/operators.js'
import { balancing, repairQueue, zones } from './scenarios/placement.js'
import { busyCrowd, crowd, crowdStorm } from './scenarios/places.js'
import { fewPorts, sharedHost, usedUpPorts } from './scenarios/ports.js'
import { queries } from './scenarios/queries.js'
import { recovery } from './scenarios/recovery.js'
import { fullDisk, lostDirectories, replacement, setBack } from './scenarios/repair.js'
import { deleteStorm, givenUp, leftAlone, startFailures, tooFew } from './scenarios/replicas.js'
import { rush, rushStorm } from './scenarios/rush.js'
import { seedStorm, seeds } from './scenarios/seeds.js'
import { settings } from './scenarios/settings.js'
import { LOG_SCENARIOS } from './scenarios/shared-logs.js'
import { sleepCycles, sleepingReads, sleepStorm, stolenHomes, wakeStorm } from './scenarios/sleep.js'
import { settle } from './settle.js'
import { World } from './world.js'

/** Every scenario by its name. */
export const SCENARIOS: ReadonlyMap<string, Scenario> = new Map(
  [
    plain,
    thirty,
    ten,
    growth,
    founding,
    foundingStorm,
    emptiedInTurn,
    bornAsleep,
    burst,
    pausedCoordinator,
    duel,
    lostStore,
    fadingMemory,
    rosters,
    startFailures,
    deleteStorm,
    givenUp,
    leftAlone,
    tooFew,
    onMajority,
    rollingCreations,
    queries,
    sleepCycles,
    sleepStorm,
    sleepingReads,
    wakeStorm,
    crowd,
    busyCrowd,
    crowdStorm,
    rush,
    rushStorm,
    stolenHomes,
    newAddresses,
    fewPorts,
    sharedHost,
    usedUpPorts,
    replacement,
    lostDirectories,
    fullDisk,
    setBack,
    majoritySetBack,
    operators,
    forgotten,
    repairQueue,
    copies,
    copyStorm,
    copySplits,
    flippedBits,
    damagedTogether,
    balancing,
    zones,
    recovery,
    lostMajority,
    seeds,
    seedStorm,
    settings,
    expiry,
    guards,
    mayhem,
    ...LOG_SCENARIOS,
    logStays,
    logEnds,
  ].map((scenario) => [scenario.name, scenario]),
)

/** What a run was like. */
export interface RunReport {
  readonly scenario: string
  readonly seed: number
  readonly virtualMs: number
  readonly messages: number
  readonly requests: number
  readonly nodes: number
  /** Parts that the run is made of, those left out included. */
  readonly counts: Plan['counts']
  readonly violation?: string
}

/** How somebody else sees the same run. */
export const replayCommand = (scenario: string, seed: number): string =>
  `pnpm --filter @dbcluster/simulation replay -- --scenario ${scenario} --seed ${seed}`

/** What may be asked of one run. */
export interface RunOptions {
  readonly trace?: (line: string) => void
  /** Parts of the scenario that are left out. @default none */
  readonly cuts?: Cuts
  /** A fault planted in every node. @default none */
  readonly sabotage?: Sabotage
  /** Nodes instead of the scenario's own number. */
  readonly nodes?: number
}

/** Plays one scenario from one seed. The same two give the same run, whatever the machine. */
export type Simulator = (scenario: Scenario, seed: number, options?: RunOptions) => RunReport

/** A simulator keeps what is costly to make: the compiled schemas of the wire. */
export const createSimulator = (): Simulator => {
  const { is } = createNodeMessageChecker()
  return (scenario, seed, options = {}) => play(scenario, seed, { ...options, isWellFormed: is })
}

const play = (
  scenario: Scenario,
  seed: number,
  options: RunOptions & { readonly isWellFormed: (message: NodeMessage) => boolean },
): RunReport => {
  const { trace, isWellFormed, cuts, nodes, sabotage = NO_SABOTAGE } = options
  const dice = new Random(seed ^ 0x5bd1e995)
  const own = scenario.world((low, high) => dice.integer(low, high))
  const { fewestPlaces = 2 } = scenario
  const places = dice.chance(0.3) ? { maxAwake: fewestPlaces + dice.integer(0, 2) } : {}
  const config = { ...places, wakesAtOnce: 2 + (seed % 3), ...own.config }
  // In a third of the runs, each node has the setting or not.
  const differ = dice.chance(1 / 3) && own.config?.createOnMajority === undefined
  const configs = Array.from({ length: own.nodes }, () => (differ ? { createOnMajority: dice.chance(0.6) } : {}))
  const world = new World({
    configs,
    seed,
    isWellFormed,
    plan: new Plan(cuts),
    sabotage,
    ...own,
    config,
    nodes: nodes ?? own.nodes,
  })
  const stage = { world, clients: new Clients(world), faults: new Faults(world), registers: new Registers(world) }
  if (trace !== undefined) world.monitor.trace = (line) => trace(`${world.nowMs.toFixed(1).padStart(9)} ${line()}`)
  const violation = attempt(() => {
    scenario.play(stage)
    if (scenario.heals !== false) settle(stage, { allSucceed: scenario.allSucceed ?? true })
  })
  if (violation !== undefined) describe(world)
  return {
    scenario: scenario.name,
    seed,
    virtualMs: world.nowMs,
    messages: world.network.messages,
    requests: stage.clients.requests.length,
    nodes: world.nodes.length,
    counts: world.plan.counts,
    ...(violation === undefined ? {} : { violation }),
  }
}

/** How every rqlited stands, into the trace: what a finding is often about. */
const describe = (world: World): void => {
  for (const { peerId, machine } of world.nodes)
    for (const name of machine.running())
      world.monitor.trace(
        () => `${peerId} ${name} ${JSON.stringify({ at: machine.server(name)?.address, ...machine.sight(name) })}`,
      )
}

/** A broken promise is a finding; so is anything else the core throws. */
const attempt = (play: () => void): string | undefined => {
  try {
    play()
    return undefined
  } catch (error) {
    if (error instanceof Violation) return error.message
    return error instanceof Error ? (error.stack ?? error.message) : String(error)
  }
}
