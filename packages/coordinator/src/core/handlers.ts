import { fromErrorBody, type NodeMessage, type NodeMessageOf, type NodeMessageType } from '@dbcluster/protocol'
import type { CallerRequest } from './caller-requests.js'
import type { CoreContext } from './context.js'
import { forgetting, onDrain, recoveringNetwork, resizing, type Steps } from './database/repair/operating.js'
import { onRecover, onSurveyed, recovering } from './database/repair/recovery.js'
import { onDialled, onLogShortened, onOffer } from './database/repair/replacing.js'
import { onRaftSeen, onResize, onVoterRemoved } from './database/repair/watching.js'
import type { CoordinatorEvent } from './events.js'
import type { HostAnswer, HostQuestion, ReplicaRun } from './host-questions.js'
import { onHashed } from './replica/comparing.js'
import { lose, onFailed, onFound, onNotRemoved } from './replica/leaving.js'
import { onCancel, onConfirm, onNeeded } from './replica/newcomers.js'
import { hibernating } from './replica/sleep-asks.js'
import { onProofAsked, onSleepAsked, onSleepTold } from './replica/sleep-proofs.js'
import { onEnd, onIdle, onIdleChecked, onQueriesHeld, onSlept } from './replica/sleeping.js'
import type { Turn } from './replica/turn.js'
import { onQueryHeld, onReady, onWakeRequest } from './replica/waking.js'

type EventOf<T> = Extract<CoordinatorEvent, { readonly type: T }>
type EventHandler<T> = (context: CoreContext, event: EventOf<T>) => void
export type MessageHandler<T extends NodeMessageType> = (
  context: CoreContext,
  from: string,
  message: NodeMessageOf<T>,
) => void

/** A message about a replica is for the one of its cluster that is here. */
const toReplica =
  <T extends Extract<NodeMessage, Pick<ReplicaRun, 'name' | 'clusterId'>>['type']>(
    hear: (turn: Turn, from: string, message: NodeMessageOf<T>) => void,
  ): MessageHandler<T> =>
  ({ parts }, from, message) =>
    parts.replicas.turn(message, (turn) => hear(turn, from, message))

/** Applications and gateways are connected, too: they have no say in this. */
const fromMember =
  <T extends NodeMessageType>(handle: MessageHandler<T>): MessageHandler<T> =>
  (context, from, message) => {
    if (context.isMember(from)) handle(context, from, message)
  }

