import { chosen, positive } from '../throughput/options.js'

/** What can be measured by itself. */
export const SCALE_PARTS = ['start', 'idle', 'memory', 'scrape', 'list', 'create'] as const
export type ScalePart = (typeof SCALE_PARTS)[number]

/** Options of the command line, as `parseArgs` takes them. `--seconds` and `--profile` are shared with `throughput`. */
export const SCALE_OPTIONS = {
  parts: { type: 'string' },
  sleepers: { type: 'string' },
} as const

/** The same as they were given. */
export type ScaleValues = { readonly [K in keyof typeof SCALE_OPTIONS | 'seconds' | 'profile']?: string }

/** What is measured. */
export interface ScaleConfig {
  readonly parts: ReadonlySet<ScalePart>
  /** Sleeping replicas on each node of the full network. */
  readonly sleepers: number
  /** How long the idle nodes are measured. */
  readonly seconds: number
  /** Turns of each network with each request. */
  readonly rounds: number
  /** A directory for CPU profiles of the nodes. */
  readonly profile: string | undefined
}

/** One line of the report. Its ratio is `value` divided by `base`. */
export interface Figure {
  readonly title: string
  readonly base: number
  readonly value: number
  /** The highest ratio that is acceptable. Absent: there is none. */
  readonly target?: number
}

/** @throws Error for a value that means nothing */
export const scaleConfig = (rounds: number, values: ScaleValues): ScaleConfig => ({
  parts: new Set(
    chosen(
      'parts',
      Object.fromEntries(SCALE_PARTS.map((part) => [part, true])) as Record<ScalePart, true>,
      values.parts,
    ),
  ),
  sleepers: Math.ceil(positive('sleepers', values.sleepers ?? '10000')),
  seconds: positive('seconds', values.seconds ?? '60'),
  rounds,
  profile: values.profile,
})
