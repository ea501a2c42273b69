import { effectiveReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, type NodeMessageOf } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import { notFound, type Steps, type Survivor } from '../database/operating.js'
import type { HostAnswer } from '../host-questions.js'
import { ownReplica } from '../replica/awake-because.js'
import { startForSurvey } from '../replica/leniency.js'
import type { Hosting, ReconcileContext } from '../replica/reconcile-context.js'
import { type Replica, runOf } from '../replica/replica.js'
import { wake } from '../replica/waking.js'

/*
 * Recovers a database that has permanently lost its majority, at an operator's request. The surviving replica with the newest log
 * continues as a cluster of one. The other old replicas cannot connect to it, because their certificates predate the recovery.
 */

/** How long nodes may take to report their replicas. */
const SURVEY_MS = 4_000
/** The time limit of a whole recovery. A recovery is complete when the chosen replica serves requests as a cluster of one. */
const LIMIT_MS = 29_000

export function* recovering(
  { context }: Pick<Hosting, 'context'>,
  { name, confirmed }: CallerRequest<'recover'>,
  recoverId: string,
): Steps {
  const { nowMs } = context
  const record = context.usable(name)
  if (record === undefined) return notFound(name)
  const about = { name, clusterId: record.decree.clusterId, recoverId }
  const placed = effectiveReplicas(record).map(({ peerId }) => peerId)
  const silent = new Set(placed.filter((peerId) => context.isLive(peerId)))
  let survivors: readonly Survivor[] = []
  while (silent.size > 0 && context.nowMs < nowMs + SURVEY_MS) {
    for (const peerId of silent) context.send(peerId, { type: 'DATABASE_RECOVER_ASK', ...about })
    const survivor = yield
    if (survivor !== undefined && silent.delete(survivor.peerId)) survivors = [...survivors, survivor].sort(byAmount)
  }
  if (survivors.some((survivor) => survivor.hasLeader))
    return new DbClusterError('CONFLICT', `${name} has a leader: there is nothing to recover`, {
      hint: 'dbcluster replaces a dead replica by itself; if it does not, see the log of the node with the leader',
    })
  const chosen = survivors.find(({ unusable }) => unusable === undefined)
  const details = {
    survivors: survivors.map(({ peerId, lastIndex, lastTerm, unusable }) => ({
      peer_id: peerId,
      last_index: lastIndex,
      last_term: lastTerm,
      ...(unusable === undefined ? {} : { unusable }),
    })),
    missing: placed.filter((peerId) => !survivors.some((survivor) => survivor.peerId === peerId)),
    chosen: chosen?.peerId ?? null,
  }
  if (!confirmed || chosen === undefined) return { details: { ...details, recovered: false } }
  // Recoveries are numbered. One in progress keeps its number. A new one gets a number above all earlier attempts, even failed ones.
  const recovery = chosen.recovering ?? latestRecovery(context.usable(name) ?? record) + 1
  context.send(chosen.peerId, { type: 'DATABASE_RECOVER_DO', ...about, recovery })
  while (recoveryOf(context.usable(name) ?? record) < recovery) {
    if (context.nowMs >= nowMs + LIMIT_MS)
      return new DbClusterError(
        'OUTCOME_UNKNOWN',
        `the replica of ${name} on ${context.labelOf(chosen.peerId)} did not serve within ${LIMIT_MS} ms`,
        { hint: 'the recovery may still complete: see the log of that node, then ask again' },
      )
    yield
  }
  return { details: { ...details, recovered: true } }
}

const recoveryOf = ({ placement }: DatabaseRecord): number => placement?.recovery ?? 0

/** Returns the highest sequence number among the database's recoveries, including failed ones. */
const latestRecovery = (record: DatabaseRecord): number =>
  Math.max(recoveryOf(record), ...Object.values(record.replicas).map(({ value }) => value.recovery ?? 0))

/** Sorts replicas by newest log first. A replica that is already recovering comes before all others, so that no second recovery starts. */
const byAmount = (a: Survivor, b: Survivor): number =>
  (b.recovering ?? 0) - (a.recovering ?? 0) || b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex

