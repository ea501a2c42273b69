import type { Deadline } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { writeFailure } from '../failures.js'
import { Groups, type GroupsComponents, nextGroup } from './groups.js'
import { type EntrySink, sendGroup } from './send-group.js'
import type { Committed, LoneWrite, Member, Waiting } from './write.js'

/** The most writes that wait for one database. */
const WAITING_MAX = 4_096
/** How long an open transaction waits for the lock, and others for an open transaction, while the line does not move. */
const BUSY_MS = 5_000
/** A lone write that fails in a transaction is sent twice. So after a failure, this many writes must succeed before the next such attempt. */
const SUCCESSES_AFTER_FAILURE = 16

/** The right to write to a database while all other writes wait. */
export interface WriteLock {
  /** Commits a write. If it is small, the small writes that wait follow it in the same entry. @throws as {@link WriteQueue.commit} does */
  commit(write: Member | LoneWrite, changesSchema: boolean): Promise<Committed>
  /** Idempotent. */
  end(): void
}

/** Who wants the lock: an open transaction, or a request that ends by itself. */
type Holder = 'transaction' | 'request'

/** A place in the line, of a write or of a request for the lock. */
interface Place {
  readonly waiting?: Waiting
  /** The value of {@link WriteQueue.definitions} for which the write was prepared. */
  readonly definitions?: number
  readonly holder?: Holder
  /** Takes it out of the line. */
  leave(): void
  /** Lets it go on. */
  admit(): void
}

/**
 * Orders the writes of one database. Small writes share an entry of the Raft log, and other writes are sent beside them. An open
 * transaction and a change of the schema take the {@link WriteLock}. They get it when all earlier writes have ended, and later ones wait in line.
 *
 * A transaction's lock only saves retries. Even without it, no update is lost: the commit checks the data version.
 */
export class WriteQueue {
  readonly #sink: EntrySink
  readonly #groups: Groups
  /** Those that wait for the lock, or behind its holder, in the order of their arrival. */
  readonly #line = new Set<Place>()
  #lock: { readonly holder: Holder } | undefined
  /** Entries in progress, apart from those of `#groups`. */
  #sending = 0
  #definitions = 0
  /** When the lock was last given, or its holder began to commit. */
  #movedAtMs = Number.NEGATIVE_INFINITY
  /** How many writes have succeeded since the last failure. */
  #successes = Number.POSITIVE_INFINITY

  constructor(sink: EntrySink, slots: GroupsComponents['slots']) {
    this.#sink = sink
    this.#groups = new Groups({ slots, send: (group) => this.#sendGroup(group), onIdle: () => this.#advance() })
  }

  /** Counts the changes of the schema. Read it before a write is prepared. */
  get definitions(): number {
    return this.#definitions
  }

  /** Whether a write that arrives now waits in line. */
  get isBlocked(): boolean {
    return this.#lock !== undefined || this.isWanted
  }

  /** Whether anybody waits in line. */
  get isWanted(): boolean {
    return this.#line.size > 0
  }

  /**
   * Commits a write when nobody ahead of it holds or wants the lock.
   * @param definitions as read before the write was prepared
   * @throws DbClusterError `OVERLOADED`, `SQLITE_BUSY`, `TIMEOUT`, `CANCELLED`; the errors of its entry; `OUTCOME_UNKNOWN` if its time ends
   * after it was sent
   */
  commit(write: Member | LoneWrite, definitions: number): Promise<Committed> {
    return this.#wait(write, (waiting) => {
      if (this.#line.size + this.#groups.length >= WAITING_MAX) throw overloaded()
      const admit = (): void => (definitions === this.#definitions ? this.#admit(waiting) : waiting.resolve('locked'))
      if (this.isBlocked) this.#joinLine({ waiting, definitions }, write.deadline, { admit, reject: waiting.reject })
      else admit()
    })
  }

  /** Waits for the lock. The caller must end it. @throws DbClusterError `SQLITE_BUSY`, `TIMEOUT`, `CANCELLED` */
  takeLock(holder: Holder, deadline: Deadline): Promise<WriteLock> {
    return new Promise((resolve, reject) => {
      deadline.check()
      const admit = (): void => resolve(this.#giveLock(holder))
      if (!this.isBlocked && this.#isIdle) return admit()
      this.#joinLine({ holder }, deadline, { admit, reject })
      this.#groups.hurry()
    })
  }

  get #isIdle(): boolean {
    return this.#sending === 0 && this.#groups.isIdle
  }

  #wait(write: Member | LoneWrite, begin: (waiting: Waiting) => void): Promise<Committed> {
    const { deadline } = write
    return new Promise((resolve, reject) => {
      deadline.check()
      // A lone write that was sent reports the end of its time itself, and knows more.
      const stopListening = deadline.onOver((error) => {
        if (!waiting.isSent) reject(error)
        else if ('planned' in write) reject(writeFailure(error, deadline))
      })
      const waiting: Waiting = {
        write,
        isSent: false,
        resolve: (committed) => {
          stopListening()
          if (typeof committed !== 'string')
            this.#successes = committed.some((outcome) => 'error' in outcome) ? 0 : this.#successes + 1
          resolve(committed)
        },
        reject: (error) => {
          stopListening()
          reject(error)
        },
      }
      begin(waiting)
    })
  }

