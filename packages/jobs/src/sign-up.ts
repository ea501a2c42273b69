import { createHash, randomBytes } from 'node:crypto'
import { aboutCall, checkManagesKeys, notFound } from '@dbcluster/admin'
import { authorize } from '@dbcluster/auth'
import { holderOf } from '@dbcluster/base'
import { canonicalText } from '@dbcluster/metadata'
import {
  type CreateOperation,
  type CreateResult,
  type DatabaseRecord,
  DbClusterError,
  type Decree,
  internalName,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { withGeneration } from './begin-job.js'
import { checkUnreserved } from './install/check-unreserved.js'
import { readFirstSettings } from './install/first-settings.js'
import { Install } from './install/install.js'
import { nameTaken } from './install/plan.js'
import { fromNothing } from './install/sources/nothing.js'
import { fromPresent } from './install/sources/present.js'
import type { Source } from './install/sources/source.js'
import type { JobComponents } from './kinds.js'
import { type JobRunner, STATUS_WAIT_MS } from './runner.js'
import { checkKey, keyOfSignUp, type SignUpKeyComponents } from './sign-up-key.js'

type Components = JobComponents & SignUpKeyComponents & { readonly jobs: JobRunner }

/** How often a sign-up checks whether another node has finished creating a database of the same name. */
const POLL_MS = 100

/**
 * Serves a sign-up: a request to create a database, optionally from a template. It starts an install job, and waits for the job.
 * The database's record stores a hash of the request. So any node can recognise a retry, even if the node that ran the job is gone.
 * @throws DbClusterError `CONFLICT`, `OUTCOME_UNKNOWN`, `DATABASE_NOT_FOUND` if the template is missing, or any error of the install job
 */
export const signUp = async (
  node: Components,
  given: RequestContext,
  { call = randomId(), ...fields }: CreateOperation,
): Promise<CreateResult> => {
  const operation = { ...fields, call }
  const context = { ...given, request: { ...given.request, operation } }
  try {
    return await new SignUpRequest(node, context, operation).run()
  } catch (thrown) {
    const { code, message, hint, details } = toDbClusterError(thrown)
    if (details?.job === undefined) throw thrown
    // Remove the job id from the error. Clients never retry an error that has a job id, but a sign-up may be retried with a new job.
    const { job: _, ...rest } = details
    throw new DbClusterError(code, message, { hint, details: rest, cause: thrown })
  }
}

/** Serves one request to create a database. It runs on the node that the client reached, or on a node that has the template database. */
class SignUpRequest {
  readonly #node: Components
  readonly #context: RequestContext
  readonly #operation: CreateOperation
  readonly #name: string
  readonly #mark: NonNullable<Decree['signUp']>
  readonly #install: Install

  constructor(node: Components, context: RequestContext, operation: CreateOperation & { readonly call: string }) {
    const { database: target, from: source, owner, call, wake } = operation
    this.#node = node
    this.#context = context
    this.#operation = operation
    this.#name = internalName(context.principal.app, target)
    if (source !== undefined) authorize(context.principal, 'read', source)
    if (operation.key !== undefined) checkManagesKeys(context.principal)
    const settings = readFirstSettings(context, operation, node)
    // Hash the request to recognise repeats. Leave `expires_at` out, because a caller may compute a new expiry time for each repeat.
    const { expires_at: _, ...lasting } = settings
    const text = canonicalText([this.#name, source ?? null, owner ?? null, lasting])
    this.#mark = { digest: createHash('sha256').update(text).digest('hex').slice(0, 32), call }
    const request = { kind: 'create', target, replace: false, settings, wake, signUp: this.#mark } as const
    this.#install = new Install(node, context, { ...request, ...(source !== undefined && { source }) })
  }

  async run(): Promise<CreateResult> {
    const [node, context] = [this.#node, this.#context]
    const { from, key } = this.#operation
    await this.#catchUp()
    const earlier = this.#record()
    if (earlier !== undefined) return this.#resultOf(earlier)
    if (key !== undefined) checkKey(node, context.principal, key)
    if (from === undefined) return this.#make(fromNothing)
    await checkUnreserved(node, context, from)
    if (node.coordinator.database(internalName(context.principal.app, from)) === undefined)
      throw notFound(from, 'a template is an ordinary database: create it first. `dbcluster db list` shows them')
    return fromPresent(node, context, { database: from, isTemplate: true }, (source) => this.#make(source))
  }

  /** Refreshes the database's record, in case this node missed a deletion. The empty `changeSettings` only serves to consult a majority. */
  async #catchUp(): Promise<void> {
    const { coordinator } = this.#node
    const known = coordinator.database(this.#name)
    if (known === undefined || known.decree.signUp?.call === this.#mark.call) return
    const exchange = coordinator.ask({ kind: 'changeSettings', name: this.#name, change: {} })
    await this.#context.deadline.wait(exchange).catch((error: unknown) => {
      if (toDbClusterError(error).code !== 'DATABASE_NOT_FOUND') throw error
    })
  }

  /** Returns the record if the database exists. @throws DbClusterError `CONFLICT` if this sign-up created the database and someone deleted it */
  #record(): DatabaseRecord | undefined {
    const record = this.#node.coordinator.record(this.#name)
    if (record?.established !== true) return undefined
    if (!record.deleted) return record
    if (record.decree.signUp?.call !== this.#mark.call) return undefined
    throw new DbClusterError('CONFLICT', `this call has made ${this.#operation.database}, and it was deleted since`, {
      hint: 'a new call creates it again',
    })
  }

  async #make(source: Source): Promise<CreateResult> {
    const { deadline } = this.#context
    while (this.#isMadeElsewhere()) await deadline.pause(POLL_MS)
    let failure: unknown
    if (this.#record() === undefined)
      await this.#runJob(source).catch((error: unknown) => {
        failure = error
      })
    // The job may have failed because another attempt created the database first. So look for the database's record before throwing.
    const record = this.#record()
    if (record === undefined) throw failure ?? nameTaken(this.#operation.database)
    return this.#resultOf(record)
  }

  /** Whether another connected node is already creating this database. If so, this node must wait, because its own job would fail. */
  #isMadeElsewhere(): boolean {
    const { coordinator, network } = this.#node
    const record = coordinator.record(this.#name)
    if (record?.decree.seed === undefined || record.established || record.deleted) return false
    return network.connectedPeers().includes(record.decree.replicas[0]?.peerId ?? '')
  }

  /** Starts the install job in its turn, or joins a running job for the same request. */
  async #runJob(source: Source): Promise<void> {
    const { principal, deadline } = this.#context
    await this.#install.check()
    if (this.#runningJob() !== undefined) return this.#followJob(source)
    return this.#node.jobs.inTurn(holderOf(principal), deadline, () => this.#followJob(source))
  }

  #runningJob(): string | undefined {
    return this.#node.jobs.running().find(({ digest }) => digest === this.#mark.digest)?.job
  }

  /** Polls the job until it ends, because a job that nobody polls is cancelled. */
  async #followJob(source: Source): Promise<void> {
    const { jobs } = this.#node
    const { principal, deadline } = this.#context
    const { database, from } = this.#operation
    const { digest } = this.#mark
    const id = this.#runningJob() ?? randomId()
    const subject = { job: id, kind: 'create', app: principal.app, database, digest } as const
    const about = withGeneration(this.#node, { ...subject, ...(from !== undefined && { source: from }) })
    const caller = { ...aboutCall(this.#context), part: holderOf(principal).part }
    let status = await this.#install.start(source, (work) => jobs.start(about, caller, work))
    const job = jobs.get(subject)
    while (job !== undefined && status.phase !== 'done' && deadline.error === undefined)
      status = await job.status(Math.min(STATUS_WAIT_MS, deadline.leftMs()))
    if (status.phase === 'done') return
    throw new DbClusterError('OUTCOME_UNKNOWN', `${database} was not complete when the request ended`, {
      hint: 'the job goes on: to wait for it, repeat the request within a minute, with the same owner or call',
    })
  }

  /** Builds the response once the database exists. @throws DbClusterError `CONFLICT` unless this call, or an equal one of the same owner, created it */
  async #resultOf({ decree }: DatabaseRecord): Promise<CreateResult> {
    const { database, owner } = this.#operation
    if (decree.signUp?.digest !== this.#mark.digest) throw nameTaken(database)
    const created = decree.signUp.call === this.#mark.call
    // Without an owner, the sign-ups of two customers have the same hash.
    if (!created && owner === undefined) throw nameTaken(database)
    const key = await keyOfSignUp(this.#node, this.#context, { ...this.#operation, database, created })
    return { database, created, ...(key && { key }) }
  }
}

const randomId = (): string => randomBytes(16).toString('hex')
