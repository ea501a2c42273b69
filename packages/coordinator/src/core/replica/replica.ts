import type { DatabaseRecord, ReplicaAssignment, ReplicaState, StopRecord } from '@dbcluster/protocol'
import type { CoordinatorEffect, LocalReplica } from '../events.js'
import type { PortOffer, ReplicaRun } from '../host-questions.js'
import type { CopyStep } from './copy-steps.js'
import type { Integrity, Verifier } from './integrity.js'
import { UNWATCHED, type Watch } from './watch.js'

/** A deadline that never comes. */
export const NEVER = Number.POSITIVE_INFINITY

/** Where the leader's log ended when it announced the end of a run. */
export type RunEnd = Pick<StopRecord, 'lastIndex' | 'lastTerm'>

export type Removal = Pick<
  Extract<CoordinatorEffect, { type: 'removeReplica' }>,
  'reason' | 'ended' | 'settings' | 'replaced'
>

/** What this node reports about a replica to the other nodes, besides its address. The run is the present one by default. */
export type Report = Omit<ReplicaState, 'clusterId' | 'address' | 'former' | 'claim' | 'recovery'>

/** A Raft address whose ports a replica has leased, but which it may not use yet. */
export interface AddressClaim {
  readonly address: PortOffer
  /** The request to store the claim on other nodes. Set only if another node could claim the same address. */
  readonly request?: { readonly question: number; readonly notedBy: ReadonlySet<string>; readonly againMs: number }
}

/** Identifies a replica. The name alone does not: a replica of another cluster may have taken it. */
export type ReplicaKey = Pick<LocalReplica, 'name' | 'clusterId'>

/** Everything that this node knows of a replica of its own. */
export interface Replica {
  /** What is on this node's disk. All other fields are reset when the node starts. */
  readonly saved: LocalReplica
  /**
   * - `found`: it was on the disk when this node started, and nothing has been done with it yet; or it is a copy that no placement lists yet
   * - `forming`: its database is being created
   * - `up`: its rqlited runs, or is meant to
   * - `stopping`: its run is over
   * - `asleep`
   * - `lost`: its directory is of no use; its cluster replaces it
   * - `removing`
   */
  readonly phase: 'found' | 'forming' | 'up' | 'stopping' | 'asleep' | 'lost' | 'removing'
  /** The state of its rqlited, as the host last reported it: `ready` once a read through Raft has worked. */
  readonly process: 'down' | 'starting' | 'ready'
  /** When `process` last changed. */
  readonly processSinceMs: number
  /** Whether the replica has one of this node's places for awake replicas. No rqlited starts without one. */
  readonly hasPlace: boolean
  /** When it got its turn to start, which comes with its place. Only a replica that was awake when its node stopped has a place before that. */
  readonly turnSinceMs?: number | undefined
  /** Until this time, a query counts as waiting for a replica that is `up`, and waits for its turn. */
  readonly wantedUntilMs?: number | undefined
  /** A pending request to wake in `run`, once the replica gets a place. It expires at `untilMs`, unless a node repeats it. */
  readonly wish?: { readonly run: number; readonly untilMs: number } | undefined
  /**
   * Until this time, waiting queries do not keep the replica awake, because another database needs its place. Set to `NEVER` once
   * the replica is stopping for that reason, so that nothing cancels the stop.
   */
  readonly drainUntilMs: number
  /**
   * When to take the action of the current phase: start rqlited (`up`), stop it (`stopping`), or quarantine the directory
   * (`removing`). `NEVER` once that action has begun.
   */
  readonly actAtMs: number
  /** Starts that failed since it served last. */
  readonly failures: number
  /** When the replica began to wake or restart. Undefined during its first start, and once it serves. */
  readonly wakingSinceMs?: number | undefined
  /**
   * Whether the replica has slept and not been started since. Only then does its start wait for the addresses of the others. A replica
   * that was awake may have an rqlited from before the node's restart, and only a start adopts that process.
   */
  readonly hasSlept: boolean
  /**
   * - `held`: the ports are reserved for this replica
   * - `checking`: the replica sleeps, and the host checks whether its snapshot lists the voters
   * - `pinned`: the replica sleeps and keeps its ports, because its snapshot lacks the voters
   * - `released`: the replica must lease ports before it starts
   * - `seeking`: the search for ports is in progress
   * - `offered`: a newcomer holds the ports, and has not claimed the address yet
   * - `refused`: a newcomer's address belongs to another replica
   */
  readonly ports: 'held' | 'checking' | 'pinned' | 'released' | 'seeking' | 'offered' | 'refused'
  readonly claim?: AddressClaim | undefined
  /** How often the replica was woken to release its pinned ports, without success. */
  readonly unpinWakes: number
  /** Set if its last stop left no stop record: how often this node has since tried to wake it for one. */
  readonly catchUpTries?: number | undefined
  /** Whether the other replicas may have an old address of this one. If they are serving, this replica must rejoin. */
  readonly hasMoved: boolean
  /** The number of the recovery for which rqlited was started. Cleared if the start fails. */
  readonly recovering?: number | undefined
  /**
   * Whether the replica has replaced a database, and its directory may still have the successor name. That name stays blocked
   * until the directory is renamed.
   */
  readonly takesName: boolean
  /** Whether the replica's gate lets queries pass. */
  readonly isOpen: boolean
  /**
   * Set while the node closes the gate to check whether the run can end.
   * - `attempt` matches the host's answer to this check.
   * - `askedBy` is the node that requested the sleep, for a user or to get the place.
   * - With `drains`, the gate stays closed until running queries have ended. The node checks again at `againAtMs`.
   */
  readonly closing?:
    | {
        readonly attempt: number
        readonly askedBy: string | undefined
        readonly drains: boolean
        readonly againAtMs: number
      }
    | undefined
  /** Where the leader's log ended in this run. Set when this node learns that the run is over. */
  readonly end?: RunEnd | undefined
  /** This node has reported it as idle. */
  readonly isIdle: boolean
  /** The `hibernation_timeout` at its last check for idleness. */
  readonly checkedForMs?: number
  /** When each node last reported its replica as idle in this run. */
  readonly idleReportedMs: ReadonlyMap<string, number>
  /** Why the database did not fall asleep at the last attempt. */
  readonly refusal?: string | undefined
  /** When this node next checks whether it is idle. */
  readonly checkAtMs: number
  /** When to repeat the wake request to replicas that still sleep. */
  readonly wakeAgainAtMs: number
  /** When this node ends the creation if the cluster is still not established. */
  readonly abandonAtMs: number
  /** For a joining newcomer: when the leader's node first cancelled it. */
  readonly unwantedMs?: number | undefined
  /** Whether the replica existed before this node started. If so, the node syncs its metadata before it removes the replica as obsolete. */
  readonly isRemembered: boolean
  /** Why the replica is being removed, and how the quarantine should treat its directory. */
  readonly removal?: Removal | undefined
  readonly watch: Watch
  readonly copying?: CopyStep | undefined
  /** When the replica's content was last hashed for a comparison with the other replicas. */
  readonly hashedMs: number
  readonly integrity?: Integrity
  readonly verifiers?: readonly Verifier[] | undefined
}

