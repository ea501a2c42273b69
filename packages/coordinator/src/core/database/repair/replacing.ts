import { backoffMs } from '@dbcluster/base/portable'
import type { NodeMessageOf, ReplicaAssignment } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import type { HostAnswer } from '../../host-questions.js'
import { leastLoaded, Tally } from '../../network/consensus/proposal.js'
import { keyOf } from '../../replica/replica.js'
import type { Turn } from '../../replica/turn.js'
import { majorsOf } from './repair-facts.js'
import type { VoterStanding } from './repair-plan.js'
import type { Repair } from './watch.js'

/*
 * The node that decides brings newcomers in. It asks other nodes for room, chooses one, has it start rqlited, and lets that join.
 */

/**
 * How long each phase may take. A slow node has time to answer, since no caller waits for a replacement. A newcomer that would have to
 * wait longer for a short log is as well served by the whole one.
 */
const PHASE_MS = { asking: 4_000, starting: 25_000, shortening: 5_000, joining: 30_000 } as const
/** How often the leader's node repeats to the newcomer's node what it is to do: a message may get lost. */
const AGAIN_MS = 1_000
const RETRY_MS = { firstMs: 2_000, maxMs: 60_000 } as const
/** The log repeats a reason after so many tries: that is every ten minutes. */
const SAY_AGAIN = 10

/** Asks other nodes for room. */
export const seekNewcomer = (turn: Turn, voters: readonly VoterStanding[]): void => {
  const { context, record, saved, nowMs } = turn
  const asked = candidates(context, voters)
  if (record === undefined) return
  const majors = majorsOf(context, voters)
  if (majors.length > 1)
    return pause(turn, `its replicas run rqlite ${majors.join(' and ')}: upgrade rqlite on their other nodes first`)
  if (asked.length === 0) return pause(turn, 'no other node of the network is up and free to take it')
  const repairId = context.freshId()
  enter(turn, 'asking', { repairId, startedMs: nowMs, asked, answers: new Tally() })
  const dead = voters.filter(({ condition }) => condition === 'dead')
  turn.log('info', 'A replica must be replaced', {
    dead: dead.map(({ peerId }) => context.labelOf(peerId)),
    asked: asked.map((peerId) => context.labelOf(peerId)),
  })
  const { name, clusterId } = saved
  // Sent after the placement: a newcomer must not get an address that is in there.
  for (const to of asked)
    turn.do({ type: 'send', to, message: { type: 'NODE_REPLACEMENT_NEEDED', name, clusterId, repairId, record } })
}

export const onOffer = (turn: Turn, from: string, message: NodeMessageOf<'NODE_REPLACEMENT_OFFER'>): void => {
  const { repair } = turn.replica.watch
  const isOurs = repair?.repairId === message.repairId
  if (isOurs && repair.phase === 'asking') {
    repair.answers.count(from, message)
    if (repair.answers.promises.size >= repair.asked.length) choose(turn)
  } else if (message.offer !== undefined) cancel(turn, message.offer)
  else if (isOurs && repair.newcomer?.peerId === from)
    fail(turn, 'the new replica is not there: see the log of that node')
}

export const onDialled = (turn: Turn, { question, answer: isReached }: HostAnswer<'dialReplica'>): void => {
  const { repair } = turn.replica.watch
  if (isReached !== true || repair?.repairId !== question.repairId || repair.phase !== 'starting') return
  enter(turn, 'shortening', repair)
  turn.do({ type: 'shortenLog', ...keyOf(turn.replica) })
}

/** The log is short now, or that failed: then the newcomer takes longer. */
export const onLogShortened = (turn: Turn): void => {
  const { repair } = turn.replica.watch
  if (repair?.phase === 'shortening') enter(turn, 'joining', repair)
}

/** Tells the newcomer's node to start it or, once there is room, to have it join. That is repeated until Raft lists it as a voter. */
export const instruct = (turn: Turn, joins: boolean): void => {
  const { repair } = turn.replica.watch
  if (repair?.newcomer === undefined || turn.nowMs < repair.againMs) return
  turn.watch({ repair: { ...repair, againMs: turn.nowMs + AGAIN_MS } })
  const { name, clusterId } = turn.saved
  const { repairId, newcomer: assignment } = repair
  const message = { type: 'NODE_REPLACEMENT_CONFIRM', name, clusterId, repairId, assignment, joins } as const
  turn.do({ type: 'send', to: assignment.peerId, message })
}

