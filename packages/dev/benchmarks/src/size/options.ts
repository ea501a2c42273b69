import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { chosen, OptionError, positive, positiveInteger, refuseOthers } from '../throughput/options.js'

/** The parts that are measured at each size. */
export const COST_PARTS = ['key', 'correlated', 'cascade', 'migrate', 'batch', 'open', 'read', 'wake'] as const
/** One row of the table of costs. */
export type CostPart = (typeof COST_PARTS)[number]

const PARTS = [...COST_PARTS, 'entries', 'long', 'against', 'unindexed'] as const
const DEFAULTS = { megabytes: '1,20,200', seconds: '1', parts: PARTS.join() }
const QUICK = { megabytes: '1,20', seconds: '0.3', parts: [...COST_PARTS, 'entries', 'against'].join() }

/** Options of the command line, as `parseArgs` takes them. */
export const SIZE_OPTIONS = {
  parts: { type: 'string' },
  megabytes: { type: 'string' },
  seconds: { type: 'string' },
  against: { type: 'string' },
  profile: { type: 'string' },
  quick: { type: 'boolean' },
} as const

/** Their section of `--help`. */
export const SIZE_USAGE = `Of size, which exits with 1 when a part fails:
  --parts ${PARTS.join()}
  --megabytes N,N   the sizes of the databases (${DEFAULTS.megabytes})
  --seconds N       the least time of each turn (${DEFAULTS.seconds})
  --against DIR     another built checkout, for the part against: writes by key there and here
  --quick           one short run at ${QUICK.megabytes} MB, without the parts long and unindexed
  --profile DIR     writes CPU profiles of the node there`

/** The options as they were given. */
export type SizeValues = {
  readonly [K in keyof typeof SIZE_OPTIONS | 'runs' | 'rounds']?: K extends 'quick' ? boolean : string
}

/** What is measured. {@link SIZE_USAGE} explains the fields. */
export interface SizeConfig {
  readonly parts: readonly (typeof PARTS)[number][]
  /** In rising order. */
  readonly megabytes: readonly number[]
  readonly seconds: number
  readonly runs: number
  /** The node's program in the other checkout. */
  readonly against: string | undefined
  readonly profile: string | undefined
}

/** @throws OptionError for a value that means nothing, and for an option of another benchmark */
export const sizeConfig = (runs: number, values: SizeValues): SizeConfig => {
  refuseOthers('size', [...Object.keys(SIZE_OPTIONS), 'runs', 'rounds'], values)
  const given = { ...(values.quick ? QUICK : DEFAULTS), ...values }
  const parts = chosen('parts', PARTS, given.parts)
  // pnpm runs the command in the directory of this package.
  const directory = process.env.INIT_CWD ?? ''
  const against = given.against && resolve(directory, given.against, 'apps/node/dist/main.js')
  if (against !== undefined && !existsSync(against))
    throw new OptionError(`--against ${given.against}: a built checkout is expected`)
  if (against === undefined && values.parts !== undefined && parts.includes('against'))
    throw new OptionError('the part against needs --against DIR')
  if (values.profile === '') throw new OptionError('--profile: a directory is expected')
  const sizes = new Set(given.megabytes.split(',').map((text) => positiveInteger('megabytes', text)))
  return {
    parts,
    megabytes: [...sizes].sort((a, b) => a - b),
    seconds: positive('seconds', given.seconds),
    runs: values.quick && (values.runs ?? values.rounds) === undefined ? 1 : runs,
    against,
    profile: given.profile && resolve(directory, given.profile),
  }
}
