import { TARGETS, type TargetName } from './targets.js'
import { WORKLOADS, type WorkloadName } from './workloads.js'

/** Options of the command line, as `parseArgs` takes them. */
export const THROUGHPUT_OPTIONS = {
  quick: { type: 'boolean' },
  seconds: { type: 'string' },
  connections: { type: 'string' },
  workloads: { type: 'string' },
  targets: { type: 'string' },
  profile: { type: 'string' },
} as const

/** The same as they were given. */
export interface ThroughputValues {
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
  readonly connections: readonly number[]
  readonly workloads: readonly WorkloadName[]
  readonly targets: readonly TargetName[]
}

/** @throws Error for a value that means nothing */
export const throughputConfig = (values: ThroughputValues): ThroughputConfig => {
  const quick = values.quick === true
  return {
    seconds: positive('seconds', values.seconds ?? (quick ? '1' : '2')),
    connections: (values.connections ?? (quick ? '1,64' : '1,64,256'))
      .split(',')
      .map((text) => positive('connections', text)),
    workloads: chosen('workloads', WORKLOADS, values.workloads ?? (quick ? 'key,insert' : undefined)),
    targets: chosen('targets', TARGETS, values.targets ?? (quick ? 'rqlited,node' : undefined)),
  }
}

const positive = (option: string, text: string): number => {
  const value = Number(text)
  if (value > 0) return value
  throw new Error(`--${option} ${text}: a positive number is expected`)
}

const chosen = <Name extends string>(option: string, all: Readonly<Record<Name, unknown>>, text?: string): Name[] => {
  const names = Object.keys(all) as Name[]
  const wanted = text?.split(',') ?? names
  const unknown = wanted.find((name) => !Object.hasOwn(all, name))
  if (unknown !== undefined) throw new Error(`--${option} ${unknown}: there are ${names.join(', ')}`)
  return names.filter((name) => wanted.includes(name))
}