/** The fields that are reset for each run. */
export const NEW_RUN = {
  closing: undefined,
  drainUntilMs: 0,
  end: undefined,
  isIdle: false,
  idleReportedMs: new Map(),
  refusal: undefined,
  checkAtMs: 0,
} satisfies Partial<Replica>

/** A replica that starts for the first time. */
export const newReplica = (saved: LocalReplica): Replica => ({
  saved,
  phase: 'up',
  process: 'down',
  processSinceMs: 0,
  hasPlace: false,
  actAtMs: 0,
  failures: 0,
  hasSlept: false,
  ports: saved.role === 'warm' ? 'offered' : 'held',
  unpinWakes: 0,
  hasMoved: false,
  takesName: saved.takesName === true,
  isOpen: true,
  wakeAgainAtMs: 0,
  abandonAtMs: NEVER,
  isRemembered: false,
  watch: UNWATCHED,
  hashedMs: Number.NEGATIVE_INFINITY,
  ...NEW_RUN,
})

/** A replica that existed before this node started. */
export const foundReplica = (saved: LocalReplica): Replica => ({
  ...newReplica(saved),
  phase: saved.lost === undefined ? 'found' : 'lost',
  abandonAtMs: 0,
  isRemembered: true,
})

/** The stored state of a new replica, before its first start. */
export const vacant = ({ name, decree }: DatabaseRecord, assignment: ReplicaAssignment): LocalReplica => ({
  name,
  generation: decree.generation,
  clusterId: decree.clusterId,
  assignment,
  spawned: false,
  run: 1,
  asleep: false,
})

/** Whether the replica has a place, and has got its turn to start. */
export const isAdmitted = ({ hasPlace, turnSinceMs }: Replica): boolean => hasPlace && turnSinceMs !== undefined

/** Whether an operator is recovering the database from this replica, and the replica does not serve yet. */
export const isRecovering = ({ recovering = 0, saved }: Replica): boolean => recovering > (saved.recovery ?? 0)

/** The run that a reported state belongs to. */
export const runOf = (state: Pick<ReplicaState, 'run'>): number => state.run ?? 1

/** The fields that identify a replica's run in a message or an effect. */
export const keyOf = ({ saved }: Replica): ReplicaRun => {
  const { name, clusterId, run } = saved
  return { name, clusterId, run }
}
