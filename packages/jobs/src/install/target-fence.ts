/*
 * Keeps the target of a replacement from acknowledging a write that the replacement would drop.
 *
 * 1. The job holds the fence on the target's nodes, reads the data version, and renews the hold while it gets its file.
 * 2. When the new replicas have the file, a majority of the target's nodes confirms that it knows of the proposed successor.
 *    They refuse writes until the vote on it is decided, and give no lease to the other nodes.
 * 3. A hold can lapse, so the job compares the data version. Only then does the final vote begin.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { type AdminComponents, type CopyComponents, existing, nodesUp } from '@dbcluster/admin'
import { Deadline } from '@dbcluster/base'
import type { CallerRequest } from '@dbcluster/coordinator'
import { refusalIfUnreached, settingsOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  DbClusterError,
  LIMITS,
  OPERATIONS,
  type Operation,
  type OperationResults,
} from '@dbcluster/protocol'
import { forward, holdersOf, lineageKeyOf, type RequestContext } from '@dbcluster/replica'
import { runOwn, seedAfterSeal, TARGET_WAITS_MS, type TargetComponents } from './empty-target.js'
import type { InstallRequest } from './plan.js'

/** What a node needs to fence a database. */
export type FenceComponents = TargetComponents &
  Pick<AdminComponents, 'coordinator' | 'network'> &
  Pick<CopyComponents, 'databases'>

type FenceOperation = Extract<Operation, { op: 'fence' }>
type Step = Pick<FenceOperation, 'step' | 'successor' | 'away'>

/** A node keeps a hold for 10 s, so it survives a lost renewal. */
const RENEW_MS = 2_500

/** The fence of one job around the database that it replaces. */
export class TargetFence {
  readonly #node: FenceComponents
  readonly #context: RequestContext
  readonly #request: InstallRequest
  readonly #record: DatabaseRecord
  readonly #job: string
  readonly #ended = new AbortController()
  #renewing: Promise<void> | undefined
  #version: number | undefined

  constructor(
    node: FenceComponents,
    context: RequestContext,
    target: { readonly request: InstallRequest; readonly record: DatabaseRecord; readonly job: string },
  ) {
    this.#node = node
    this.#context = context
    this.#request = target.request
    this.#record = target.record
    this.#job = target.job
  }

  /** Stops the writes. The caller must call {@link lift}. @throws DbClusterError `DATABASE_UNAVAILABLE` */
  async raise(): Promise<void> {
    this.#refuseUnreached(await this.#send({ step: 'hold' }))
    this.#renewing = this.#renew()
    this.#version = await this.#readVersion()
  }

