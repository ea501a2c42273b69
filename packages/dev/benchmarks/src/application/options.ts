import { resolve } from 'node:path'
import { findPostgres } from '../postgres.js'
import { chosen, OptionError, positive, positiveInteger, refuseOthers } from '../throughput/options.js'
import { CHOICES, DIALECTS } from './reads.js'
import { KINDS, type Kind, type Shape } from './workload.js'

const DEFAULTS = {
  databases: '1',
  clients: '16',
  issues: '10000',
  tables: '3',
  sql: 'plain',
  seconds: '2',
  'warm-up': '60',
  choice: 'even',
}
const CUSTOMER_DEFAULTS = { kinds: 'mixed', issues: '300', choice: 'zipf' }
const SYSTEM_NAMES = ['nodes', 'gateway', 'against', 'limit', 'unchecked', 'log', 'bare', 'postgres'] as const
/** These run three processes for each database. */
const ALWAYS_AWAKE: readonly SystemName[] = ['limit', 'unchecked', 'bare']
export type SystemName = (typeof SYSTEM_NAMES)[number]

/** Options of the command line, as `parseArgs` takes them. */
export const APPLICATION_OPTIONS = {
  systems: { type: 'string' },
  against: { type: 'string' },
  kinds: { type: 'string' },
  sql: { type: 'string' },
  databases: { type: 'string' },
  customers: { type: 'string' },
  choice: { type: 'string' },
  clients: { type: 'string' },
  rate: { type: 'string' },
  issues: { type: 'string' },
  tables: { type: 'string' },
  seconds: { type: 'string' },
  'warm-up': { type: 'string' },
  set: { type: 'string' },
  profile: { type: 'string' },
} as const

/** Their section of `--help`. */
export const APPLICATION_USAGE = `Of application, which exits with 1 when the rows differ from the writes, or a request fails without --customers:
  --systems ${SYSTEM_NAMES.join(',')}
                    (nodes,limit,bare; and postgres where it is installed). unchecked is the limit without its checks.
                    log is the limit in which all databases share one log
  --against DIR     adds the nodes of another built checkout
  --kinds ${Object.keys(KINDS).join(',')}
  --sql ${Object.keys(DIALECTS).join('|')}
                    the SQL of the reads: plain, or as an ORM sends it (${DEFAULTS.sql})
  --databases N     awake databases (${DEFAULTS.databases})
  --customers N     instead, so many copies of a template that begin asleep. The defaults are then
                    --systems nodes,log,postgres --kinds ${CUSTOMER_DEFAULTS.kinds} --issues ${CUSTOMER_DEFAULTS.issues} --choice ${CUSTOMER_DEFAULTS.choice}
  --choice ${Object.keys(CHOICES).join('|')}
                    how a request picks its database (${DEFAULTS.choice})
  --clients N       requests at a time (${DEFAULTS.clients})
  --rate N          instead, so many requests a second, whether or not earlier ones are answered
  --issues N        rows of the main table, a multiple of 100 (${DEFAULTS.issues})
  --tables N        tables of each database (${DEFAULTS.tables})
  --seconds N       the time of each turn (${DEFAULTS.seconds})
  --warm-up N       seconds of all chosen kinds, for each system that runs JavaScript (${DEFAULTS['warm-up']})
  --set KEY=VALUE   settings of the nodes, with spaces between them
  --profile DIR     writes a CPU profile of each node for each kind there`

/** The options as they were given. */
export type ApplicationValues = { readonly [K in keyof typeof APPLICATION_OPTIONS]?: string }

/** What is measured. {@link APPLICATION_USAGE} explains the fields. */
export interface ApplicationConfig extends Shape {
  readonly systems: readonly SystemName[]
  readonly against: string | undefined
  readonly kinds: readonly Kind[]
  readonly dialect: keyof typeof DIALECTS
  readonly databases: number
  /** Whether the databases are customers. */
  readonly hasCustomers: boolean
  readonly choice: keyof typeof CHOICES
  readonly clients: number
  readonly rate: number | undefined
  readonly rounds: number
  readonly seconds: number
  readonly warmUpSeconds: number
  readonly sets: readonly string[]
  readonly profile: string | undefined
}

/** @throws OptionError for a value that means nothing, and for an option of another benchmark */
export const applicationConfig = (rounds: number, values: ApplicationValues): ApplicationConfig => {
  refuseOthers('application', [...Object.keys(APPLICATION_OPTIONS), 'runs', 'rounds'], values)
  const hasCustomers = values.customers !== undefined
  if (hasCustomers && values.databases !== undefined)
    throw new OptionError('--customers replaces --databases: give one')
  if (values.rate !== undefined && values.clients !== undefined)
    throw new OptionError('--rate replaces --clients: give one')
  const given = { ...DEFAULTS, ...(hasCustomers && CUSTOMER_DEFAULTS), ...values }
  const [choice = 'even'] = chosen('choice', CHOICES, given.choice)
  const [dialect = 'plain'] = chosen('sql', DIALECTS, given.sql)
  const hasPostgres = dialect === 'plain' && findPostgres() !== undefined
  const listed = given.systems ?? `nodes,${hasCustomers ? 'log' : 'limit,bare'}${hasPostgres ? ',postgres' : ''}`
  const systems = chosen('systems', SYSTEM_NAMES, given.against === undefined ? listed : `${listed},against`)
  if (systems.includes('postgres') && !hasPostgres)
    throw new OptionError('--systems postgres: it needs --sql plain, and its programs in the PATH')
  if (systems.includes('against') && given.against === undefined)
    throw new OptionError('--systems against: name its checkout with --against')
  const awake = systems.find((name) => ALWAYS_AWAKE.includes(name))
  if (hasCustomers && awake !== undefined)
    throw new OptionError(`--systems ${awake}: its databases cannot sleep. With --customers, the limit is log`)
  const issues = positiveInteger('issues', given.issues)
  if (issues % 100 !== 0) throw new OptionError(`--issues ${issues}: a multiple of 100 is expected`)
  // pnpm runs the command in the directory of this package.
  const pathOf = (path?: string): string | undefined => path && resolve(process.env.INIT_CWD ?? '', path)
  return {
    systems,
    against: pathOf(given.against),
    kinds: chosen('kinds', KINDS, given.kinds),
    dialect,
    databases: positiveInteger(hasCustomers ? 'customers' : 'databases', given.customers ?? given.databases),
    hasCustomers,
    choice,
    rate: given.rate === undefined ? undefined : positive('rate', given.rate),
    clients: positiveInteger('clients', given.clients),
    issues,
    tables: positiveInteger('tables', given.tables),
    rounds,
    seconds: positive('seconds', given.seconds),
    warmUpSeconds: positive('warm-up', given['warm-up']),
    sets: given.set?.split(' ') ?? [],
    profile: pathOf(given.profile),
  }
}
