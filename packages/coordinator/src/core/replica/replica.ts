import type { DatabaseRecord, ReplicaAssignment, ReplicaState, StopRecord } from '@dbcluster/protocol'
import type { CoordinatorEffect, LocalReplica } from '../events.js'
import type { PortOffer, ReplicaRun } from '../host-questions.js'
import { UNWATCHED, type Watch } from './watch.js'

/** In place of a time: not by itself. */
export const NEVER = Number.POSITIVE_INFINITY

/** Where the leader's log ended when it announced the end of a run. */
export type RunEnd = Pick<StopRecord, 'lastIndex' | 'lastTerm'>

export type Removal = Pick<
  Extract<CoordinatorEffect, { type: 'removeReplica' }>,
  'reason' | 'ended' | 'settings' | 'replaced'
>

/** What this node reports about a replica to the other nodes, besides its run and its address. */
export type Report = Omit<ReplicaState, 'clusterId' | 'run' | 'address' | 'former' | 'claim' | 'recovery'>

/** A caller who wants to read the file of a replica that sleeps. */
interface Reader {
  readonly askId: string
  readonly deadlineMs: number
}

/** One question to the nodes of the other replicas. */
interface Question {
  readonly number: number
  /** How many readers came before it was sent. Its answers prove nothing to later ones. */
  readonly readers: number
  /** Whether each node's replica would vote for ours. */
  readonly votes: ReadonlyMap<string, boolean>
  readonly againMs: number
}

/** An address that a replica holds the ports of, and does not own yet. */
export interface AddressClaim {
  readonly address: PortOffer
  /** The request to the other nodes, where one of them could want that address too. */
  readonly request?: { readonly question: number; readonly notedBy: ReadonlySet<string>; readonly againMs: number }
}

/** Identifies a replica. The name alone does not: a replica of another cluster may have taken it. */
export type ReplicaKey = Pick<LocalReplica, 'name' | 'clusterId'>