/** Reports the state of this node's replica to the node that handles the operator's recovery request. */
export const onSurveyed = (
  hosting: Pick<Hosting, 'context' | 'health' | 'replicas' | 'places'>,
  { question, answer: view }: HostAnswer<'surveyReplica'>,
): void => {
  const { name, clusterId, from, recoverId } = question
  const { context, replicas } = hosting
  replicas.update({ name, clusterId }, startForSurvey)
  const replica = replicas.get({ name, clusterId })
  const { stopped } = ownReplica(hosting, name)
  const record = context.usable(name)
  const ordered = replica?.recovering ?? 0
  // Report the recovery that this replica was told to perform, unless the metadata shows that the recovery has finished.
  const recovering = record !== undefined && ordered > recoveryOf(record) ? { recovering: ordered } : undefined
  const isSilent = (view ?? stopped ?? recovering) === undefined
  // Wake the replica, because the response needs the last log index. A forced sleep without a leader does not record that index.
  // Send no response now: the asking node will repeat its request.
  if (isSilent && replica?.phase === 'asleep') return replicas.update(name, wake)
  const isWaking = replica?.failures === 0 && context.nowMs < (replica.wakingSinceMs ?? -SURVEY_MS) + SURVEY_MS / 2
  if (isSilent && isWaking) return
  const unusable = unusableReplica(replica) ?? (isSilent ? 'its rqlited does not answer' : undefined)
  context.send(from, {
    type: 'DATABASE_RECOVER_TOLD',
    name,
    clusterId,
    recoverId,
    lastIndex: view?.lastLogIndex ?? stopped?.lastIndex ?? 0,
    lastTerm: view?.lastLogTerm ?? stopped?.lastTerm ?? 0,
    hasLeader: view?.leaderId !== undefined,
    ...recovering,
    ...(unusable === undefined ? {} : { unusable }),
  })
}

const unusableReplica = (replica: Replica | undefined): string | undefined => {
  if (replica === undefined || replica.phase === 'removing') return 'there is no replica of it'
  return replica.saved.lost ?? (replica.saved.role === undefined ? undefined : 'it never became a member')
}

/**
 * Restarts the local replica as a cluster of one, at an operator's request.
 * The restart happens even if the number `recovery` is already saved on disk, because the attempt that saved it may have crashed halfway.
 */
export const onRecover = (
  pass: ReconcileContext,
  _from: string,
  { recovery }: NodeMessageOf<'DATABASE_RECOVER_DO'>,
): void => {
  const { saved, record } = pass
  const reason = refusalOf(pass, recovery)
  if (record === undefined || reason !== undefined)
    return pass.log('warn', 'A database is not recovered from this replica', { recovery, reason })
  pass.log('warn', 'An operator recovers a database from this replica alone', { recovery })
  // Increase `run`, which numbers the database's awake periods. Otherwise stale reports from the last period could put the replica to sleep.
  const run = 1 + Math.max(saved.run, ...Object.values(record.replicas).map(({ value }) => runOf(value)))
  pass.save({ run, asleep: false })
  const recovering = Math.max(recovery, saved.recovery ?? 0)
  // Hold requests at the gate until the recovery is recorded on disk. Otherwise an acknowledged write could be lost.
  const closed = { isOpen: false, closing: undefined, end: undefined }
  pass.become({ phase: 'up', process: 'down', actAtMs: 0, recovering, ...closed })
  pass.emit({ type: 'closeGate', name: saved.name })
  pass.report({ status: 'starting' })
}

const refusalOf = ({ replica, record }: ReconcileContext, recovery: number): string | undefined => {
  const unusable = unusableReplica(replica)
  if (unusable !== undefined) return unusable
  if (record === undefined || recoveryOf(record) >= recovery) return 'it was recovered already'
  return (replica.recovering ?? 0) >= recovery ? 'this replica is starting for that recovery already' : undefined
}