/** Who acts on which message: total, so that a new message without a receiver does not compile. */
const MESSAGES: { readonly [T in NodeMessageType]: MessageHandler<T> } = {
  DATABASE_CREATE_ASK: ({ parts }, from, message) => parts.creations.onAsk(from, message),
  DATABASE_CREATE_REQUEST: ({ parts }, from, message) => parts.voting.onCreateRequest(from, message),
  DATABASE_CREATE_RESPONSE: ({ parts }, from, message) => parts.creations.of(message.name)?.onAnswer(from, message),
  DATABASE_CREATE_CONFIRM: ({ parts }, from, message) => parts.voting.onConfirm(from, message),
  DATABASE_CREATE_ABORT: ({ parts }, from, message) => {
    parts.leases.onAbort(from, message)
    parts.creations.of(message.name)?.onAbort(from, fromErrorBody(message.error))
  },
  DATABASE_DELETE_REQUEST: ({ parts }, from, message) => parts.voting.onDelete(from, message),
  DATABASE_DELETE_RESPONSE: ({ parts }, from, message) => parts.deletions.onResponse(from, message),
  DATABASE_IDLE_NOTIFICATION: toReplica(onIdle),
  DATABASE_STAYS_AWAKE: toReplica((turn, _from, { reason }) => turn.become({ refusal: reason })),
  DATABASE_SHUTDOWN_COORDINATED: toReplica(onEnd),
  DATABASE_SLEEP_ASK: toReplica(onSleepAsked),
  DATABASE_SLEEP_TOLD: toReplica(onSleepTold),
  DATABASE_WAKEUP_REQUEST: toReplica(onWakeRequest),
  NODE_JOIN_REQUEST: ({ parts }, from, message) => parts.membership.onJoinRequest(from, message),
  NODE_ROSTER: ({ parts }, from, { roster }) => parts.membership.adopt(roster, from),
  NODE_LEVEL: ({ parts }, from, { level }) => parts.levels.onLevel(from, level),
  NODE_ROSTER_PROPOSE: ({ parts }, from, message) => parts.rosterChanges.onPropose(from, message),
  NODE_ROSTER_VOTE: ({ parts }, from, message) => parts.rosterChanges.onAnswer(from, message),
  NODE_ACCEPTOR_READ: ({ parts }, from, message) => parts.membership.onRead(from, message),
  NODE_ACCEPTOR_PAGE: ({ parts }, from, message) => parts.membership.onPage(from, message),
  NODE_ACCEPTOR_STORE: ({ parts }, from, message) => parts.membership.onStore(from, message),
  NODE_ACCEPTOR_STORED: ({ parts }, from, message) => parts.rosterChanges.onAnswer(from, message),
  METADATA_UPDATE: (context, _from, message) => context.merge(message.records),
  METADATA_DIGEST: ({ parts }, from, message) => parts.sync.onDigest(from, message),
  METADATA_ENTRIES: ({ parts }, from, message) => parts.sync.onEntries(from, message),
  METADATA_WANT: ({ parts }, from, message) => parts.sync.onWant(from, message),
  NODE_COUNT: fromMember(({ parts }, from, message) => parts.setBack.onCount(from, message)),
  NODE_REPLACEMENT_NEEDED: fromMember(onNeeded),
  NODE_REPLACEMENT_OFFER: toReplica(onOffer),
  NODE_REPLACEMENT_CONFIRM: fromMember(onConfirm),
  NODE_REPLACEMENT_CANCEL: fromMember(onCancel),
  DATABASE_RESIZE: fromMember(toReplica(onResize)),
  DATABASE_RECOVER_ASK: fromMember((context, from, message) =>
    context.emit({ ...message, type: 'surveyReplica', from }),
  ),
  DATABASE_RECOVER_TOLD: ({ parts }, from, message) => parts.operating.onSurvivor(from, message),
  DATABASE_RECOVER_DO: fromMember(toReplica(onRecover)),
}

const onStarted: EventHandler<'started'> = (context, { info, founder }) => {
  const { membership, replicas, sync } = context.parts
  context.info = info
  if (founder) membership.found()
  replicas.onChange()
  sync.onSynced()
}

const onConnected: EventHandler<'peerConnected'> = (context, { peerId }) => {
  const { health, membership, sync, creations } = context.parts
  context.connected.add(peerId)
  health.onChecked(peerId, true)
  if (!context.admitted) membership.askToJoin(peerId)
  // Applications and gateways connect, too.
  if (!context.isMember(peerId)) return
  sync.greet(peerId)
  creations.onConnected(peerId)
}

type AnswerHandler<T extends HostQuestion['type']> = (context: CoreContext, answer: HostAnswer<T>) => void
/** Questions about one awake period of a replica. */
type ReplicaQuestion = Extract<HostQuestion, ReplicaRun>['type']

/** The replica that was asked about hears of the answer. */
const forReplica =
  <T extends ReplicaQuestion>(hear: (turn: Turn, answer: HostAnswer<T>) => void): AnswerHandler<T> =>
  ({ parts }, answer) =>
    parts.replicas.turn(answer.question, (turn) => hear(turn, answer))

/** Who acts on what this machine answers. */
const ANSWERS: { readonly [T in HostQuestion['type']]: AnswerHandler<T> } = {
  leasePorts: ({ parts }, answer) => parts.leases.onPorts(answer),
  removeReplica: ({ parts }, { question, error }) => {
    if (error === undefined) parts.replicas.onRemoved(question)
    else parts.replicas.turn(question, (turn) => onNotRemoved(turn, error.message))
  },
  checkIdle: forReplica(onIdleChecked),
  holdQueries: forReplica(onQueriesHeld),
  sleepReplica: forReplica(onSlept),
  hashContent: forReplica(onHashed),
  lookAtRaft: forReplica(onRaftSeen),
  dialReplica: forReplica(onDialled),
  shortenLog: forReplica(onLogShortened),
  removeVoter: forReplica(onVoterRemoved),
  surveyReplica: onSurveyed,
  findReplicas: onFound,
}

