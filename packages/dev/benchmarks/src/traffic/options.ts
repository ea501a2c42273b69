import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { chosen, positive, positiveInteger } from '../throughput/options.js'
import { EVENTS, type EventName } from './events.js'

const DEFAULTS = { rates: '30,100', seconds: '300' }

/** Options of the command line that no other benchmark has, as `parseArgs` takes them. */
export const TRAFFIC_OPTIONS = {
  rates: { type: 'string' },
  highest: { type: 'string' },
  init: { type: 'boolean' },
  during: { type: 'string' },
} as const

/** Their section of `--help`. */
export const TRAFFIC_USAGE = `Of traffic, which exits with 1 when a database has other rows than its writes allow:
  --databases N     the same as --runs
  --rates A,B       requests a second, one rate after the other (${DEFAULTS.rates})
  --seconds N       the time of each rate (${DEFAULTS.seconds})
  --highest N       then searches for the highest rate at which no request fails for ten minutes, beginning at N
  --init            the settings of dbcluster init, and a backup store
  --during ${Object.keys(EVENTS).join('|')}
                    what happens after a third of the last rate's time; the upgrade after a tenth
  --directory DIR   keeps the nodes and their logs there

Of idle, which exits with 1 when its target is missed: --databases, --init, --directory, and --seconds (120)

Of asleep, which needs PostgreSQL and 35 MB of disk for each database: --databases and --seconds (120)`

/** The options as they were given. */
export type TrafficValues = {
  readonly [K in 'databases' | 'rates' | 'seconds' | 'highest' | 'during' | 'directory']?: string | undefined
} & { readonly init?: boolean | undefined }

/** What to measure. */
export interface TrafficConfig {
  readonly databases: number
  readonly rates: readonly number[]
  readonly seconds: number
  /** The first rate of the search for the highest one. */
  readonly highest: number | undefined
  readonly event: EventName | undefined
}

/** @throws OptionError */
export const trafficConfig = (runs: number, values: TrafficValues): TrafficConfig => ({
  databases: positiveInteger('databases', values.databases ?? runs),
  rates: (values.rates ?? DEFAULTS.rates).split(',').map((rate) => positive('rates', rate)),
  seconds: positive('seconds', values.seconds ?? DEFAULTS.seconds),
  highest: values.highest === undefined ? undefined : positiveInteger('highest', values.highest),
  event: values.during === undefined ? undefined : chosen('during', EVENTS, values.during)[0],
})

/** The settings of the nodes: the defaults for separate machines, or those of `dbcluster init` with a store in the directory. */
export const settingsOf = (isInit: boolean, directory: string): readonly string[] => {
  if (!isInit) return ['rqlite.timing=lan']
  const store = join(directory, 'store')
  mkdirSync(store, { recursive: true })
  const ofInit = ['database.hibernation_timeout=15m', 'database.create_on_majority=true']
  return ['rqlite.timing=lan', ...ofInit, `backup.directory=${store}`]
}
