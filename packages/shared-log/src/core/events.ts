import type { SharedLogPacket } from '@dbcluster/protocol'
import type { Delta, DeltaKey, Entry, Position } from './entries.js'

/** A message between two nodes of a log. */
export type Message = SharedLogPacket['messages'][number]
export type MessageOf<Type extends Message['type']> = Extract<Message, { readonly type: Type }>

/** A replica on this node whose files have a stop record. It counts as one until its rqlited starts. */
export interface Sleeper {
  /** The id of the log of its voters, if there is one. */
  readonly log: string | undefined
  readonly sleep: string
  /** It counts each appended delta, synced or not. */
  readonly position: Position
  /** The highest Raft term that the replica has seen, or will start with. */
  readonly term: number
  /** False while the replica wakes, is held for a copy or is damaged, and while its node is unsure of its metadata or disk. */
  readonly mayPledge: boolean
}

/** What the core reads of its node during a step. Each answer comes from memory. */
export interface Host {
  /** Undefined must mean that there is none. So the shell loads a sleeper before an event names it, and while it appends to it. */
  sleeperOf(name: string): Sleeper | undefined
  /**
   * Whether the delta no longer depends on the log, as far as this node is concerned. Either the replica here has committed that
   * position in a later run; or the record shows a deletion, a replacement, a recovery, or a placement from after the delta.
   */
  isPast(delta: DeltaKey): boolean
  /** About how many bytes the entries in the local replica of the log have. */
  bytesOf(log: string): number
  /** The backup store has the history up to this entry. `Infinity` if no history is kept. */
  archivedOf(log: string): number
}

/** What a sync stores of a log, beside the lengths of the WALs. */
export interface Progress {
  /** After a restart, the node reads the log again from this entry. */
  readonly number: number
  /** Whether replicas may lack deltas that the log no longer has. */
  readonly hasMissed: boolean
}

/** A write that the executor has run on the sleeper at `base`. */
export interface Proposal extends Omit<Delta, 'position'> {
  readonly id: string
  /** The index that it takes in its database's Raft log. */
  readonly index: number
  /** Apps get equal shares of an entry. */
  readonly app: string
}

/**
 * Why a write is certainly not applied, now or later.
 * - `notWriter`: another node leads the log, or none does
 * - `stale`: the replica is no longer at the write's base, or an earlier write to it still waits
 * - `noPledges`: the replica here or a majority of the replicas is awake, held, or at another position
 * - `overloaded`: too many writes wait, or the log is full
 * - `timeout`: too few nodes have answered
 */
export type Refusal = 'notWriter' | 'stale' | 'noPledges' | 'overloaded' | 'timeout'

/** What became of a write. A committed one is in the local replica too, unless that `isBehind`. */
export type Outcome =
  | { readonly type: 'committed'; readonly position: Position }
  | { readonly type: 'refused'; readonly reason: Refusal }
  | { readonly type: 'unknown' }

/** An input for one log. */
export type LogEvent = { readonly log: string } & (
  | { readonly type: 'writerChanged'; readonly writer: string | undefined }
  /** The local replica of the log has the entries up to `number`. */
  | { readonly type: 'logGrew'; readonly number: number }
  /** The log is deleted, or lost for good. The event is repeated after each start, until the effect `logEnded`. */
  | { readonly type: 'logLost' }
  /** `unsent` is certain: this attempt will never reach the log. `refused` is the log's own answer under S1. */
  | {
      readonly type: 'entrySent'
      readonly number: number
      readonly result: 'committed' | 'refused' | 'unsent' | 'unknown'
    }
  /** The list is empty if the read has failed. */
  | { readonly type: 'entriesRead'; readonly entries: readonly Entry[] }
  /** `number` is missing if the read has failed. */
  | { readonly type: 'endRead'; readonly number: number | undefined }
  | { readonly type: 'deltasAppended' | 'replicasMended' }
  | { readonly type: 'markStored' | 'synced' | 'caughtUp'; readonly ok: boolean }
)

/** An input to the core of a node. */
export type SharedLogEvent =
  | LogEvent
  /** This node is a voter of the log. Logs with a stored mark must be opened before the first release or query. */
  | {
      readonly type: 'logOpened'
      readonly log: string
      /** Peer ids, this node's included. */
      readonly voters: readonly string[]
      readonly mark: number | undefined
      readonly progress: Progress | undefined
    }
  | { readonly type: 'ticked' }
  | { readonly type: 'received'; readonly from: string; readonly messages: readonly Message[] }
  /** It is answered by `writeEnded`. */
  | { readonly type: 'writeProposed'; readonly proposal: Proposal }
  /** The replica is to start, or to be held for a copy. It may be folded for that after `answer` with `ok`. */
  | { readonly type: 'releaseAsked'; readonly id: string; readonly name: string }
  /** After `answer` with `ok`, the replica has all deltas that rest on its pledges and were committed before this event. */
  | { readonly type: 'currentAsked'; readonly id: string; readonly name: string }

/** An action on one log. At most one of each type is in progress for a log, except `wakeLog`. */
export type LogEffect =
  /** Commits the entry through the log's rqlited, and deletes the entries up to `entry.trimmed`. Ends with `entrySent`. */
  | { readonly type: 'sendEntry'; readonly entry: Entry }
  /** Reads the next entries from the local file: at least one, and about `maxBytes` at most. Ends with `entriesRead`. */
  | { readonly type: 'readEntries'; readonly after: number; readonly maxBytes: number }
  /** Reads the number of the newest entry through Raft. Ends with `endRead`. */
  | { readonly type: 'readEnd' }
  /** In this order, appends each delta that `follows` its sleeper. A failure leaves that sleeper as it is. Ends with `deltasAppended`. */
  | { readonly type: 'appendDeltas'; readonly deltas: readonly Delta[] }
  /** Stores or removes the mark, with an fsync. Ends with `markStored`. */
  | { readonly type: 'storeMark'; readonly shift: number | undefined }
  /** Makes all appended deltas durable, and then `progress`. Ends with `synced`. */
  | { readonly type: 'sync'; readonly progress: Progress }
  /**
   * Gives each replica a newer file of the same sleep from another node, durably. If the others are in a later sleep or awake, it
   * wakes the replica instead. Ends with `replicasMended`, whatever has worked.
   */
  | { readonly type: 'mendReplicas'; readonly replicas: readonly DeltaKey[] }
  /**
   * Compares all sleepers of the log with those of a majority, and mends those that lag. With `isFinal`, it waits for all voters
   * that are still members, each when it `hasStopped`. Ends with `caughtUp`.
   */
  | { readonly type: 'catchUp'; readonly isFinal: boolean }
  /** Wakes the log's database if it sleeps. */
  | { readonly type: 'wakeLog' }
  /** The core has forgotten a lost log. Its voters may get a new one. */
  | { readonly type: 'logEnded' }

/** An action that the core asks its shell to perform. Results come back as later events, never during the step. */
export type SharedLogEffect =
  | (LogEffect & { readonly log: string })
  /** The shell puts the messages for one node into few packets. They may be lost. */
  | { readonly type: 'send'; readonly to: string; readonly message: Message }
  | { readonly type: 'writeEnded'; readonly id: string; readonly outcome: Outcome }
  | { readonly type: 'answer'; readonly id: string; readonly ok: boolean }