/** @returns whether the newcomer is a voter now, and the attempt is over */
export const hasJoined = (turn: Turn, voters: readonly VoterStanding[]): boolean => {
  const { repair } = turn.replica.watch
  const newcomer = voters.find(({ raftId }) => raftId === repair?.newcomer?.raftId)
  if (repair === undefined || newcomer === undefined) return false
  turn.log('info', 'A replica joined', {
    node: turn.context.labelOf(newcomer.peerId),
    duration_ms: Math.round(turn.nowMs - repair.startedMs),
  })
  turn.watch({ repair: undefined, failures: 0, failedOn: new Set(), lookAtMs: 0 })
  return true
}

/** Has the newcomer started, and finds out whether it is up; or a phase has taken too long. */
export const continueRepair = (turn: Turn): boolean => {
  const { repair } = turn.replica.watch
  if (repair === undefined) return false
  const { phase, repairId, newcomer } = repair
  if (turn.isDue(repair.deadlineMs)) {
    if (phase === 'asking') choose(turn)
    else if (phase === 'shortening') enter(turn, 'joining', repair)
    else if (phase === 'starting') fail(turn, 'its Raft port cannot be reached from the node of the leader')
    else fail(turn, 'it did not join in time')
    return true
  }
  if (phase !== 'starting' || newcomer === undefined || !turn.isDue(repair.againMs)) return false
  instruct(turn, false)
  const { host, raftPort } = newcomer
  turn.do({ type: 'dialReplica', ...keyOf(turn.replica), repairId, host, raftPort })
  return true
}

/** Ends the replacement. If the newcomer has started, or joins all the same, the next look at the voters finds it. */
export const abandonRepair = (turn: Turn, reason: string): void => {
  if (turn.replica.watch.repair === undefined) return
  turn.log('info', 'A replacement was cancelled', { reason })
  turn.watch({ repair: undefined })
}

const enter = (turn: Turn, phase: Repair['phase'], repair: Omit<Repair, 'phase' | 'deadlineMs' | 'againMs'>): void =>
  turn.watch({ repair: { ...repair, phase, deadlineMs: turn.nowMs + PHASE_MS[phase], againMs: 0 } })

/** All offers are in that will come. */
const choose = (turn: Turn): void => {
  const { repair, failedOn } = turn.replica.watch
  if (repair === undefined) return
  const { context, placed } = turn
  const { offers } = repair.answers
  const hosts = new Set(placed.filter(({ peerId }) => context.isLive(peerId)).map(({ host }) => host))
  // A machine with a replica of this database comes after the others, and a node that a newcomer failed on is the last.
  const loadOf = ({ peerId, host }: ReplicaAssignment): number =>
    context.loadOf(peerId) + (hosts.has(host) ? 10 : 0) + (failedOn.has(peerId) ? 100 : 0)
  const [assignment] = leastLoaded(offers, loadOf)
  for (const offer of offers) if (offer !== assignment) cancel(turn, offer)
  if (assignment === undefined) {
    const reasons = repair.answers.reasons(repair.asked, (peerId) => context.labelOf(peerId))
    return pause(turn, reasons.join('; '))
  }
  enter(turn, 'starting', { ...repair, newcomer: assignment })
}

/** Live members without a replica of it that is well. */
export const candidates = (context: CoreContext, voters: readonly VoterStanding[]): readonly string[] => {
  const holding = new Set(voters.filter(({ condition }) => condition !== 'dead').map(({ peerId }) => peerId))
  return context.liveMembers().filter((peerId) => {
    const info = context.table.node(peerId)?.info.value
    return !holding.has(peerId) && info?.draining !== true && info?.stopping !== true
  })
}

const fail = (turn: Turn, reason: string): void => {
  const { repair, failedOn } = turn.replica.watch
  const peerId = repair?.newcomer?.peerId
  if (peerId === undefined) return
  turn.watch({ failedOn: new Set([...failedOn, peerId]) })
  pause(turn, `${turn.context.labelOf(peerId)}: ${reason}`)
}

const pause = (turn: Turn, reason: string): void => {
  const { failures, lastReason } = turn.replica.watch
  const pauseMs = backoffMs(failures, RETRY_MS)
  turn.watch({ repair: undefined, failures: failures + 1, lastReason: reason, retryAtMs: turn.nowMs + pauseMs })
  // Tries go on for as long as a node is missing.
  const isNews = lastReason !== reason || failures % SAY_AGAIN === 0
  turn.log(isNews ? 'warn' : 'debug', 'A failed node is not replaced', { reason, retry_in_ms: pauseMs })
}

export const cancel = (turn: Turn, { peerId, raftId }: Pick<ReplicaAssignment, 'peerId' | 'raftId'>): void => {
  const { name, clusterId } = turn.saved
  turn.send(peerId, { type: 'NODE_REPLACEMENT_CANCEL', name, clusterId, raftId })
}
