import { backoffMs } from '@dbcluster/base/portable'
import { finalName } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import type { CoordinatorEvent } from '../events.js'
import type { FoundReplica, HostAnswer } from '../host-questions.js'
import { disownedBy, fateOf } from './disowned.js'
import { NEVER, newReplica, vacant } from './replica.js'
import { seekPorts, startLater } from './starting.js'
import type { Turn } from './turn.js'
import { reopen } from './waking.js'

/** A replica that failed to start so often counts as lost where the others serve, */
const HOPELESS_FAILURES = 6
/** but not before so much time: a full disk or a missing program is mended by then. */
const HOPELESS_MS = 180_000

/** An operator mends what prevents a removal. Within a minute after that, the removal goes on. */
const REMOVAL_PAUSES_MS = { firstMs: 1_000, maxMs: 60_000 } as const
/** One of so many failures is a warning in the log: that is every ten minutes. */
const SAY_AGAIN = 10

/** Gives up what its record disowns, once that is certain; a successor also goes by the record of the database that it is to replace. */
export const leaveWhenDisowned = (turn: Turn): boolean => {
  const { replica, saved } = turn
  if (replica.phase === 'removing') return false
  const { table, parts } = turn.context
  const records = [turn.hasSucceeded ? undefined : turn.known, table.database(finalName(saved.name))]
  const [reason] = records.flatMap((record) => (record && disownedBy(record, saved)) ?? [])
  if (reason === undefined || (replica.isRemembered && !parts.sync.synced)) return false
  leave(turn, reason)
  return true
}

/** Removes a replica, and tells the others if its database lives on: else the leader's node would go on asking for it. */
export const leave = (turn: Turn, reason: string): void => {
  remove(turn, reason)
  if (turn.record !== undefined) turn.tell({ status: 'lost' })
}

/** Its process ends, and its directory is set aside. */
export const remove = (turn: Turn, reason: string): void => {
  const removal = { reason, ...fateOf(turn.known, turn.saved) }
  letGo(turn)
  turn.become({ phase: 'removing', removal, actAtMs: 0, failures: 0 })
}

export const clear = (turn: Turn): boolean => {
  const { phase, removal, actAtMs, saved } = turn.replica
  if (phase !== 'removing' || removal === undefined || !turn.isDue(actAtMs)) return false
  turn.become({ actAtMs: NEVER })
  turn.do({ type: 'removeReplica', name: saved.name, clusterId: saved.clusterId, ...removal })
  return true
}

/** Tries again until the removal works. Until then, the name of the replica is taken here. */
export const onNotRemoved = (turn: Turn, error: string): void => {
  const { failures } = turn.replica
  const pauseMs = backoffMs(failures, REMOVAL_PAUSES_MS)
  turn.become({ failures: failures + 1, actAtMs: turn.nowMs + pauseMs })
  turn.log(failures % SAY_AGAIN === 0 ? 'warn' : 'debug', 'A replica could not be removed, and is tried again', {
    error,
    failures: failures + 1,
    retry_ms: pauseMs,
    advice: 'see that node.data_dir has room and may be written by the node; until then its name is taken here',
  })
}

/** Its directory is missing, emptied, or older than it should be: it counts as dead, and is removed and added anew. */
export const lose = (turn: Turn, reason: string): void => {
  turn.log('error', 'A replica is lost: its cluster removes it and adds a new one', { reason })
  letGo(turn)
  turn.save({ lost: reason.slice(-500) })
  turn.become({ phase: 'lost' })
  turn.tell({ status: 'lost' })
}

/** Its rqlited gave up. */
export const onFailed = (turn: Turn, { error, cause }: Extract<CoordinatorEvent, { type: 'replicaFailed' }>): void => {
  const { replica, saved, nowMs } = turn
  if (replica.phase === 'removing') return
  turn.log('error', 'Database instance failed', { error })
  if (saved.role === undefined && cause !== 'noRoom' && isHopeless(turn)) return lose(turn, error)
  turn.become({ processSinceMs: nowMs, recovering: undefined })
  startLater(turn)
  if (saved.role === 'warm') return leave(turn, error)
  turn.tell({ status: 'failed', error: error.slice(-2_000) })
  if (replica.phase !== 'up') return
  if (replica.closing !== undefined) reopen(turn)
  // The program that has its ports may be one that ends in a moment.
  if (cause === 'portsTaken' && replica.failures > 0 && turn.record !== undefined) seekPorts(turn)
}

/**
 * Whether it has failed to start for so long, while a majority of the others serves, that it is better replaced: its directory
 * may be damaged in a way that nobody but rqlited can see. On a full disk it is whole, and waits.
 */
const isHopeless = ({ replica, nowMs, isServedWithout }: Turn): boolean => {
  const { phase, comesSinceMs, failures } = replica
  if (phase !== 'up' || comesSinceMs === undefined || failures < HOPELESS_FAILURES) return false
  return nowMs - comesSinceMs >= HOPELESS_MS && isServedWithout
}

/** Queries that wait pass the gate, and find out that the replica is gone. */
const letGo = (turn: Turn): void => {
  const { phase, saved } = turn.replica
  turn.become({ process: 'down', actAtMs: NEVER, closing: undefined, end: undefined, isOpen: true })
  if (phase !== 'found' && phase !== 'lost') turn.do({ type: 'openGate', name: saved.name, woke: true })
}

/**
 * The host found directories of replicas that this node does not know as its own. The node sets one aside only if newer metadata says that
 * the replica is gone, and only after it has compared its store with the others (invariant I5). It reports all other directories, and keeps them.
 */
export const onFound = (context: CoreContext, { answer = [], error }: HostAnswer<'findReplicas'>): void => {
  const { replicas } = context.parts
  if (error !== undefined) context.log('error', 'Could not look for orphaned replicas', { error: error.message })
  const orphans = answer.filter(({ name, member }) => {
    // The directory of one that has taken a database's place has its former name until it starts.
    const successor = member && replicas.get({ name: finalName(name), clusterId: member.clusterId })
    return replicas.get(name) === undefined && successor === undefined
  })
  if (orphans.length === 0) return
  context.log('warn', 'This node has directories of replicas that it has no record of', {
    databases: orphans.map(({ name }) => name).slice(0, 50),
    count: orphans.length,
  })
  for (const orphan of orphans) judge(context, orphan)
}

const judge = (context: CoreContext, { name, member }: FoundReplica): void => {
  const record = context.table.database(name)
  if (record === undefined || member === undefined)
    return context.log('warn', 'Orphaned data is kept: nothing is known about it', { database: name })
  const { clusterId, raftId } = member
  const assignment = { peerId: context.self.peerId, raftId, host: '', httpPort: 1, raftPort: 1 }
  const saved = { ...vacant(record, assignment), clusterId, spawned: true }
  const reason = disownedBy(record, saved)
  if (reason === undefined)
    return context.log('warn', 'Orphaned data is kept until its cluster has replaced it', { database: name })
  context.log('info', 'Orphaned data is set aside', { database: name, reason })
  context.parts.replicas.begin(newReplica(saved), (turn) => remove(turn, reason))
}
