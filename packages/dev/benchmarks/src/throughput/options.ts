import type { Cell } from './comparison.js'
import { goalOf } from './goals.js'
import { baselineOf, TARGET_NAMES, TARGETS } from './targets.js'
import { WORKLOADS } from './workloads.js'

/** A mistake on the command line. It is printed without a stack. */
export class OptionError extends Error {}

/** Options of the command line, as `parseArgs` takes them. */
export const THROUGHPUT_OPTIONS = {
  goals: { type: 'boolean' },
  quick: { type: 'boolean' },
  seconds: { type: 'string' },
  connections: { type: 'string' },
  workloads: { type: 'string' },
  targets: { type: 'string' },
  profile: { type: 'string' },
} as const

/** The same as they were given. */
export interface ThroughputValues {
  readonly goals?: boolean
  readonly quick?: boolean
  readonly seconds?: string
  readonly connections?: string
  readonly workloads?: string
  readonly targets?: string
  readonly profile?: string
}

/** What is measured. */
export interface ThroughputConfig {
  /** The measured time of each turn. */
  readonly seconds: number
  /** In the order of their turns: the cells that are compared follow each other. */
  readonly cells: readonly Cell[]
}

/** @throws OptionError for a value that means nothing, and for options that leave nothing to measure */
export const throughputConfig = (values: ThroughputValues): ThroughputConfig => {
  const { quick = false, goals = false } = values
  const counts = (values.connections ?? (quick || goals ? '1,64' : '1,64,256'))
    .split(',')
    .map((text) => positive('connections', text))
  const workloads = chosen('workloads', WORKLOADS, values.workloads ?? (quick ? 'key,insert' : undefined))
  const targets = chosen('targets', TARGETS, values.targets ?? (quick ? 'rqlited,node' : undefined))
  const cells = workloads.flatMap((workload) =>
    counts.flatMap((connections) => {
      const wanted = targets.map((target): Cell => ({ target, workload, connections })).filter(isPossible)
      return goals ? withBaselines(wanted.filter((cell) => goalOf(cell) !== undefined)) : wanted
    }),
  )
  if (cells.length === 0) throw new OptionError('these options leave nothing to measure: see --help')
  return { seconds: positive('seconds', values.seconds ?? (goals ? '0.7' : quick ? '1' : '2')), cells }
}

/** Only `mix5` is spread over all nodes. A libSQL client cannot choose the level of a read. */
const isPossible = ({ target, workload }: Cell): boolean => {
  const { role, way } = TARGETS[target]
  return (role === 'all') === (workload === 'mix5') && !(way === 'libsql' && workload === 'strong')
}

/** Adds both hand-started clusters in the role of each cell. @param cells of one workload and number of connections */
const withBaselines = (cells: readonly Cell[]): readonly Cell[] =>
  TARGET_NAMES.flatMap((target) => {
    const cell = cells.find((one) =>
      [one.target, baselineOf(one.target, 'bare'), baselineOf(one.target, 'plain')].includes(target),
    )
    return cell === undefined ? [] : [{ ...cell, target }]
  })

/** The number of an option. @throws OptionError unless it is above 0 */
export const positive = (option: string, text: string): number => {
  const value = Number(text)
  if (value > 0 && Number.isFinite(value)) return value
  throw new OptionError(`--${option} ${text}: a positive number is expected`)
}

/** The count of an option. @throws OptionError unless it is a whole number above 0 */
export const positiveInteger = (option: string, given: string | number): number => {
  const value = Number(given)
  if (Number.isInteger(value) && value > 0) return value
  throw new OptionError(`--${option} ${given}: a positive integer is expected`)
}

/** The names that an option lists; all without it. @throws OptionError for an unknown one */
export const chosen = <Name extends string>(
  option: string,
  all: Readonly<Record<Name, unknown>> | readonly Name[],
  text?: string,
): Name[] => {
  const names = (Array.isArray(all) ? all : Object.keys(all)) as Name[]
  const wanted = text?.split(',') ?? names
  const unknown = wanted.find((name) => !names.includes(name as Name))
  if (unknown !== undefined) throw new OptionError(`--${option} ${unknown}: there are ${names.join(', ')}`)
  return names.filter((name) => wanted.includes(name))
}

/** @throws OptionError for an option that this benchmark would ignore */
export const refuseOthers = (benchmark: string, known: readonly string[], values: object): void => {
  const foreign = Object.keys(values).find((name) => !known.includes(name))
  if (foreign !== undefined) throw new OptionError(`--${foreign} is not an option of ${benchmark}: see --help`)
}