type RequestHandler<K extends CallerRequest['kind']> = (
  context: CoreContext,
  askId: string,
  request: CallerRequest<K>,
) => void

/** This node tells all others at once, since each of them checks keys by itself. */
const putKey: RequestHandler<'putKey'> = (context, askId, { id, grant }) => {
  if (!context.admitted)
    return context.emit({ type: 'answer', askId, result: { ok: false, error: context.notAdmitted('change API keys') } })
  context.share(grant === undefined ? context.table.putRevocation(id) : context.table.putGrant(id, grant))
  const key = context.table.key(id)
  if (key !== undefined) context.emit({ type: 'answer', askId, result: { ok: true, key } })
}

const inSteps =
  <K extends CallerRequest['kind']>(
    stepsOf: (context: CoreContext, request: CallerRequest<K>, askId: string) => Steps,
  ): RequestHandler<K> =>
  (context, askId, request) =>
    context.parts.operating.begin(askId, stepsOf(context, request, askId))

/** Who acts on what callers on this node ask. */
const REQUESTS: { readonly [K in CallerRequest['kind']]: RequestHandler<K> } = {
  ensure: ({ parts }, askId, { name }) => parts.creations.ensure(askId, name),
  seed: ({ parts }, askId, request) => parts.creations.seed(askId, request),
  delete: ({ parts }, askId, request) => parts.deletions.ask(askId, request),
  hibernate: inSteps(hibernating),
  proveAsleep: onProofAsked,
  putKey,
  drain: onDrain,
  forget: inSteps(forgetting),
  recoverNetwork: inSteps(recoveringNetwork),
  setReplication: inSteps(resizing),
  recover: inSteps(recovering),
}

/** Who acts on which event. */
const EVENTS: { readonly [T in CoordinatorEvent['type']]: EventHandler<T> } = {
  started: onStarted,
  ticked: () => {},
  selfChanged: (context, { info }) => {
    context.info = info
  },
  peerConnected: onConnected,
  peerDisconnected: ({ connected, parts: { levels, replicas } }, { peerId }) => {
    connected.delete(peerId)
    levels.onDisconnected(peerId)
    // One that waits for a replica there need not wait any longer.
    for (const { saved } of replicas.awake()) replicas.turn(saved.name)
  },
  peerChecked: ({ parts }, { peerId, healthy }) => parts.health.onChecked(peerId, healthy),
  messageReceived: (context, { from, message }) => {
    if (!context.parts.levels.accepts(from, message)) return
    // An acceptor that refuses a vote sends its roster along: one of us may be behind.
    if (message.type.startsWith('DATABASE_') && 'roster' in message && message.roster !== undefined)
      context.parts.membership.adopt(message.roster, from)
    const handle = MESSAGES[message.type] as MessageHandler<NodeMessageType>
    handle(context, from, message)
  },
  answered: (context, event) => {
    const handle = ANSWERS[event.question.type] as AnswerHandler<HostQuestion['type']>
    handle(context, event)
  },
  asked: (context, { askId, request }) => {
    const handle = REQUESTS[request.kind] as RequestHandler<CallerRequest['kind']>
    handle(context, askId, request)
  },
  replicaReady: ({ parts }, event) => parts.replicas.turn(event, (turn) => onReady(turn, event.recovery)),
  replicaGathered: ({ parts }, event) =>
    parts.replicas.turn(event, (turn) => turn.tell({ status: 'active', voters: event.voters })),
  replicaFailed: ({ parts }, event) => parts.replicas.turn(event, (turn) => onFailed(turn, event)),
  replicaLost: ({ parts }, event) => parts.replicas.turn(event, (turn) => lose(turn, event.reason)),
  replicaSealed: ({ parts }, { name, clusterId }) => parts.deletions.onSealed(name, clusterId),
  queryHeld: (context, { name }) => {
    const { replicas } = context.parts
    // Where no replica is, the query finds out for itself.
    if (replicas.get(name) === undefined) context.emit({ type: 'openGate', name, woke: false })
    else replicas.turn(name, onQueryHeld)
  },
}

/** Has an event acted on by the part that it is for. */
export const receive = (context: CoreContext, event: CoordinatorEvent): void => {
  const handle = EVENTS[event.type] as EventHandler<CoordinatorEvent['type']>
  handle(context, event)
}
