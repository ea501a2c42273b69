import type { DamagedDatabase } from '@dbcluster/protocol'
import type { ScrubVitals } from '../health/situation.js'
import type { Instruments } from './instruments.js'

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
export const registerScrubMetrics = ({ gauge, total }: Instruments, read: ScrubGauges): void => {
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
  total('dbcluster_node_scrub_visits_total', 'Visits of replicas on this node by the scrub, by verdict', {
    label: 'verdict',
    read: () => Object.entries(read().visits),
  })
  total(
    'dbcluster_node_damage_found_total',
    'Damage that this node found: a file that it mended, or a damaged replica',
    {
      label: 'kind',
      read: () => Object.entries(read().found),
    },
  )
  gauge(
    'dbcluster_node_databases_damaged',
    'Databases of the network with a damaged replica, or with replicas that differ or cannot be compared, by state',
    {
      label: 'state',
      read: () => {
        const { damaged } = read()
        return STATES.map((state) => [state, damaged.filter((one) => one.state === state).length] as const)
      },
    },
  )
}
