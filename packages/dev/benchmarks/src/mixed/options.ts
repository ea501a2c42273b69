import { resolve } from 'node:path'
import { chosen, OptionError, positive, positiveInteger, refuseOthers } from '../throughput/options.js'
import { ROW_NAMES, type Sizes } from './rows.js'

const DEFAULTS = { databases: '20', led: '30', awake: '60', seconds: '5', 'warm-up': '15' }

/** Options of the command line, as `parseArgs` takes them. */
export const MIXED_OPTIONS = {
  rows: { type: 'string' },
  alone: { type: 'boolean' },
  databases: { type: 'string' },
  led: { type: 'string' },
  awake: { type: 'string' },
  seconds: { type: 'string' },
  'warm-up': { type: 'string' },
  profile: { type: 'string' },
  json: { type: 'string' },
  plot: { type: 'string' },
  from: { type: 'string' },
} as const

/** Their section of `--help`. */
export const MIXED_USAGE = `Of mixed, which exits with 1 when a measurement fails:
  --rows ${ROW_NAMES.join(',')}
  --alone           measures no baselines
  --databases N     databases of the rows 1, 2, 3 and 8 (${DEFAULTS.databases})
  --led N           busy databases that the lost node leads in row 7 (${DEFAULTS.led})
  --awake N         databases of row 9 (${DEFAULTS.awake})
  --seconds N       the measured time of each turn (${DEFAULTS.seconds})
  --warm-up N       seconds of each load before its first turn (${DEFAULTS['warm-up']})
  --profile DIR     writes a CPU profile of each turn there, for each node and serving process
  --json FILE       saves all turns
  --plot FILE.svg   draws the rows 1, 2 and 3
  --from FILE       reports and draws what --json has saved, and measures nothing`

/** The options as they were given. */
export type MixedValues = { readonly [K in keyof typeof MIXED_OPTIONS]?: K extends 'alone' ? boolean : string }

/** What is measured. {@link MIXED_USAGE} explains the fields. */
export interface Plan extends Sizes {
  readonly rows: readonly (typeof ROW_NAMES)[number][]
  readonly isAlone: boolean
  readonly rounds: number
  readonly seconds: number
  readonly warmUpSeconds: number
}

/** The plan, and absolute paths. */
export interface MixedConfig extends Readonly<Record<'profile' | 'json' | 'plot' | 'from', string | undefined>> {
  readonly plan: Plan
}

/** @throws OptionError for a value that means nothing, and for an option of another benchmark */
export const mixedConfig = (rounds: number, values: MixedValues): MixedConfig => {
  refuseOthers('mixed', [...Object.keys(MIXED_OPTIONS), 'runs', 'rounds'], values)
  if (values.plot?.endsWith('.svg') === false)
    throw new OptionError(`--plot ${values.plot}: a file that ends in .svg is expected`)
  const pathOf = (option: Exclude<keyof MixedConfig, 'plan'>): string | undefined => {
    const path = values[option]
    if (path === '') throw new OptionError(`--${option}: a path is expected`)
    // pnpm runs the command in the directory of this package.
    return path && resolve(process.env.INIT_CWD ?? '', path)
  }
  const given = { ...DEFAULTS, ...values }
  const plan = {
    rows: chosen('rows', ROW_NAMES, given.rows),
    isAlone: given.alone === true,
    databases: positiveInteger('databases', given.databases),
    led: positiveInteger('led', given.led),
    awake: positiveInteger('awake', given.awake),
    rounds,
    seconds: positive('seconds', given.seconds),
    warmUpSeconds: positive('warm-up', given['warm-up']),
  }
  return { plan, profile: pathOf('profile'), json: pathOf('json'), plot: pathOf('plot'), from: pathOf('from') }
}
