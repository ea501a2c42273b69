import { randomBytes } from 'node:crypto'
import type { OperationOf } from '@dbcluster/client'
import { DbClusterError, timeLimitMs, toDbClusterError } from '@dbcluster/protocol'
import type { Call } from './call.js'

/** Each branch is a full copy, so an agent in a loop could fill the disks. A further one is refused. */
const BRANCHES_MAX = 20
const NAME_MAX_CHARS = 64

type Moment = Pick<OperationOf<'branch'>, 'atMs' | 'before'>

/** A branch that takes the writes to its original. */
export interface WorkBranch {
  readonly name: string
  readonly original: string
}

/**
 * The branches of the mode `branch`. Only this class chooses their names, and it trusts no name or label to show that a database is one of
 * them. So no argument of an agent leads a write to a database that existed before.
 */
export class WorkBranches {
  readonly #lifeMs: number
  /** By their own names. The newest of each original is also there by the name of that. */
  readonly #known = new Map<string, WorkBranch>()
  #turn: Promise<unknown> = Promise.resolve()

  constructor(lifeMs: number) {
    this.#lifeMs = lifeMs
  }

  /** The branch that a name stands for, if any. @throws DbClusterError `DATABASE_NOT_FOUND`, once, if it has ended */
  async find(call: Call, database: string): Promise<WorkBranch | undefined> {
    const branch = this.#known.get(database)
    if (branch === undefined || (await this.#lives(call, branch))) return branch
    for (const [name, other] of this.#known) if (other === branch) this.#known.delete(name)
    throw new DbClusterError('DATABASE_NOT_FOUND', `the branch ${branch.name} has reached its expiry, or was deleted`, {
      hint: `read ${branch.original} again: it has your earlier writes only if a person has promoted them. The next write makes a new branch`,
    })
  }

  /** The branch for a write. Concurrent first writes get the same one. */
  forWrite(call: Call, database: string): Promise<WorkBranch> {
    return this.#inTurn(async () => (await this.find(call, database)) ?? this.#make(call, database, {}))
  }

  /** Gives the original a new branch. Its earlier one stays until it expires. */
  restart(call: Call, database: string, moment: Moment): Promise<WorkBranch> {
    return this.#inTurn(() => this.#make(call, this.#known.get(database)?.original ?? database, moment))
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work)
    this.#turn = result.catch(() => undefined)
    return result
  }

  async #make(call: Call, original: string, moment: Moment): Promise<WorkBranch> {
    await this.#checkRoom(call)
    // The original's name comes last, so that a pattern for customers, such as `shop-*`, does not select the branch.
    const name = `agent-${randomBytes(6).toString('hex')}-${original}`.slice(0, NAME_MAX_CHARS)
    await call.job({ ...moment, op: 'branch', database: original, as: name, expiresAtMs: Date.now() + this.#lifeMs })
    const branch = { name, original }
    this.#known.set(name, branch).set(original, branch)
    return branch
  }

  async #checkRoom(call: Call): Promise<void> {
    const branches = [...this.#known].filter(([key, { name }]) => key === name)
    if (branches.length < BRANCHES_MAX) return
    // The entry of the original stays, so that `find` still reports the end of its branch.
    for (const [name, branch] of branches) if (!(await this.#lives(call, branch))) return void this.#known.delete(name)
    throw new DbClusterError('QUOTA_EXCEEDED', `this server has ${BRANCHES_MAX} branches, which is its limit`, {
      hint: 'ask a person to review them, and to delete some with `dbcluster db delete NAME`',
    })
  }

  /** A write to an ended branch would create an empty database. So a branch counts as ended while a write could outlast it. */
  async #lives(call: Call, { name, original }: WorkBranch): Promise<boolean> {
    try {
      const { labels, expires_at } = await call.ask<'settings'>({ op: 'settings', database: name })
      const marginMs = Math.min(timeLimitMs('transaction'), this.#lifeMs / 10)
      return labels.branch_of === original && (!expires_at || Date.parse(expires_at) > Date.now() + marginMs)
    } catch (error) {
      if (toDbClusterError(error).code === 'DATABASE_NOT_FOUND') return false
      throw error
    }
  }
}
