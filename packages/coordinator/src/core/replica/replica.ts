import type { DatabaseRecord, ReplicaAssignment, ReplicaState, StopRecord } from '@dbcluster/protocol'
import type { RepairWake } from '../database/repair/repair-sleepers.js'
import { UNWATCHED, type Watch } from '../database/repair/watch.js'
import type { CoordinatorEffect, LocalReplica } from '../events.js'
import type { PortOffer, ReplicaRun } from '../host-questions.js'
import type { Question, Reader } from './sleep-proofs.js'

/** In place of a time: not by itself. */
export const NEVER = Number.POSITIVE_INFINITY

/** Where the leader's log ended when it said that a run is over. */
export type RunEnd = Pick<StopRecord, 'lastIndex' | 'lastTerm'>

export type Removal = Pick<Extract<CoordinatorEffect, { type: 'removeReplica' }>, 'reason' | 'ended' | 'replaced'>

/** What this node reports about a replica to the other nodes, besides its run and its address. */
export type Told = Omit<ReplicaState, 'clusterId' | 'run' | 'address' | 'recovery'>

/** Everything that this node knows of a replica of its own. */
export interface Replica {
  /** What is on this node's disk. All the rest begins anew with each start of the node. */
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
  /** What its rqlited does, as far as this node was told: `ready` once a read through Raft has worked. */
  readonly process: 'down' | 'starting' | 'ready'
  /** Since when. */
  readonly processSinceMs: number
  /**
   * When its rqlited is started (`up`) or stopped (`stopping`), or its directory is set aside (`removing`). Never while that is under way, or
   * done, or while other ports are being looked for.
   */
  readonly actAtMs: number
  /** Starts that failed since it served last. */
  readonly failures: number
  /** Since when it comes up again; undefined once it serves, and at its first start. */
  readonly comesSinceMs?: number | undefined
  /**
   * It slept, and has not been started since. Only such a replica may wait for the others: the rqlited of one that was awake may have
   * outlived its node, and only a start takes it over.
   */
  readonly hasSlept: boolean
  /** The others may not know its address: it joins them again if they serve. */
  readonly hasMoved: boolean
  /** The recovery that its rqlited was started for, unless that failed. */
  readonly recovering?: number | undefined
  /** It has succeeded another, and its directory may still have the successor's name: that is taken until its rqlited answers. */
  readonly takesName: boolean
  /** Queries pass its gate. */
  readonly isOpen: boolean
  /**
   * Its gate closes, since its run may be over. `attempt` tells the answer about this gate from that to an earlier question, `askedBy` is
   * the node whose user wants the database asleep.
   */
  readonly closing?: { readonly attempt: number; readonly askedBy: string | undefined } | undefined
  /** How its run ended, as soon as that is known. */
  readonly end?: RunEnd | undefined
  /** It was said to be idle. */
  readonly isIdle: boolean
  /** When each node said last that its replica is idle in this run. */
  readonly idleSaidMs: ReadonlyMap<string, number>
  /** Why the database did not fall asleep when this node looked last. */
  readonly refusal?: string | undefined
  /** When this node looks next whether it is idle or, while it sleeps, whether it needs a repair. */
  readonly checkAtMs: number
  /** When replicas that still sleep are called again. */
  readonly callAtMs: number
  /** When this node ends the matter if nobody has established the cluster by then. */
  readonly abandonAtMs: number
  /** A newcomer that was told to join: since when its leader says that it is no member. */
  readonly unwantedMs?: number | undefined
  /** Nobody has said since this node's start that the record which disowns it is the newest. */
  readonly isRemembered: boolean
  /** Why it is removed, and what its directory is good for. */
  readonly removal?: Removal | undefined
  readonly watch: Watch
  readonly repairWake?: RepairWake | undefined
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
  end: undefined,
  isIdle: false,
  idleSaidMs: new Map(),
  refusal: undefined,
  checkAtMs: 0,
  comparison: undefined,
} satisfies Partial<Replica>

/** A replica that comes up now for the first time. */
export const newReplica = (saved: LocalReplica): Replica => ({
  saved,
  phase: 'up',
  process: 'down',
  processSinceMs: 0,
  actAtMs: 0,
  failures: 0,
  hasSlept: false,
  hasMoved: false,
  takesName: false,
  isOpen: true,
  ...NEW_RUN,
  callAtMs: 0,
  abandonAtMs: NEVER,
  isRemembered: false,
  watch: UNWATCHED,
  readers: [],
  hashedMs: Number.NEGATIVE_INFINITY,
})

/** One that was here before this node's start. @param address where it moved to, if an older version wrote that apart */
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

/** Whether an operator has it go on alone, and it has not come up since. */
export const isRecovering = ({ recovering = 0, saved }: Replica): boolean => recovering > (saved.recovery ?? 0)

/** The run that a reported state belongs to. */
export const runOf = (state: Pick<ReplicaState, 'run'>): number => state.run ?? 1

/** What names one run in a message or an effect. */
export const keyOf = ({ saved }: Replica): ReplicaRun => {
  const { name, clusterId, run } = saved
  return { name, clusterId, run }
}