  #admit(waiting: Waiting): void {
    if (isMember(waiting)) this.#groups.add(waiting)
    else void this.#whileSending(sendAlone(waiting as Waiting<LoneWrite>))
  }

  #sendGroup(group: readonly Waiting<Member>[]): Promise<void> {
    return sendGroup(
      this.#sink,
      group,
      this.#successes >= SUCCESSES_AFTER_FAILURE && this.#sink.layout().proves === true,
    )
  }

  async #whileSending(sent: Promise<void>): Promise<void> {
    this.#sending += 1
    await sent
    this.#sending -= 1
    this.#advance()
  }

  #giveLock(holder: Holder): WriteLock {
    const lock = { holder }
    this.#lock = lock
    this.#movedAtMs = performance.now()
    const commit: WriteLock['commit'] = (write, changesSchema) =>
      this.#wait(write, (waiting) => {
        this.#movedAtMs = performance.now()
        const sent = isMember(waiting)
          ? this.#sendGroup([waiting, ...(this.#lock === lock ? this.#takeFollowers() : [])])
          : sendAlone(waiting as Waiting<LoneWrite>)
        void this.#whileSending(sent)
      }).finally(() => {
        if (changesSchema) this.#definitions += 1
      })
    const end = (): void => {
      if (this.#lock !== lock) return
      this.#lock = undefined
      this.#advance()
    }
    return { commit, end }
  }

  /** The small writes in line. They pass those who want the lock, of whom the first still gets it right after this entry. */
  #takeFollowers(): readonly Waiting<Member>[] {
    const places = new Map<Waiting<Member>, Place>()
    for (const place of this.#line) {
      const { waiting, definitions } = place
      if (waiting !== undefined && isMember(waiting) && definitions === this.#definitions) places.set(waiting, place)
    }
    const { group } = nextGroup([...places.keys()])
    for (const member of group) places.get(member)?.leave()
    return group
  }

  #joinLine(
    who: Pick<Place, 'waiting' | 'definitions' | 'holder'>,
    deadline: Deadline,
    { admit, reject }: { readonly admit: () => void; readonly reject: (error: unknown) => void },
  ): void {
    const leave = (): void => {
      this.#line.delete(place)
      clearTimeout(timer)
      stopListening()
    }
    const giveUp = (error: DbClusterError): void => {
      leave()
      reject(error)
      // It may have kept others waiting.
      this.#advance()
    }
    const place: Place = { leave, admit, ...who }
    const check = (): void => {
      const leftMs = this.#movedAtMs + BUSY_MS - performance.now()
      if (leftMs < 1 && this.#meetsTransaction(place)) giveUp(busy())
      else timer = setTimeout(check, leftMs < 1 ? BUSY_MS : leftMs)
    }
    let timer = setTimeout(check, BUSY_MS)
    const stopListening = deadline.onOver(giveUp)
    this.#line.add(place)
  }

  /** Whether this place, or one ahead of it, belongs to an open transaction. */
  #meetsTransaction(place: Place): boolean {
    if (this.#lock?.holder === 'transaction') return true
    for (const ahead of this.#line)
      if (ahead.holder === 'transaction' || ahead === place) return ahead.holder === 'transaction'
    return false
  }

  #advance(): void {
    for (const place of this.#line) {
      if (this.#lock !== undefined || (place.holder !== undefined && !this.#isIdle)) return
      place.leave()
      place.admit()
    }
  }
}

const isMember = (waiting: Waiting): waiting is Waiting<Member> => 'planned' in waiting.write

const sendAlone = (waiting: Waiting<LoneWrite>): Promise<void> => {
  waiting.isSent = true
  return waiting.write.send().then(waiting.resolve, waiting.reject)
}

const busy = (): DbClusterError =>
  new DbClusterError('SQLITE_BUSY', `database is locked: a transaction has been writing for ${BUSY_MS / 1_000} s`, {
    hint: 'nothing was applied: send it again, and keep transactions short',
  })

const overloaded = (): DbClusterError =>
  new DbClusterError('OVERLOADED', `${WAITING_MAX} writes wait for this database already`, {
    hint: 'send it again in a moment; to write many rows, use a batch or a transaction',
  })
