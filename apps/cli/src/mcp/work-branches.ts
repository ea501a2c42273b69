import { createHmac, randomBytes } from 'node:crypto'
import type { OperationOf } from '@dbcluster/client'
import { DbClusterError, type SettingsResult, timeLimitMs, toDbClusterError } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import { askTimeMs } from '../connection/network-time.js'
import type { Call } from './call.js'

const NAME_MAX_CHARS = 64
/** A random part, its signature, and the start of the original's name. That comes last, so that a pattern such as `shop-*` selects no branch. */
const NAME = /^agent-([0-9a-f]{8})[0-9a-f]{8}-(.+)$/

type Moment = Pick<OperationOf<'branch'>, 'atMs' | 'before'>

/** A branch that takes the writes to its original. */
export interface WorkBranch {
  readonly name: string
  readonly original: string
}

interface WorkBranchesInit {
  /** Signs the names. */
  readonly credential: string
  readonly lifeMs: number
  /** Each branch is a full copy, so an agent in a loop could fill the disks. A further one is refused. */
  readonly countMax: number
}

/**
 * The branches of the mode `branch`. A branch is identified by its name, which works in any process with the same credential.
 * The original's name never leads to a branch: one process may serve many conversations, and the protocol does not tell them apart.
 * Only this class chooses and signs such names. So no argument of an agent leads a write to a database that somebody else has made.
 */
export class WorkBranches {
  readonly #init: WorkBranchesInit
  /** Branches are made one at a time, so that each counts for the limit of the next. */
  readonly #inTurn = pLimit(1)

  constructor(init: WorkBranchesInit) {
    this.#init = init
  }

  /**
   * The branch with this name. Undefined for any other database.
   * @throws DbClusterError `DATABASE_NOT_FOUND` if the branch or its original has ended
   */
  async find(call: Call, name: string): Promise<WorkBranch | undefined> {
    if (!this.#isOwn(name)) return undefined
    const original = await this.#originalOf(call, name)
    if (original !== undefined && (await hasOriginal(call, { name, original }))) return { name, original }
    throw original === undefined ? branchEnded(name) : originalEnded({ name, original })
  }

  /** The branch for a write. Each write to an original gets a new one. */
  async forWrite(call: Call, database: string): Promise<WorkBranch> {
    return (await this.find(call, database)) ?? this.#inTurn(() => this.#make(call, database, {}))
  }

  /** Gives the original a new branch. Its earlier one stays until it expires. */
  async restart(call: Call, database: string, moment: Moment): Promise<WorkBranch> {
    const original = (await this.find(call, database))?.original ?? database
    return this.#inTurn(() => this.#make(call, original, moment))
  }

  async #make(call: Call, original: string, moment: Moment): Promise<WorkBranch> {
    await this.#checkRoom(call)
    const name = this.#nameOf(randomBytes(4).toString('hex'), original)
    const expiresAtMs = (await askTimeMs(call.ask)) + this.#init.lifeMs
    await call.job({ ...moment, op: 'branch', database: original, as: name, expiresAtMs })
    // A past moment may belong to an earlier database of that name.
    const isPast = Object.keys(moment).length > 0
    if (isPast && !(await hasOriginal(call, { name, original }))) throw originalEnded({ name, original })
    return { name, original }
  }

  #nameOf(random: string, original: string): string {
    const nameWith = (signature: string): string => `agent-${random}${signature}-${original}`.slice(0, NAME_MAX_CHARS)
    const blank = nameWith('0'.repeat(8))
    return nameWith(createHmac('sha256', this.#init.credential).update(blank).digest('hex').slice(0, 8))
  }

  /** Whether a process with this credential has chosen the name, and for this original if one is given. */
  #isOwn(name: string, original?: string): boolean {
    const [, random, start = ''] = NAME.exec(name) ?? []
    return random !== undefined && this.#nameOf(random, original ?? start) === name
  }

  async #checkRoom(call: Call): Promise<void> {
    const { countMax } = this.#init
    const { databases } = await call.ask<'list'>({ op: 'list', prefix: 'agent-' })
    if (databases.filter((name) => this.#isOwn(name)).length < countMax) return
    throw new DbClusterError('QUOTA_EXCEEDED', `this key has reached its limit of branches, which is ${countMax}`, {
      hint: 'to continue in a branch, give its name as database. Or ask a person to delete some with `dbcluster db delete NAME`, or to raise --max-branches',
    })
  }

  /**
   * Undefined if the branch has ended. A write to an ended branch would create an empty database, so a branch counts as ended while a write
   * could outlast it.
   */
  async #originalOf(call: Call, name: string): Promise<string | undefined> {
    const { labels, expires_at } = (await settingsOf(call, name)) ?? {}
    const marginMs = Math.min(timeLimitMs('transaction'), this.#init.lifeMs / 10)
    if (expires_at && Date.parse(expires_at) <= (await askTimeMs(call.ask)) + marginMs) return undefined
    return labels?.branch_of !== undefined && this.#isOwn(name, labels.branch_of) ? labels.branch_of : undefined
  }
}

/** Whether the original still lives. If another database has taken its name, the label no longer selects the branch. */
const hasOriginal = async (call: Call, { name, original }: WorkBranch): Promise<boolean> => {
  if ((await settingsOf(call, original)) === undefined) return false
  const { databases } = await call.ask<'list'>({ op: 'list', prefix: name, labels: { branch_of: original } })
  return databases.includes(name)
}

const settingsOf = (call: Call, database: string): Promise<SettingsResult | undefined> =>
  call.ask<'settings'>({ op: 'settings', database }).catch((error: unknown) => {
    if (toDbClusterError(error).code === 'DATABASE_NOT_FOUND') return undefined
    throw error
  })

const branchEnded = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `the branch ${name} has reached its expiry, or was deleted`, {
    hint: 'read its original again: it has your earlier writes only if a person has promoted them. A write to the original makes a new branch',
  })

const originalEnded = ({ name, original }: WorkBranch): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `${original}, the original of the branch ${name}, was deleted`, {
    hint: `do not have that branch promoted. If there is a database ${original} now, it may belong to another customer: ask a person before you go on`,
  })
