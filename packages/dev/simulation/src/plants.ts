import type { CoordinatorEffect } from '@dbcluster/coordinator'
import { COPY_FAULTS } from './copy-plants.js'
import { DAMAGE_FAULTS } from './damage-plants.js'
import { type RunReport, SCENARIOS, type Simulator } from './run.js'
import type { Sabotage } from './sabotage.js'
import { FEWER_FOUNDERS } from './scenarios/equal-nodes.js'
import { SHARED_LOG_FAULTS } from './shared/shared-plants.js'

/** A fault of the code, and the run that finds it. */
export interface Plant {
  readonly name: string
  /** The promise that is found broken: how the violation begins. */
  readonly breaks: string
  readonly scenario: string
  /** Where the search begins; the fault is found within {@link PLANT_SEEDS} seeds from there. */
  readonly seed: number
  readonly sabotage: Sabotage
}

/** Seeds that are tried for each: code that changes moves the run that shows a fault. */
export const PLANT_SEEDS = 30

/** Puts others in the place of some effects. */
const instead = (replace: (effect: CoordinatorEffect) => readonly CoordinatorEffect[] | undefined): Sabotage => ({
  effects: (_node, effects) => effects.flatMap((effect) => replace(effect) ?? [effect]),
})

/** One fault or more for each of the design's invariants I1 to I10, I15 and I17. */
export const PLANTS: readonly Plant[] = [
  {
    name: 'every vote is counted twice, as another member’s too',
    breaks: 'I1 ',
    scenario: 'fading-memory',
    seed: 1,
    sabotage: {
      events: (node, event) => {
        if (event.type !== 'messageReceived' || event.message.type !== 'DATABASE_CREATE_RESPONSE') return [event]
        const other = node.core?.roster?.members.find(({ peerId }) => peerId !== event.from)
        return other === undefined ? [event] : [event, { ...event, from: other.peerId }]
      },
    },
  },
  {
    name: 'a deletion is carried out without its vote on the guards',
    breaks: 'I15 ',
    scenario: 'guards',
    seed: 41,
    sabotage: instead((effect) => {
      if (effect.type !== 'send' || effect.message.type !== 'DATABASE_END_PROPOSE') return undefined
      const { ballot: _, step: __, ...about } = effect.message
      return [{ ...effect, message: { ...about, type: 'DATABASE_DELETE_REQUEST' } }]
    }),
  },
  {
    name: 'votes leave before they are on disk',
    breaks: 'durable first',
    scenario: 'plain',
    seed: 1,
    sabotage: {
      effects: (_node, effects) => [
        ...effects.filter(({ type }) => type !== 'persist'),
        ...effects.filter(({ type }) => type === 'persist'),
      ],
    },
  },
  {
    name: 'NodeB takes in no news of what was deleted',
    breaks: 'I2 convergence',
    scenario: 'delete-storm',
    seed: 1,
    sabotage: {
      events: (node, event) => {
        if (event.type !== 'messageReceived') return [event]
        const { message } = event
        const voted = message.type === 'DATABASE_END_VOTE' ? [message.record] : []
        const records = message.type === 'METADATA_UPDATE' ? message.records : voted
        const isEnd = records.some((record) => record.kind === 'database' && record.deleted)
        return node.peerId === 'NodeB' && isEnd ? [] : [event]
      },
    },
  },
  {
    name: 'a directory that is older than it should be passes for the current one',
    breaks: 'I3 old copy',
    scenario: 'lost-directories',
    seed: 1,
    sabotage: {
      effects: (node, effects) => {
        for (const effect of effects) if (effect.type === 'startReplica') node.machine.forgetMark(effect.name)
        return effects
      },
    },
  },
  {
    name: 'a replica that slept is made a cluster of its own when it wakes',
    breaks: 'I6 recovery',
    scenario: 'sleep-cycles',
    seed: 1,
    sabotage: instead((effect) => {
      if (effect.type !== 'startReplica' || effect.start.kind !== 'restart') return undefined
      return [{ ...effect, start: { kind: 'recover' } }]
    }),
  },
  {
    name: 'a replica that goes on alone keeps the name that the others know it by',
    breaks: 'I6 recovery',
    scenario: 'recovery',
    seed: 1,
    sabotage: instead((effect) => {
      if (effect.type !== 'startReplica' || effect.start.kind !== 'recover') return undefined
      const { recovery: _, ...nameless } = effect
      return [nameless]
    }),
  },
  {
    name: 'the process of a replica that gives its place up is not stopped',
    breaks: 'I10 max_awake',
    scenario: 'crowd',
    seed: 1,
    sabotage: {
      effects: (node, effects) => {
        for (const effect of effects) if (effect.type === 'sleepReplica') node.machine.immortal.add(effect.name)
        return effects
      },
    },
  },
  {
    name: 'the order to recover a database never reaches the survivor',
    breaks: 'liveness recovery',
    scenario: 'recovery',
    seed: 1,
    sabotage: instead((effect) =>
      effect.type === 'send' && effect.message.type === 'DATABASE_RECOVER_DO' ? [] : undefined,
    ),
  },
  {
    name: 'a replica that starts again forgets whether anybody still counts it in',
    breaks: 'I5 disowned',
    scenario: 'queries',
    seed: 1,
    sabotage: instead((effect) =>
      effect.type === 'startReplica' && effect.start.kind === 'restart'
        ? [{ type: 'removeReplica', name: effect.name, clusterId: effect.decree.clusterId, reason: 'unknown' }]
        : undefined,
    ),
  },
  {
    name: 'a gate that does not close says it did',
    breaks: 'queries',
    scenario: 'sleep-cycles',
    seed: 1,
    sabotage: {
      events: (node, event) => {
        if (event.type !== 'answered' || event.question.type !== 'holdQueries') return [event]
        node.gates.open(event.question.name, { woke: false })
        return [event.answer === 'busy' ? { ...event, answer: undefined } : event]
      },
    },
  },
  {
    name: 'the gate never reports waiting queries',
    breaks: 'queries',
    scenario: 'sleep-cycles',
    seed: 1,
    sabotage: { events: (_node, event) => (event.type === 'queryHeld' ? [] : [event]) },
  },
  {
    name: 'a replica that fell asleep thinks that a query waits',
    breaks: 'I7 sleeps',
    scenario: 'sleep-cycles',
    seed: 1,
    sabotage: {
      events: (_node, event) =>
        event.type === 'answered' && event.question.type === 'sleepReplica'
          ? [event, { type: 'queryHeld', name: event.question.name }]
          : [event],
    },
  },
  {
    name: 'the file of a replica that sleeps is read without asking the others',
    breaks: 'I4 lost write',
    scenario: 'sleeping-reads',
    seed: 1,
    sabotage: {
      effects: (node, effects) =>
        effects.map((effect) => {
          if (effect.type !== 'answer' || !effect.result.ok || !('proof' in effect.result)) return effect
          const [name = ''] = effect.askId.split('/')
          const { stopped } = node.core?.ownReplica(name) ?? {}
          return stopped === undefined ? effect : { ...effect, result: { ok: true, proof: stopped } }
        }),
    },
  },
  {
    name: 'ports of offers that nobody took stay leased',
    breaks: 'I8 ports',
    scenario: 'plain',
    seed: 1,
    sabotage: {
      // Those that a replica takes are its own right afterwards.
      effects: (_node, effects) =>
        effects.filter(({ type }, at) => type !== 'releasePorts' || effects[at + 1]?.type === 'keepPorts'),
    },
  },
  {
    name: 'a node takes an address that another replica has had',
    breaks: 'I4 one address',
    scenario: 'shared-host',
    seed: 1,
    sabotage: {
      effects: (_node, effects) =>
        effects.map((effect) => {
          if (effect.type !== 'startReplica' || effect.start.kind !== 'restart') return effect
          const other = effect.start.voters?.find(({ id }) => id !== effect.assignment.raftId)?.address.split(':')
          const raftPort = other?.[0] === effect.assignment.host ? Number(other[1]) : effect.assignment.raftPort
          return { ...effect, assignment: { ...effect.assignment, raftPort } }
        }),
    },
  },
  {
    name: 'ports are taken from a sleeper whose snapshot lacks its voters',
    breaks: 'I8 ports',
    scenario: 'few-ports',
    seed: 1,
    sabotage: {
      // A later snapshot would hide the fault.
      effects: (node, effects) => {
        if (node.peerId === 'NodeB') node.machine.temper.snapshotFailure = 1
        return effects
      },
      events: (node, event) => {
        if (event.type !== 'answered' || event.question.type !== 'checkSnapshot') return [event]
        const directory = node.machine.directory(event.question.name)
        // As after a change of voters, only the log has them.
        if (directory !== undefined && node.peerId === 'NodeB') directory.snapshotIndex = 0
        return [{ type: 'answered', question: event.question, answer: true }]
      },
    },
  },
  {
    name: 'a replica that sleeps keeps its process',
    breaks: 'I8 processes',
    scenario: 'stolen-homes',
    seed: 1,
    sabotage: {
      effects: (node, effects) => {
        for (const effect of effects) if (effect.type === 'sleepReplica') node.machine.immortal.add(effect.name)
        return effects
      },
    },
  },
  {
    name: 'a write is answered before it is committed',
    breaks: 'I4 lost write',
    scenario: 'queries',
    seed: 1,
    sabotage: { answersEarly: true },
  },
  {
    name: 'digests are compared all the time',
    breaks: 'I9 calm',
    scenario: 'plain',
    seed: 1,
    sabotage: instead((effect) =>
      effect.type === 'send' && effect.message.type === 'METADATA_DIGEST'
        ? Array.from({ length: 200 }, () => effect)
        : undefined,
    ),
  },
  {
    name: 'a majority of the founders is enough',
    breaks: 'one network',
    scenario: 'founding-storm',
    seed: 1,
    sabotage: FEWER_FOUNDERS,
  },
  ...Object.entries(COPY_FAULTS).map(([name, sabotage]) => ({
    name,
    breaks: 'I4 ',
    scenario: 'copy-splits',
    seed: 1,
    sabotage,
  })),
  ...DAMAGE_FAULTS.map((fault) => ({ ...fault, scenario: 'flipped-bits', seed: 1 })),
  ...SHARED_LOG_FAULTS,
]

/** The first run of this scenario in which a planted fault shows, if one of the next seeds has it. */
export const findPlant = (
  simulate: Simulator,
  { scenario, seed, sabotage }: Pick<Plant, 'scenario' | 'seed' | 'sabotage'>,
): RunReport | undefined => {
  const play = SCENARIOS.get(scenario)
  if (play === undefined) return undefined
  for (let next = seed; next < seed + PLANT_SEEDS; next += 1) {
    const report = simulate(play, next, { sabotage })
    if (report.violation !== undefined) return report
  }
  return undefined
}