  /** Replaces the target, if it has taken no write. @throws DbClusterError `CONFLICT`, `DATABASE_UNAVAILABLE`, or an error of the request */
  replace(request: CallerRequest<'seed'>, signal: AbortSignal): Promise<void> {
    const fenced = { ...request, replacesUpTo: this.#record.decree.generation, isFenced: true }
    return seedAfterSeal(this.#node, fenced, { signal, seal: ({ generation }) => this.#close(generation) })
  }

  /** Makes sure that the target has taken no write, and takes none before the vote. */
  async #close(successor: number): Promise<void> {
    if (!(await this.#closeOnMajority(successor))) this.#refuseUnchecked()
    const version = await this.#readVersion()
    const { kind, target, expiresAtMs } = this.#request
    // The new cluster of a purge gets the expiry that the database had at the start of the job.
    if (kind === 'purge' && settingsOf(this.#node.coordinator.database(this.#record.name)).expiresAtMs !== expiresAtMs)
      throw new DbClusterError('CONFLICT', `the expiry of ${target} was changed during this purge`, {
        hint: 'this job has changed nothing. Repeat it',
      })
    if (version === undefined || this.#version === undefined || version === this.#version) return
    throw new DbClusterError('CONFLICT', `${target} has taken a write during this ${kind}, which would drop it`, {
      hint: 'this job has changed nothing. Stop the writes, and repeat it',
    })
  }

  /** Lets the writes go on, unless the vote on the successor is open or has replaced the target. It never fails. */
  async lift(): Promise<void> {
    this.#ended.abort()
    await this.#renewing
    await this.#send({ step: 'release' })
  }

  async #renew(): Promise<void> {
    const { signal } = this.#ended
    while (await pause(RENEW_MS, true, { signal }).catch(() => false)) await this.#send({ step: 'hold' })
  }

  async #closeOnMajority(successor: number): Promise<boolean> {
    if (!this.#isKnownToAll) return true
    const holders = this.#holders
    let away: readonly string[] = []
    while (away.length < holders.length / 2) {
      const present = holders.filter((peerId) => !away.includes(peerId))
      const failed = await this.#send({ step: 'close', successor, away }, present)
      if (failed.length > 0) away = [...away, ...failed]
      // A node that is away may still have the writer's lease.
      else return away.length === 0 || (await this.#send({ step: 'recall' }, present.slice(0, 1))).length === 0
    }
    this.#refuseUnreached(away)
    return false
  }

  /** Nodes that have not confirmed a step may only be cut off. With most replicas, they would acknowledge writes even after the switch. */
  #refuseUnreached(failed: readonly string[]): void {
    if (this.#request.force === true) return
    const { coordinator, network } = this.#node
    const record = coordinator.database(this.#record.name) ?? this.#record
    const up = nodesUp(network)
    const isReached = (peerId: string): boolean => (this.#isKnownToAll ? !failed.includes(peerId) : up.has(peerId))
    const refusal = refusalIfUnreached(record, coordinator.roster?.members ?? [], isReached)
    if (refusal !== undefined) throw refusal
  }

  async #readVersion(): Promise<number | undefined> {
    // Only a check that must succeed may wake the target.
    const peek = !this.#mustCheck
    const operation = { op: 'schema', database: this.#request.target, onlyVersion: true, peek } as const
    const timeoutMs = this.#mustCheck ? LIMITS.queryTimeoutMs : TARGET_WAITS_MS
    try {
      const result = await runOwn(this.#node, this.#context, { record: this.#record, operation, timeoutMs })
      return (result as OperationResults['schema']).version
    } catch (cause) {
      this.#refuseUnchecked(cause)
      return undefined
    }
  }

  /** `replace` and `force` give up all that the target has. They are also the repair of a target that cannot be read. */
  get #mustCheck(): boolean {
    const { kind, force } = this.#request
    return kind === 'purge' || (kind === 'promote' && force !== true)
  }

  #refuseUnchecked(cause?: unknown): void {
    if (!this.#mustCheck) return
    throw new DbClusterError('DATABASE_UNAVAILABLE', `${this.#request.target} could not be checked for later writes`, {
      hint: `this job has changed nothing. Repeat it when the database serves${this.#request.kind === 'purge' ? '' : ', or replace it unchecked: force=true, --force'}`,
      cause,
    })
  }

  /** During an upgrade, only the comparison of versions guards the target. */
  get #isKnownToAll(): boolean {
    return this.#node.coordinator.level >= (OPERATIONS.fence.level ?? 0)
  }

  get #holders(): readonly string[] {
    return holdersOf(this.#node.coordinator.database(this.#record.name) ?? this.#record)
  }

  /** @returns the nodes that have not confirmed the step */
  async #send(step: Step, peerIds = this.#holders): Promise<readonly string[]> {
    if (!this.#isKnownToAll) return peerIds
    const { network } = this.#node
    const about = { database: this.#request.target, job: this.#job, clusterId: this.#record.decree.clusterId }
    const operation = { op: 'fence', ...about, ...step } as const
    const deadline = new Deadline(TARGET_WAITS_MS)
    const context = { ...this.#context, request: { ...this.#context.request, operation }, deadline, hops: 0 }
    const sendTo = async (peerId: string): Promise<unknown> =>
      peerId === network.peerId
        ? answerFence(this.#node, context, operation)
        : forward(network, peerId, context, { readOnly: true, endsAtSilence: true })
    const outcomes = await Promise.allSettled(peerIds.map(sendTo))
    deadline.end()
    return peerIds.filter((_, at) => outcomes[at]?.status === 'rejected')
  }
}

/** Takes one step of a {@link TargetFence} on this node. @throws DbClusterError `DATABASE_NOT_FOUND`, `DATABASE_UNAVAILABLE`, `TIMEOUT` */
export const answerFence = async (
  node: Pick<FenceComponents, 'coordinator' | 'databases'>,
  context: RequestContext,
  { database, job, clusterId, step, successor = 0, away = [] }: FenceOperation,
): Promise<object> => {
  const record = existing(node, context, database)
  const { fence, leases } = node.databases.get(record.name)
  const { deadline } = context
  if (step === 'hold') await fence.hold(job, clusterId, deadline)
  else if (step === 'close') await fence.close(successor, away, deadline)
  else if (step === 'release') fence.release(job)
  else
    await deadline.wait(
      leases.standing.endEverywhere({ lineage: lineageKeyOf(record), voters: holdersOf(record).toSorted() }),
    )
  return {}
}
