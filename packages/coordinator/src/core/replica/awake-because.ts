import { settingsOf } from '@dbcluster/metadata'
import type { StopRecord } from '@dbcluster/protocol'
import { allPlacesTaken, nodesOf } from '../database/place-shortage.js'
import type { NetworkView } from '../database/placement/repair-facts.js'
import { currentStop } from '../written-files.js'
import { tooLargeToSleep } from './large.js'
import type { Hosting } from './reconcile-context.js'
import { staysAwakeFor } from './repair-wake.js'
import type { Replica } from './replica.js'
import { isAdmitted, runOf } from './replica.js'

/** What a node knows of its own replica of a database, beside its record. */
export interface OwnReplica {
  /** Why the replica stays awake; undefined if it sleeps or is ready to sleep. */
  readonly awakeBecause: string | undefined
  /** While the database wakes: a message that names the nodes without a free place. It is computed on access. */
  readonly waitsBecause?: string | undefined
  /** How long the replica would wait for its turn, if a query wanted it now. It is computed on access. */
  readonly turnWaitMs?: number
  /** Whether the replica has known no leader for 10 s, which is longer than any election takes. */
  readonly leaderless: boolean
  /** Whether the replica was the leader at the last poll, a few seconds ago at most. For display only: no read may rely on it. */
  readonly leads?: boolean
  /** Whether its run is over, and its rqlited is about to stop. */
  readonly isStopping?: boolean
  /** Whether it runs or waits to run, so that its file is not read. */
  readonly isUp?: boolean
  /** The stop record of a sleeping replica. Set only if the file has all writes that the replica knew when it stopped. */
  readonly stopped?: StopRecord | undefined
}

export const ownReplica = (
  hosting: Pick<Hosting, 'context' | 'health' | 'replicas' | 'places'>,
  name: string,
): OwnReplica => {
  const replica = hosting.replicas.get(name)
  return {
    awakeBecause: awakeBecause(hosting, replica),
    get waitsBecause() {
      return replica && placeWait(hosting, replica)
    },
    get turnWaitMs() {
      return hosting.places.expectedWaitMs(name)
    },
    leaderless: replica?.watch.isUnavailable === true,
    leads: replica?.watch.leads === true,
    isUp: replica?.phase === 'up',
    isStopping: replica?.phase === 'stopping',
    stopped: replica?.phase === 'asleep' ? currentStop(hosting.context.files, replica.saved) : undefined,
  }
}

/** Why the local replica stays awake; undefined if it sleeps, is stopping, or only waits for the other replicas to become idle. */
const awakeBecause = (view: NetworkView, replica: Replica | undefined): string | undefined => {
  if (replica?.phase !== 'up' || replica.saved.role === 'warm') return undefined
  if (replica.process !== 'ready') return 'it is waking'
  const { hibernationTimeoutMs = view.context.config.hibernationTimeoutMs } = settingsOf(
    view.context.usable(replica.saved.name),
  )
  const repair = staysAwakeFor(view, replica)
  if (repair !== undefined) return repair
  if (hibernationTimeoutMs === 0) return 'hibernation_timeout is 0'
  const size = tooLargeToSleep(view.context, replica)
  if (size !== undefined) return size
  if (!replica.isIdle) return `it was used or woken less than ${hibernationTimeoutMs / 1_000} s ago`
  return replica.refusal === undefined ? undefined : `it could not fall asleep: ${replica.refusal}`
}

/** A message that names the nodes on which a waking database waits for a place or a turn; undefined if it waits for none. */
const placeWait = ({ context, places }: Pick<Hosting, 'context' | 'places'>, replica: Replica): string | undefined => {
  const { saved, wish, phase, hasPlace, failures } = replica
  const record = context.usable(saved.name)
  if (record === undefined || (phase !== 'up' && wish === undefined)) return undefined
  const isFull = (peerId: string): boolean => {
    if (peerId === context.self.peerId) return !hasPlace && failures === 0 && places.isFull
    const state = record.replicas[peerId]?.value
    const { awake = 0, maxAwake = Number.POSITIVE_INFINITY } = context.table.node(peerId)?.info.value ?? {}
    const sleeps = state?.status === 'stopped' && runOf(state) < (wish?.run ?? saved.run)
    return sleeps && context.isLive(peerId) && awake >= maxAwake - 1
  }
  const full = nodesOf(record).filter(isFull)
  if (full.length > 0) return allPlacesTaken(context, full)
  return isAdmitted(replica) || failures > 0
    ? undefined
    : `too many databases are waking on ${context.labelOf(context.self.peerId)}`
}
