/** How fresh a read was asked to be. */
export type Level = 'none' | 'weak' | 'linearizable' | 'strong'

/** Money that goes from one account to another; `id` is unique within the run. */
export interface Transfer {
  readonly id: number
  readonly from: number
  readonly to: number
  readonly amount: number
}

/**
 * A statement of a libSQL transaction. `mark` inserts a row, and `read` counts rows. `violate` fails at its second row, and the node
 * refuses `refused`; both leave the transaction open. `abort` makes SQLite roll the transaction back.
 */
export type Step = 'mark' | 'read' | 'violate' | 'refused' | 'abort'

/** The reads that return all that a key holds. */
export type FullRead = 'register.read' | 'list.read' | 'bank.audit' | 'marks.read'

/**
 * What a client asked for. `key` is `<database>/<name>`, and every value that is written to a key is written once only:
 * a read of it shows which write it saw.
 */
export type Invocation =
  | { readonly f: 'register.write'; readonly key: string; readonly value: number }
  /** Set `to` where `from` stands; where it does not, the operation fails. */
  | { readonly f: 'register.cas'; readonly key: string; readonly value: readonly [from: number, to: number] }
  | { readonly f: 'register.read'; readonly key: string; readonly level: Level }
  /** `sweeps`: in one transaction with two updates of 2,000 rows. */
  | { readonly f: 'list.append'; readonly key: string; readonly value: number; readonly sweeps?: true }
  | { readonly f: 'list.read'; readonly key: string; readonly level: Level }
  | {
      readonly f: 'bank.transfer'
      readonly key: string
      readonly value: Transfer
      /** In one request, or in a transaction that stays open while the client looks at balances and computes new ones. */
      readonly by: 'request' | 'steps'
    }
  | { readonly f: 'bank.read'; readonly key: string; readonly level: Level }
  /** Balances together with every transfer on record, in one statement. */
  | { readonly f: 'bank.audit'; readonly key: string; readonly level: Level }
  /** A transaction of the libSQL client. However it ends, its output has `ok` or an error code for each step that was sent. */
  | {
      readonly f: 'marks.write'
      readonly key: string
      readonly value: number
      readonly mode: 'write' | 'deferred'
      readonly steps: readonly Step[]
      readonly pause: { readonly after: number; readonly ms: number }
      readonly end: 'commit' | 'rollback'
    }
  | { readonly f: 'marks.read'; readonly key: string; readonly level: Level }
  /** `key` is the database. */
  | { readonly f: 'backup.create'; readonly key: string }
  /** Restores the backup with the time `value` under a new name, and reads every key. */
  | { readonly f: 'backup.restore'; readonly key: string; readonly value: string }
  /** Reads the clock, which the nodes share with the run. It sends no request. */
  | { readonly f: 'moment.note'; readonly key: string }
  /** Lists the gaps that the nodes report for the history of a database. */
  | { readonly f: 'moment.gaps'; readonly key: string }
  /** Restores the moment `value` under a new name, and reads every key. */
  | { readonly f: 'moment.restore'; readonly key: string; readonly value: string }
  /** The hash of everything that the replica on one node holds; asked for when nothing is written any more. */
  | { readonly f: 'replica.dump'; readonly key: string; readonly value: string }

/** A time whose writes the backup store lacks. `to` is null while no image has followed. */
export interface Gap {
  readonly from: string
  readonly to: string | null
}

/** What each kind of read brings back. */
export interface Outputs {
  readonly 'register.read': number | null
  readonly 'list.read': readonly number[]
  readonly 'bank.read': readonly number[]
  readonly 'bank.audit': { readonly balances: readonly number[]; readonly transfers: readonly Transfer[] }
  /** In ascending order. */
  readonly 'marks.read': readonly (readonly [id: number, step: number])[]
  /** The time of the backup, which identifies it. */
  readonly 'backup.create': string
  readonly 'backup.restore': readonly { readonly f: FullRead; readonly key: string; readonly output: unknown }[]
  /** A time after the first line of the operation, and before its last. */
  readonly 'moment.note': string
  readonly 'moment.gaps': readonly Gap[]
  /** `gap` has the borders that a `HISTORY_GAP` named. `replayed`: the state is beyond the image that the restore began from. */
  readonly 'moment.restore':
    | { readonly gap: Gap }
    | { readonly reached: string; readonly replayed: boolean; readonly content: Outputs['backup.restore'] }
  readonly 'replica.dump': { readonly hash: string; readonly rows: number }
}

/** What the run was made of; the first line of a history. */
export interface RunHeader {
  readonly seed: number
  readonly minutes: number
  readonly accounts: number
  readonly balance: number
  readonly databases: readonly string[]
  /** Where its nodes live: `namespaces` of the network, or one `loopback`. */
  readonly hosts: string
  /** The kinds of fault that the run draws from. Older histories do not name them. */
  readonly faults?: readonly string[]
}

interface Stamp {
  /** Microseconds of a monotonic clock since the start of the run. */
  readonly at: number
}

/**
 * One line of a history (the shape of Jepsen's: https://jepsen-io.github.io/jepsen/jepsen.history.html). Lines stand in
 * the order in which the one process that writes them saw things happen. A process does one thing after the other; one
 * whose operation ended as `info`, with an outcome that nobody knows, does not go on: another takes its place.
 */
export type HistoryEvent = Stamp &
  (
    | ({ readonly type: 'invoke'; readonly process: number; readonly via: string } & Invocation)
    /** `servedBy` is the peer id of the node that answered, for single statements. */
    | { readonly type: 'ok'; readonly process: number; readonly output?: unknown; readonly servedBy?: string }
    /** Certainly not applied, or so the error says. */
    | {
        readonly type: 'fail'
        readonly process: number
        readonly output?: unknown
        readonly error: string
        readonly text?: string
      }
    | {
        readonly type: 'info'
        readonly process: number
        readonly output?: unknown
        readonly error: string
        readonly text?: string
      }
    | { readonly type: 'run'; readonly run: RunHeader }
    /** The end of the load: reads of it come after this line. */
    | { readonly type: 'quiet' }
    /** A fault begins, ends, or could not be had on this machine or with this build. */
    | {
        readonly type: 'fault'
        readonly fault: string
        readonly phase: 'begin' | 'end' | 'skip'
        readonly what: string
      }
    /** What should not have happened, seen by the run itself: a node that does not start, a database that does not recover. */
    | { readonly type: 'problem'; readonly what: string }
    /** What is worth knowing, and judged by nobody. */
    | { readonly type: 'note'; readonly what: string }
    /** How often the nodes did certain things by themselves during the run. */
    | { readonly type: 'activity'; readonly counts: Readonly<Record<string, number>> }
    /** The leader of a database's cluster was killed or cut off. */
    | { readonly type: 'leaderless'; readonly database: string; readonly how: string }
  )
