import { backoffMs } from '@dbcluster/base/portable'
import type { DatabaseRecord } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import type { HostAnswer, PortOffer } from '../host-questions.js'
import { hasPorts, isBarred, isSameAddress, usedPorts } from '../network/addresses.js'
import { isNoted, newClaim, sendClaim } from './address-claim.js'
import type { ReconcileContext } from './reconcile-context.js'
import { type AddressClaim, isRecovering, keyOf, runOf } from './replica.js'
import { wake } from './waking.js'

/*
 * The ports of a replica. It gives them back when it falls asleep, and leases ports again when it wakes: its old ones, unless an awake
 * replica or another program has them. It reports its address before it starts, and waits for the reports of the other replicas.
 *
 * Changes of the port source go to the context at once, not after the pass: they need nothing on disk, and their order matters.
 */

/**
 * How long a waking replica waits for the addresses of the others: until it knows those of a majority, and for the rest. In the first
 * run, all addresses are new, so a late report always costs a second join. The same holds for a copy.
 */
const EXCHANGE_MS = { majority: 10_000, rest: 100, restAtFirst: 1_000 } as const
/** The pauses before a sleeping replica is woken so that it can release pinned ports. */
const UNPIN_PAUSES_MS = { firstMs: 2_000, maxMs: 600_000 } as const
/** Pause after a search for ports that failed. */
const SEEK_AGAIN_MS = 500

/** Whether sleeping replicas give their ports up. */
const sharesPorts = ({ config }: CoreContext): boolean => config.portPairs > 0

/**
 * Restores a replica's ports after this node's start. A replica that was awake keeps them, because its rqlited may still run. A
 * sleeping replica does not, because many sleeping replicas may name the same ports.
 */
export const resumePorts = (pass: ReconcileContext): void => {
  const { saved, context } = pass
  if (!hasPorts(saved.assignment)) return pass.become({ ports: 'released' })
  // A replica that was woken but had no place yet is still reported as `stopped`, and has no process.
  const hasStarted = !saved.asleep && pass.stateOf(context.self.peerId)?.status !== 'stopped'
  if (hasStarted || !sharesPorts(context)) return keep(pass, saved.assignment)
  rest(pass)
  if (!saved.asleep || hasStopRecord(pass)) pass.become({ ports: 'released' })
}

/** A replica that sleeps or is lost gives its ports back. */
export const yieldPorts = (pass: ReconcileContext): boolean => {
  const { phase, ports, claim, saved } = pass.replica
  if (phase !== 'asleep' && phase !== 'lost') return false
  if (ports === 'pinned' && phase === 'asleep') return wakeToUnpin(pass)
  const holds = ports === 'held' || ports === 'pinned'
  if (claim === undefined && !(holds && sharesPorts(pass.context))) return false
  if (phase === 'lost') pass.context.emit({ type: 'releasePorts', leaseKey: saved.name })
  else if (hasStopRecord(pass) || claim !== undefined) rest(pass)
  else {
    pass.become({ ports: 'checking' })
    pass.emit({ type: 'checkSnapshot', ...keyOf(pass.replica) })
    return true
  }
  pass.become({ ports: 'released', claim: undefined, unpinWakes: 0 })
  return true
}

/** The host leaves a stop record only after a snapshot of the whole log. */
const hasStopRecord = ({ saved }: ReconcileContext): boolean => saved.stopped?.run === saved.run

/**
 * Releases the ports if the snapshot lists the voters. Otherwise the addresses cannot be changed at the next start, so the
 * replica keeps (pins) its ports.
 */
export const onSnapshotChecked = (pass: ReconcileContext, { question, answer }: HostAnswer<'checkSnapshot'>): void => {
  const { phase, ports, saved } = pass.replica
  if (phase !== 'asleep' || ports !== 'checking' || question.run !== saved.run) return
  if (answer === true) rest(pass)
  else keep(pass, saved.assignment)
  pass.become(answer === true ? { ports: 'released', unpinWakes: 0 } : { ports: 'pinned', processSinceMs: pass.nowMs })
}

/** Pinned ports would use the range up over time. So the database wakes, and the replica takes a snapshot when it next falls asleep. */
const wakeToUnpin = (pass: ReconcileContext): boolean => {
  const { replica, context, placed, nowMs } = pass
  if (context.config.portPairs >= context.config.maxDatabases) return false
  if (!pass.isDue(replica.processSinceMs + backoffMs(replica.unpinWakes, UNPIN_PAUSES_MS))) return false
  pass.become({ unpinWakes: replica.unpinWakes + 1, processSinceMs: nowMs })
  // Wake only if a majority is up. Without one, the database could not fall asleep again.
  if (placed.filter(({ peerId }) => context.isLive(peerId)).length >= pass.majority) wake(pass)
  return true
}

/** Whether the replica holds the ports of its assignment, and owns that Raft address. */
export const hasAddress = ({ replica, saved, context }: ReconcileContext): boolean =>
  (replica.ports === 'held' || replica.ports === 'pinned') &&
  replica.claim === undefined &&
  saved.assignment.host === context.host

