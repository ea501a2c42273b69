import { resolve } from 'node:path'
import { chosen, OptionError, positive, positiveInteger, refuseOthers } from '../throughput/options.js'

/** Later parts use the databases of earlier ones. */
const PARTS = ['libsql', 'beside', 'joins', 'migrate'] as const
/** What can be measured by itself. */
export type ManyPart = (typeof PARTS)[number]

const DEFAULTS = { awake: '100', beside: '1,20,60', migrations: '200', seconds: '4' }

/** Options of the command line, as `parseArgs` takes them. */
export const MANY_OPTIONS = {
  parts: { type: 'string' },
  awake: { type: 'string' },
  beside: { type: 'string' },
  migrations: { type: 'string' },
  seconds: { type: 'string' },
  profile: { type: 'string' },
  plot: { type: 'string' },
  from: { type: 'string' },
} as const

/** Their section of `--help`. */
export const MANY_USAGE = `Of many, which exits with 1 when a part fails:
  --parts ${PARTS.join(',')}
  --awake N         databases of the part joins (${DEFAULTS.awake})
  --beside N,N      databases and bare clusters of the part beside (${DEFAULTS.beside})
  --migrations N    databases of the part migrate (${DEFAULTS.migrations})
  --seconds N       the measured time of each turn (${DEFAULTS.seconds})
  --profile DIR     writes CPU profiles of the nodes there
  --plot FILE.svg   draws the figures of the part beside
  --from FILE       with --plot: draws the saved output of one or more runs, and measures nothing`

/** The options as they were given. */
export type ManyValues = { readonly [K in keyof typeof MANY_OPTIONS]?: string }

/** What is measured. {@link MANY_USAGE} explains the fields. */
export interface ManyConfig {
  readonly parts: readonly ManyPart[]
  readonly awake: number
  readonly beside: readonly number[]
  readonly migrations: number
  readonly seconds: number
  readonly runs: number
  readonly profile: string | undefined
  readonly plot: string | undefined
  readonly from: string | undefined
}

/** @throws OptionError for a value that means nothing, and for an option of another benchmark */
export const manyConfig = (runs: number, values: ManyValues): ManyConfig => {
  refuseOthers('many', [...Object.keys(MANY_OPTIONS), 'runs', 'rounds'], values)
  if (values.profile === '') throw new OptionError('--profile: a directory is expected')
  if (values.plot?.endsWith('.svg') === false)
    throw new OptionError(`--plot ${values.plot}: a file that ends in .svg is expected`)
  if (values.from !== undefined && values.plot === undefined) throw new OptionError('--from needs --plot')
  // pnpm runs the command in the directory of this package.
  const directory = process.env.INIT_CWD ?? ''
  const given = { ...DEFAULTS, ...values }
  return {
    parts: chosen('parts', PARTS, given.parts),
    awake: positiveInteger('awake', given.awake),
    beside: given.beside.split(',').map((text) => positiveInteger('beside', text)),
    migrations: positiveInteger('migrations', given.migrations),
    seconds: positive('seconds', given.seconds),
    runs,
    profile: given.profile && resolve(given.profile),
    plot: given.plot && resolve(directory, given.plot),
    from: given.from && resolve(directory, given.from),
  }
}
