import { DbClusterError, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { HostedReplica, RaftView } from '@dbcluster/rqlite'
import type { LocalReplicas } from '../../server/components.js'
import { Deadline } from '../deadline.js'

/** How long a leader without its node may take to prove itself; one that is alive takes milliseconds. */
const ORPHAN_LIMIT_MS = 1_000

/**
 * How long "this replica leads" is believed, from when rqlited was asked. A `weak` read can be older than the last
 * acknowledged write by this and the leader's lease.
 */
export const VIEW_FRESH_MS = 100
/** A view this old is renewed beside the read that uses it, so that a busy database never waits for one. */
const VIEW_RENEW_MS = VIEW_FRESH_MS / 2
/** A process that does not answer within this time is as good as gone. */
const LOOK_LIMIT_MS = 2_000
/** A replica that takes longer to apply its log leaves reads to the others, and is asked again by the next one. */
const CATCH_UP_LIMIT_MS = 2_000

/** A read through Raft that takes longer is given up; the next caller begins another one. */
const PROOF_LIMIT_MS = 10_000

/** What rqlited told about Raft, and when it was asked. */
interface View {
  readonly raft: RaftView
  readonly askedAtMs: number
}

interface Session {
  readonly incarnation: string
  /** What rqlited writes. Readers look whether it was replaced when they get another object, so there is one for each view. */
  file: DatabaseFile
  view?: View | undefined
  looking?: Promise<View> | undefined
  /** The term in which this process has proved, by a read through Raft, that it applied everything acknowledged. */
  provenTerm?: number
  /** The read through Raft that is under way, and the next one: a proof must begin after the callers that share it. */
  proving?: Promise<unknown>
  nextProof?: Promise<void> | undefined
  /** Whether this process has applied what was committed when it came up. */
  caughtUp?: true
  catchingUp?: Promise<boolean> | undefined
}

/** What a `weak` read by another process needs to know. */
export interface Leadership {
  readonly file: DatabaseFile
  readonly term: number
  readonly forMs: number
}

type Read<T> = (file: DatabaseFile) => Promise<T>

/**
 * What the query path has learnt of each local replica's process: its leader, and whether `weak` may be served. Void
 * with the process; there are as many sessions as replicas here.
 */
export class ReplicaSessions {
  readonly #replicas: Pick<LocalReplicas, 'get'>
  readonly #sessions = new Map<string, Session>()

  constructor(replicas: Pick<LocalReplicas, 'get'>) {
    this.#replicas = replicas
  }

  /** The replica of this database here. @throws DbClusterError `NOT_REPLICA` */
  replica(name: string): HostedReplica {
    const replica = this.#replicas.get(name)
    if (replica !== undefined) return replica
    this.#sessions.delete(name)
    throw new DbClusterError('NOT_REPLICA', `this node holds no running replica of ${name}`, {
      hint: 'ask a node that does: the status of the database lists them',
    })
  }

  /**
   * Raft id of the leader as our replica last knew it; undefined while it knows none, or we hold no replica. It need not
   * be fresh: whoever is taken for the leader by mistake does nothing and says so, and then {@link forget} is called.
   */
  async leaderOf(name: string, deadline: Deadline): Promise<string | undefined> {
    if (this.#replicas.get(name) === undefined) return undefined
    return this.#session(name).view?.raft.leaderId ?? this.leaderNow(name, deadline)
  }

  /** As {@link leaderOf}, by a look of this moment. */
  async leaderNow(name: string, deadline: Deadline): Promise<string | undefined> {
    if (this.#replicas.get(name) === undefined) return undefined
    try {
      return (await this.#view(name, deadline)).raft.leaderId
    } catch {
      return undefined // not up yet, or going down: the caller tries elsewhere
    }
  }

  /**
   * Reads the leader's file at the level `weak`: the read sees all that was acknowledged before this leader's term, and in it
   * all up to {@link VIEW_FRESH_MS} ago. That is looked at when the read begins, and again if it took longer.
   * @throws DbClusterError `NOT_LEADER`, why the replica cannot be asked, and what `read` throws
   */
  async readLeading<T>(name: string, deadline: Deadline, read: Read<T>): Promise<T> {
    const view = await this.#proveApplied(name, deadline)
    const result = await read(this.#session(name).file)
    if (performance.now() - view.askedAtMs <= VIEW_FRESH_MS) return result
    const { raft } = await this.#view(name, deadline)
    if (raft.isLeader && raft.term === view.raft.term) return result
    throw notLeader(name)
  }

  /**
   * The term in which our replica leads, its file, and for how many milliseconds from now `weak` reads of it may begin and end without
   * another look.
   * @param proven whether a read through Raft that begins after this call comes first
   * @throws DbClusterError `NOT_LEADER`, and why the replica cannot be asked
   */
  async leads(name: string, proven: boolean): Promise<Leadership> {
    if (proven) await this.#prove(name)
    const deadline = new Deadline(LOOK_LIMIT_MS)
    try {
      // An older view would soon be asked for again.
      const { askedAtMs, raft } = await this.#proveApplied(name, deadline, VIEW_RENEW_MS)
      const { file } = this.#session(name)
      return { file, term: raft.term, forMs: askedAtMs + VIEW_FRESH_MS - performance.now() }
    } finally {
      deadline.end()
    }
  }

  /**
   * Reads the leader's file after a read through Raft that began after this call: the read sees all that was acknowledged
   * before. One read through Raft serves all calls that wait for it.
   * @throws DbClusterError as {@link readLeading} does
   */
  async readProven<T>(name: string, deadline: Deadline, read: Read<T>): Promise<T> {
    await deadline.wait(this.#prove(name))
    return read(this.#session(name).file)
  }

  /**
   * Up to where the leader has applied its log: all that was acknowledged before this call is in there.
   * @throws DbClusterError as {@link readLeading} does
   */
  async appliedIndex(name: string): Promise<number> {
    await this.#prove(name)
    return (await this.replica(name).client.status({ timeoutMs: LOOK_LIMIT_MS })).fsmIndex
  }

  /**
   * Reads the file of any replica, once its process has applied all that was committed when it came up: after a start it holds
   * its last snapshot, or nothing at all, until a leader tells how much of its log counts. A read of that would go back in
   * time, or find no table.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`, and what `read` throws
   */
  async readOwn<T>(name: string, deadline: Deadline, read: Read<T>): Promise<T> {
    const session = this.#session(name)
    const { file, caughtUp } = session
    session.catchingUp ??= caughtUp ? undefined : this.#catchUp(name, session)
    // Nothing tells us when a follower's file is replaced.
    if (session.catchingUp === undefined || (await deadline.wait(session.catchingUp))) return read({ ...file })
    throw new DbClusterError(
      'DATABASE_UNAVAILABLE',
      `the replica of ${name} on this node has not applied its log yet`,
      {
        hint: 'it has just started, and needs a leader for that; the other replicas are tried meanwhile',
      },
    )
  }

  /**
   * Proves that there is a leader which our replica reaches, before anything is passed on to it blindly: a write that is
   * lost on that way has an unknown outcome, one that was never sent has none.
   * @throws DbClusterError `NO_LEADER`
   */
  async proveLeader(name: string, deadline: Deadline): Promise<void> {
    try {
      await this.replica(name).client.readThroughRaft({ signal: deadline.signal, timeoutMs: ORPHAN_LIMIT_MS })
    } catch (cause) {
      deadline.check()
      throw new DbClusterError('NO_LEADER', `the node of the leader of ${name} can't be reached, nor can its rqlited`, {
        hint: 'the remaining replicas are electing another leader',
        cause,
      })
    }
  }

  /** Makes sure that a `weak` read served here from now on, in this term, sees all that was acknowledged before it. */
  async #proveApplied(name: string, deadline: Deadline, ageMaxMs = VIEW_FRESH_MS): Promise<View> {
    const view = await this.#view(name, deadline, ageMaxMs)
    const { term, isLeader } = view.raft
    if (!isLeader) throw notLeader(name)
    const session = this.#session(name)
    if (session.provenTerm === term) return view
    await deadline.wait(this.#prove(name))
    session.provenTerm = term
    return view
  }

  /** Leadership was not where it was thought to be. */
  forget(name: string): void {
    const session = this.#sessions.get(name)
    if (session !== undefined) session.view = undefined
  }

  async #view(name: string, deadline: Deadline, ageMaxMs = VIEW_FRESH_MS): Promise<View> {
    const session = this.#session(name)
    const { view } = session
    const ageMs = view === undefined ? Number.POSITIVE_INFINITY : performance.now() - view.askedAtMs
    if (ageMs > VIEW_RENEW_MS) session.looking ??= this.#look(name, session)
    if (view === undefined || ageMs > ageMaxMs) return deadline.wait(session.looking as Promise<View>)
    session.looking?.catch(() => undefined) // the next read that needs it looks again
    return view
  }

  /** One look at a time, shared by whoever needs one: it belongs to no single caller. */
  async #look(name: string, session: Session): Promise<View> {
    try {
      const askedAtMs = performance.now()
      const { client, stillLeads } = this.replica(name)
      const known = session.view?.raft
      const isKnown = known?.isLeader === true && (await stillLeads?.(known.term)) === true
      const raft = isKnown ? known : await client.status({ timeoutMs: LOOK_LIMIT_MS })
      session.view = { raft, askedAtMs }
      session.file = { ...session.file }
      return session.view
    } catch (thrown) {
      throw unavailable(name, thrown)
    } finally {
      session.looking = undefined
    }
  }

  async #catchUp(name: string, session: Session): Promise<boolean> {
    try {
      const ready = await this.replica(name).client.ready({ timeoutMs: CATCH_UP_LIMIT_MS })
      if (ready) session.caughtUp = true
      return ready
    } catch {
      return false // not up yet, or going down
    } finally {
      session.catchingUp = undefined
    }
  }

  /**
   * Proves by a read through Raft, which begins from now on, that our replica leads and has applied all that was acknowledged.
   * @throws DbClusterError `NOT_LEADER`, and why it failed
   */
  #prove(name: string): Promise<void> {
    const session = this.#session(name)
    session.nextProof ??= this.#proveNext(name, session)
    return session.nextProof
  }

  async #proveNext(name: string, session: Session): Promise<void> {
    await session.proving?.catch(() => undefined)
    session.nextProof = undefined
    try {
      const beganMs = performance.now()
      session.proving = this.replica(name).client.readThroughRaft({ forward: false, timeoutMs: PROOF_LIMIT_MS })
      await session.proving
      const { view } = session
      session.file = { ...session.file }
      // It confirms what is known of the leader, as a look at the status does.
      if (view?.raft.isLeader === true && view.askedAtMs < beganMs) session.view = { ...view, askedAtMs: beganMs }
    } catch (thrown) {
      throw unavailable(name, thrown)
    }
  }

  #session(name: string): Session {
    const { incarnation, file: path } = this.replica(name)
    const known = this.#sessions.get(name)
    if (known?.incarnation === incarnation) return known
    // As many as replicas here: what is gone makes room.
    for (const other of this.#sessions.keys()) if (this.#replicas.get(other) === undefined) this.#sessions.delete(other)
    const session: Session = { incarnation, file: { path, run: incarnation, tenant: splitInternalName(name).app } }
    this.#sessions.set(name, session)
    return session
  }
}

const notLeader = (name: string): DbClusterError =>
  new DbClusterError('NOT_LEADER', `the replica of ${name} on this node is not its leader`)

/** The time limit was ours: to the caller, whose own is not over, the replica cannot be used at present. */
const unavailable = (name: string, thrown: unknown): DbClusterError => {
  const error = toDbClusterError(thrown)
  // A process that has just started answers before it has any state to tell of.
  if (error.code !== 'TIMEOUT' && error.code !== 'INTERNAL') return error
  return new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} on this node does not answer`, {
    hint: 'it may be starting or overloaded; the other replicas are tried meanwhile',
    cause: error,
  })
}