/** Takes the next step to get an address for a replica that is about to start. @returns whether it took a step */
export const takeAddress = (pass: ReconcileContext, record: DatabaseRecord): boolean => {
  const { replica, saved, context } = pass
  const { ports, claim } = replica
  if (ports === 'seeking' || ports === 'refused') return false
  if (claim !== undefined) return continueClaim(pass, record, claim)
  if (ports === 'offered') {
    pass.become({ ports: 'held', claim: newClaim(pass, saved.assignment) })
    return true
  }
  const { raftId, host, httpPort, raftPort } = saved.assignment
  const history = usedPorts(context, record, { raftId, host: context.host })
  // On another host, its old port may belong to another replica.
  const isOwn = hasPorts(saved.assignment) && (host === context.host || !history.barred.includes(raftPort))
  const preferred = isOwn ? { httpPort, raftPort } : undefined
  context.emit({ type: 'releasePorts', leaseKey: saved.name })
  const leaseKey = `${saved.name}/${context.freshId()}`
  context.emit({ type: 'findPorts', ...keyOf(replica), leaseKey, preferred, history })
  pass.become({ ports: 'seeking' })
  // Delay the report `starting` until the ports are known, because other nodes treat its address as final for this run.
  if (pass.reported?.status === 'starting') pass.reported = undefined
  return true
}

/** Handles the result of a search for ports. The caller has just released the temporary lease, so the ports are still free. */
export const onPortsFound = (pass: ReconcileContext, { answer: found, error }: HostAnswer<'findPorts'>): void => {
  const { replica, saved } = pass
  if (replica.ports !== 'seeking') return
  pass.become({ ports: 'released' })
  if (replica.phase !== 'up') return
  if (found === undefined) return seekLater(pass, error?.message ?? 'no ports are free')
  keep(pass, found)
  pass.become({ ports: 'held' })
  if (isSameAddress(found, saved.assignment)) moveTo(pass, found)
  else pass.become({ claim: newClaim(pass, found) })
}

const continueClaim = (pass: ReconcileContext, record: DatabaseRecord, claim: AddressClaim): boolean => {
  const { replica, saved, context } = pass
  // A recovered replica is alone in its lineage, so its address cannot conflict with another replica's.
  const isAlone = isRecovering(replica)
  if (!isAlone && isBarred(context, record, { ...saved.assignment, ...claim.address })) {
    context.emit({ type: 'releasePorts', leaseKey: saved.name })
    pass.become({ ports: 'released', claim: undefined })
    // A newcomer has no address of its own to return to. The leader's node tries again with another one.
    if (!saved.spawned) pass.become({ ports: 'refused' })
    else seekLater(pass, `another replica of the database has claimed Raft port ${claim.address.raftPort}`)
    return true
  }
  if (!isAlone && !isNoted(pass, claim)) return sendClaim(pass, claim)
  pass.become({ claim: undefined })
  moveTo(pass, claim.address)
  return true
}

const seekLater = (pass: ReconcileContext, error: string): void => {
  const { context, saved, nowMs } = pass
  pass.become({ actAtMs: nowMs + SEEK_AGAIN_MS * (1 + context.stagger) })
  const own = pass.stateOf(context.self.peerId)
  if (own?.status === 'failed' && runOf(own) === saved.run) return
  pass.log('warn', 'A replica cannot start: no ports are free', { reason: error })
  pass.report({ status: 'failed', error })
}

const moveTo = (pass: ReconcileContext, { host, httpPort, raftPort }: PortOffer): void => {
  const before = pass.saved.assignment
  const hasMoved = !isSameAddress(before, { host, raftPort })
  if (hasMoved || httpPort !== before.httpPort) pass.save({ assignment: { ...before, host, httpPort, raftPort } })
  if (hasPorts(before) && raftPort !== before.raftPort)
    pass.log('info', 'A replica moves to other ports', { raft_port: raftPort, former_raft_port: before.raftPort })
  pass.become({ hasMoved: hasMoved || pass.replica.hasMoved, processSinceMs: pass.nowMs })
  pass.report({ status: 'starting' })
}

/** Whether the replica on another node has reported its address for this run. Always true if sleeping replicas keep their ports. */
export const hasReported = (pass: ReconcileContext, peerId: string): boolean => {
  const state = pass.stateOf(peerId)
  if (!sharesPorts(pass.context)) return true
  return state !== undefined && runOf(state) >= pass.saved.run && state.claim === undefined
}

/** Whether a waking replica still waits for the addresses of the others. A replica that reports after the time limit must rejoin the cluster. */
export const awaitsAddresses = (pass: ReconcileContext): boolean => {
  const { replica, context, others } = pass
  if (!replica.hasSlept) return false
  const coming = others.filter(({ peerId }) => context.isLive(peerId) && pass.stateOf(peerId)?.status !== 'lost')
  const known = coming.filter(({ peerId }) => hasReported(pass, peerId))
  if (known.length === coming.length || coming.length + 1 < pass.majority) return false
  const restMs = pass.saved.run === 1 || pass.saved.copied ? EXCHANGE_MS.restAtFirst : EXCHANGE_MS.rest
  const limitMs = known.length + 1 >= pass.majority ? restMs : EXCHANGE_MS.majority
  return !pass.isDue(Math.max(replica.processSinceMs, replica.wakingSinceMs ?? 0) + limitMs)
}

const keep = ({ context, saved }: ReconcileContext, { host, httpPort, raftPort }: PortOffer): void =>
  context.emit({ type: 'keepPorts', name: saved.name, ports: { host, httpPort, raftPort } })

const rest = ({ context, saved }: ReconcileContext): void => {
  const { host, httpPort, raftPort } = saved.assignment
  if (hasPorts(saved.assignment))
    context.emit({ type: 'restPorts', name: saved.name, ports: { host, httpPort, raftPort } })
  else context.emit({ type: 'releasePorts', leaseKey: saved.name })
}
