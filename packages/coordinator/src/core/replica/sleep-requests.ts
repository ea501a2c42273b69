import { settingsOf } from '@dbcluster/metadata'
import { DbClusterError } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import { notFound, type Steps } from '../database/operating.js'
import type { Hosting, ReconcileContext } from './reconcile-context.js'
import { keyOf, runOf } from './replica.js'
import { hurry } from './waking.js'

/** How long falling asleep on request may take. */
const LIMIT_MS = 10_000
/** If the database is still awake this long after the request, the user gets the reason as an error. */
const REFUSE_AFTER_MS = 1_000

/** A user wants a database asleep now. */
export function* hibernating(
  { context, replicas }: Pick<Hosting, 'context' | 'replicas'>,
  { name }: CallerRequest<'hibernate'>,
): Steps {
  const { nowMs } = context
  const replica = replicas.get(name)
  if (replica === undefined) return context.usable(name) === undefined ? notFound(name) : notHere(name)
  const { run } = replica.saved
  replicas.update(name, (pass) => pass.become({ refusal: undefined }))
  while (context.nowMs < nowMs + LIMIT_MS) {
    let answer: object | undefined = notHere(name)
    replicas.update(name, (pass) => {
      answer = demandSleep(pass, run, context.nowMs >= nowMs + REFUSE_AFTER_MS)
    })
    if (answer !== undefined) return answer
    yield
  }
  const isUp = replicas.get(name)?.phase === 'up'
  return isUp ? notAsleep(name, `its replicas were not all up within ${LIMIT_MS} ms`) : late(name)
}

/** Asks the leader's node to put the database to sleep. @returns `{}` once it sleeps, an error if it cannot, and undefined until then */
const demandSleep = (pass: ReconcileContext, run: number, mayRefuse: boolean): object | undefined => {
  const { replica, saved, record } = pass
  const { phase, refusal } = replica
  const { name } = saved
  const hasPart = (phase === 'up' || phase === 'stopping' || phase === 'asleep') && saved.role !== 'warm'
  if (record === undefined || !hasPart) return record ? notHere(name) : notFound(name)
  if (settingsOf(record).hibernationTimeoutMs === 0) return keptAwake(name)
  if (phase === 'asleep' && pass.haveOthersStopped) return {}
  if ((replica.wish?.run ?? saved.run) > run) return notAsleep(name, 'a query or a move woke it meanwhile')
  if (refusal !== undefined && mayRefuse) return notAsleep(name, refusal)
  if (phase === 'up') hurry(pass)
  // After a wake, other replicas may still be starting: the request waits for them.
  if (phase === 'up' && replica.process === 'ready' && !isWakingElsewhere(pass))
    for (const { peerId } of pass.placed)
      pass.send(peerId, { type: 'DATABASE_IDLE_NOTIFICATION', ...keyOf(replica), idleMs: 0, demand: true })
  return undefined
}

const isWakingElsewhere = (pass: ReconcileContext): boolean =>
  pass.others.some(({ peerId }) => {
    if (!pass.context.isLive(peerId)) return false
    const state = pass.stateOf(peerId)
    // A replica of a new database has not reported yet.
    if (state === undefined) return true
    return state.status === 'starting' || (state.status === 'stopped' && runOf(state) < pass.saved.run)
  })

const notHere = (name: string): DbClusterError =>
  new DbClusterError('NOT_REPLICA', `this node holds no replica of ${name}`, { hint: 'ask one that does' })

const notAsleep = (name: string, reason: string): DbClusterError =>
  new DbClusterError('CONFLICT', `${name} was not put to sleep: ${reason}`, {
    hint: 'a database can sleep only without queries in progress, and when its replicas can be reached: try again in a moment',
  })

const keptAwake = (name: string): DbClusterError =>
  new DbClusterError('CONFLICT', `${name} was not put to sleep: its hibernation_timeout is 0, so it stays awake`, {
    hint: 'change that setting first, with dbcluster db set or POST /v1/database/settings',
  })

const late = (name: string): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `not all replicas of ${name} stopped within ${LIMIT_MS} ms`, {
    hint: 'the status of the database shows which: they are stopped as soon as they can be',
  })
