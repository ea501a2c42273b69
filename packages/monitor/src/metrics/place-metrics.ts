import type { Instruments } from './instruments.js'

/** A node's places for awake replicas. */
export interface PlacesStatus {
  readonly max: number
  readonly used: number
  /** Replicas that wait for one, or for a turn to start. */
  readonly waiting: number
  /** How many replicas may start at once, how many have since the node's start, the time of one, and the wait of the next. */
  readonly turns?: Readonly<Record<'max' | 'total' | 'meanMs' | 'waitMs', number>>
  /** Replicas that gave theirs up since the start of the node, by reason. */
  readonly evictions: Readonly<Record<string, number>>
}

/** Adds the metrics of a node's places and wakes. */
export const registerPlaces = (
  { gauge, total }: Instruments,
  places: () => PlacesStatus | undefined,
  refusals: () => number,
): void => {
  gauge('dbcluster_node_max_awake', 'Places of this node for awake replicas', () => places()?.max ?? 0)
  gauge('dbcluster_node_awake', 'Places of this node that replicas hold', () => places()?.used ?? 0)
  gauge(
    'dbcluster_node_wakes_waiting',
    'Replicas that wait for a place or a turn on this node',
    () => places()?.waiting ?? 0,
  )
  gauge(
    'dbcluster_node_wake_wait_seconds',
    'Expected wait of a sleeping database for its turn to wake',
    () => (places()?.turns?.waitMs ?? 0) / 1_000,
  )
  total('dbcluster_node_wakes_refused_total', 'Requests that this node has refused with DATABASE_WAKING', refusals)
  total('dbcluster_node_evictions_total', 'Replicas that this node put to sleep to free a place, by reason', {
    label: 'reason',
    read: () => Object.entries(places()?.evictions ?? {}),
  })
}
