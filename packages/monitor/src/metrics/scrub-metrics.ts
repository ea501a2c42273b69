import type { DamagedDatabase } from '@dbcluster/protocol'
import { Counter, Gauge, type Registry } from 'prom-client'
import type { ScrubVitals } from '../health/situation.js'

/** What the metrics of the scrub are read from. Counts are since the start of the node. */
export type ScrubGauges = () => ScrubVitals & {
  /** By verdict. */
  readonly visits: Readonly<Record<string, number>>
  /** By kind. */
  readonly found: Readonly<Record<string, number>>
  readonly damaged: readonly Pick<DamagedDatabase, 'state'>[]
}

const STATES = ['repairing', 'no_majority', 'no_sound_copy', 'differing', 'uncompared'] as const

/** Adds the metrics of the scrub and of damage. */
export const registerScrubMetrics = (registry: Registry, read: ScrubGauges): void => {
  const registers = [registry]
  const gauge = (name: string, help: string, value: () => number): Gauge =>
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(value())
      },
    })
  const counter = (about: { name: string; help: string }, label: string, field: 'visits' | 'found'): Counter =>
    new Counter({
      ...about,
      labelNames: [label],
      registers,
      collect() {
        this.reset()
        for (const [value, count] of Object.entries(read()[field])) this.inc({ [label]: value }, count)
      },
    })
  gauge(
    'dbcluster_node_scrub_age_seconds',
    'For how long some replica on this node may not have been verified',
    () => read().ageMs / 1_000,
  )
  gauge(
    'dbcluster_node_scrub_interval_seconds',
    'database.scrub_interval of this node; 0 if its routine scrub is off',
    () => read().intervalMs / 1_000,
  )
  gauge(
    'dbcluster_node_scrub_unverified',
    'Replicas on this node that the last pass of the scrub could not verify',
    () => read().unverified,
  )
  counter(
    { name: 'dbcluster_node_scrub_visits_total', help: 'Visits of replicas on this node by the scrub, by verdict' },
    'verdict',
    'visits',
  )
  counter(
    {
      name: 'dbcluster_node_damage_found_total',
      help: 'Damage that this node found: a file that it mended, or a damaged replica',
    },
    'kind',
    'found',
  )
  new Gauge({
    name: 'dbcluster_node_databases_damaged',
    help: 'Databases of the network with a damaged replica, or with replicas that differ or cannot be compared, by state',
    labelNames: ['state'],
    registers,
    collect() {
      const { damaged } = read()
      for (const state of STATES) this.set({ state }, damaged.filter((one) => one.state === state).length)
    },
  })
}