/** Everything that this node knows of a replica of its own. */
export interface Replica {
  /** What is on this node's disk. All other fields are reset when the node starts. */
  readonly saved: LocalReplica
  /**
   * - `found`: it was on the disk when this node started, and nothing has been done with it yet
   * - `up`: its rqlited runs, or is meant to
   * - `stopping`: its run is over
   * - `asleep`
   * - `lost`: its directory is of no use; its cluster replaces it
   * - `removing`
   */
  readonly phase: 'found' | 'up' | 'stopping' | 'asleep' | 'lost' | 'removing'
  /** The state of its rqlited, as the host last reported it: `ready` once a read through Raft has worked. */
  readonly process: 'down' | 'starting' | 'ready'
  /** Since when. */
  readonly processSinceMs: number
  /** It has one of this node's places for awake replicas. No rqlited starts without one. */
  readonly hasPlace: boolean
  /** It is to wake in this run when it gets a place. The wish ends at `untilMs`, unless a node repeats it. */
  readonly wish?: { readonly run: number; readonly untilMs: number } | undefined
  /**
   * Until then, its run ends although queries wait, because another database needs its place. Never, once it stops for that reason: it
   * does not turn back.
   */
  readonly drainUntilMs: number
  /**
   * When its rqlited is started (`up`) or stopped (`stopping`), or its directory is set aside (`removing`). Never while that is in progress or
   * done.
   */
  readonly actAtMs: number
  /** Starts that failed since it served last. */
  readonly failures: number
  /** When its restart began. Undefined once it serves, and at its first start. */
  readonly wakingSinceMs?: number | undefined
  /**
   * It slept, and has not been started since. Only such a replica may wait for the others: the rqlited of a replica that was awake may have
   * outlived its node, and only a start takes it over.
   */
  readonly hasSlept: boolean
  /**
   * - `held`: no other replica gets its ports
   * - `checking`: it sleeps, and the host checks whether its snapshot names its voters
   * - `pinned`: it sleeps and keeps its ports, because the snapshot does not
   * - `released`: it must lease ports before it starts
   * - `seeking`: that is in progress
   * - `offered`: a newcomer holds them, and has not claimed their address yet
   * - `refused`: a newcomer's address belongs to another replica
   */
  readonly ports: 'held' | 'checking' | 'pinned' | 'released' | 'seeking' | 'offered' | 'refused'
  readonly claim?: AddressClaim | undefined
  /** How often it has woken in vain to get rid of pinned ports. */
  readonly unpinWakes: number
  /** The others may not know its address: it joins them again if they serve. */
  readonly hasMoved: boolean
  /** The recovery that its rqlited was started for, unless that failed. */
  readonly recovering?: number | undefined
  /** It has succeeded another, and its directory may still have the successor's name: that is taken until its rqlited answers. */
  readonly takesName: boolean
  /** Queries pass its gate. */
  readonly isOpen: boolean
  /**
   * Its gate closes, because its run may be over. `attempt` matches the host's answer to this question. `askedBy` is
   * the node whose user wants the database asleep, or that needs its place. With `drains` the gate stays closed until the queries in progress have ended, and
   * the host is asked again at `againAtMs`.
   */
  readonly closing?:
    | {
        readonly attempt: number
        readonly askedBy: string | undefined
        readonly drains: boolean
        readonly againAtMs: number
      }
    | undefined
  /** How its run ended, as soon as that is known. */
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
  /** When replicas that still sleep are called again. */
  readonly wakeAgainAtMs: number
  /** When this node ends the creation if the cluster is still not established. */
  readonly abandonAtMs: number
  /** For a joining newcomer: when its leader first reported that it is no member. */
  readonly unwantedMs?: number | undefined
  /** It was on the disk at this node's start. A record that disowns it counts only after this node has compared its metadata. */
  readonly isRemembered: boolean
  /** Why it is removed, and what its directory is good for. */
  readonly removal?: Removal | undefined
  readonly watch: Watch
  /** Callers who want to read its file while it sleeps, and what the others are asked for them. */
  readonly readers: readonly Reader[]
  readonly question?: Question | undefined
  /** When its content was hashed last, to compare it with the other replicas'. */
  readonly hashedMs: number
  /** Since it fell asleep: its content is being hashed, or all replicas were found to differ. */
  readonly comparison?: 'hashing' | 'differing' | undefined
}

/** What is known of a run when it begins, and forgotten when it is over. */
export const NEW_RUN = {
  closing: undefined,
  drainUntilMs: 0,
  end: undefined,
  isIdle: false,
  idleReportedMs: new Map(),
  refusal: undefined,
  checkAtMs: 0,
  comparison: undefined,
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
  takesName: false,
  isOpen: true,
  ...NEW_RUN,
  wakeAgainAtMs: 0,
  abandonAtMs: NEVER,
  isRemembered: false,
  watch: UNWATCHED,
  readers: [],
  hashedMs: Number.NEGATIVE_INFINITY,
})

/** A replica that was here before this node's start. @param address where it moved to, if an older version wrote that apart */
export const foundReplica = ({ address, ...saved }: LocalReplica & { readonly address?: PortOffer }): Replica => ({
  ...newReplica({ ...saved, assignment: { ...saved.assignment, ...address } }),
  phase: saved.lost === undefined ? 'found' : 'lost',
  abandonAtMs: 0,
  isRemembered: true,
})

/** What is remembered of a replica that a record places here, before it was ever started. */
export const vacant = ({ name, decree }: DatabaseRecord, assignment: ReplicaAssignment): LocalReplica => ({
  name,
  generation: decree.generation,
  clusterId: decree.clusterId,
  assignment,
  spawned: false,
  run: 1,
  asleep: false,
})

/** Whether an operator recovers the database from it, and it has not served since. */
export const isRecovering = ({ recovering = 0, saved }: Replica): boolean => recovering > (saved.recovery ?? 0)

/** The run that a reported state belongs to. */
export const runOf = (state: Pick<ReplicaState, 'run'>): number => state.run ?? 1

/** What names one run in a message or an effect. */
export const keyOf = ({ saved }: Replica): ReplicaRun => {
  const { name, clusterId, run } = saved
  return { name, clusterId, run }
}
