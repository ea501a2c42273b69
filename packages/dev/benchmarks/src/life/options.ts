import { resolve } from 'node:path'
import { chosen, positiveInteger, refuseOthers } from '../throughput/options.js'

const ROW_NAMES = ['signup', 'first', 'wake', 'repair'] as const
const DEFAULT_COUNT = 10

/** Options of the command line, as `parseArgs` takes them. */
export const LIFE_OPTIONS = {
  rows: { type: 'string' },
  count: { type: 'string' },
  'at-once': { type: 'string' },
  against: { type: 'string' },
  profile: { type: 'string' },
} as const

/** Their section of `--help`. */
export const LIFE_USAGE = `Of life, which exits with 1 when a measurement fails:
  --rows ${ROW_NAMES.join(',')}
  --count N         databases in each turn (${DEFAULT_COUNT}); signup and repair take 20 times as many
  --at-once N       requests at the same moment (1). More share the nodes' heartbeats, and take longer
  --against DIR     adds the nodes of another built checkout, which take turns with these
  --profile DIR     writes a CPU profile of each measured turn there, for each node`

/** The options as they were given. */
export type LifeValues = { readonly [K in keyof typeof LIFE_OPTIONS]?: string }

/** An operation that can be measured by itself. */
export type RowName = (typeof ROW_NAMES)[number]

/** What is measured. {@link LIFE_USAGE} explains the fields. */
export interface LifeConfig {
  readonly rows: readonly RowName[]
  readonly rounds: number
  readonly count: number
  readonly atOnce: number
  readonly against: string | undefined
  readonly profile: string | undefined
}

/** @throws OptionError for a value that means nothing, and for an option of another benchmark */
export const lifeConfig = (rounds: number, values: LifeValues): LifeConfig => {
  refuseOthers('life', [...Object.keys(LIFE_OPTIONS), 'runs', 'rounds'], values)
  // pnpm runs the command in the directory of this package.
  const pathOf = (path?: string): string | undefined => path && resolve(process.env.INIT_CWD ?? '', path)
  return {
    rows: chosen('rows', ROW_NAMES, values.rows),
    rounds,
    count: positiveInteger('count', values.count ?? DEFAULT_COUNT),
    atOnce: positiveInteger('at-once', values['at-once'] ?? 1),
    against: pathOf(values.against),
    profile: pathOf(values.profile),
  }
}
