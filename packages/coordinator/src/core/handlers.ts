import { fromErrorBody, type NodeMessage, type NodeMessageOf, type NodeMessageType } from '@dbcluster/protocol'
import type { CallerRequest } from './caller-requests.js'
import type { CoreContext } from './context.js'
import { onLeasesEnded, onVote } from './copy/ballots.js'
import { onCopyReady } from './copy/copying.js'
import { onCheck, onChecked, onClosed, onDoubt, onPropose } from './copy/holding.js'
import { onFetch, onFetched } from './copy/receiving.js'
import type { Steps } from './database/operating.js'
import { DORMANT_REQUESTS, ignores } from './dormancy.js'
import type { CoordinatorEvent } from './events.js'
import type { HostAnswer, HostQuestion, ReplicaRun } from './host-questions.js'
import { onLogRequested, refusalForLog } from './logs/log-request.js'
import { moving } from './moves/move-request.js'
import { withLevel } from './network/roster/levels.js'
import type { Parts } from './parts.js'
import { onActivity, onIdleOrEviction } from './places/evicting.js'
import { putErasure, putKey, putStamp } from './record-writes.js'
import { forgetting, onDrain, recoveringNetwork, resizing } from './repair/operator-requests.js'
import { onRecover, onSurveyed, recovering } from './repair/recovery.js'
import { onDialled, onLeaderVerified, onLogShortened, onOffer } from './repair/replacing.js'
import { onActive } from './repair/resting.js'
import { onRaftSeen, onResize, onVoterRemoved } from './repair/watching.js'
import { onClaim, onNoted } from './replica/address-claim.js'
import { onHashed } from './replica/comparing.js'
import { onStartRefused } from './replica/damage.js'
import { onRenamed, onWritten } from './replica/forming.js'
import { lose, onFailed, onNotRemoved } from './replica/leaving.js'
import { onCancel, onConfirm, onNeeded } from './replica/offering.js'
import { onFound } from './replica/orphans.js'
import { onPortsFound, onSnapshotChecked } from './replica/ports.js'
import type { ReconcileContext } from './replica/reconcile-context.js'
import { onSleepAsked } from './replica/sleep-proofs.js'
import { hibernating } from './replica/sleep-requests.js'
import { onEnd, onQueriesHeld, onSlept } from './replica/sleeping.js'
import { onVerified, onVerifyAsked } from './replica/verifying.js'
import { onQueryHeld, onReady, onWakeRequest } from './replica/waking.js'

/** The parts that events go to. Only this file sees all of them. */
export type Receivers = Parts & { readonly context: CoreContext }

type EventOf<T> = Extract<CoordinatorEvent, { readonly type: T }>
type EventHandler<T> = (receivers: Receivers, event: EventOf<T>) => void
type MessageHandler<T extends NodeMessageType> = (receivers: Receivers, from: string, message: NodeMessageOf<T>) => void

/** Passes a message to the local replica, if that belongs to the cluster that the message names. */
const toReplica =
  <T extends Extract<NodeMessage, Pick<ReplicaRun, 'name' | 'clusterId'>>['type']>(
    hear: (pass: ReconcileContext, from: string, message: NodeMessageOf<T>) => void,
  ): MessageHandler<T> =>
  ({ replicas }, from, message) =>
    replicas.update(message, (pass) => hear(pass, from, message))

/** Ignores applications and gateways, which are connected too. */
const fromMember =
  <T extends NodeMessageType>(handle: MessageHandler<T>): MessageHandler<T> =>
  (receivers, from, message) => {
    if (receivers.context.isMember(from)) handle(receivers, from, message)
  }

/** The handler of each message. A new message type without a handler does not compile. */
const MESSAGES: { readonly [T in NodeMessageType]: MessageHandler<T> } = {
  DATABASE_CREATE_ASK: ({ creations }, from, message) => creations.onAsk(from, message),
  DATABASE_CREATE_REQUEST: ({ voting }, from, message) => voting.onCreateRequest(from, message),
  DATABASE_CREATE_RESPONSE: ({ creations }, from, message) => creations.of(message.name)?.onAnswer(from, message),
  DATABASE_CREATE_CONFIRM: ({ voting }, from, message) => voting.onConfirm(from, message),
  DATABASE_CREATE_ABORT: ({ leases, creations }, from, message) => {
    leases.onAbort(from, message)
    creations.of(message.name)?.onAbort(from, fromErrorBody(message.error))
  },
  DATABASE_END_PROPOSE: fromMember(({ voting }, from, message) => voting.onEndProposed(from, message)),
  DATABASE_END_VOTE: fromMember(({ endings }, from, message) => endings.onVote(from, message)),
  DATABASE_DELETE_REQUEST: ({ voting }, from, message) => voting.onDelete(from, message),
  DATABASE_DELETE_RESPONSE: ({ deletions }, from, message) => deletions.onResponse(from, message),
  DATABASE_SETTINGS_REQUEST: fromMember(({ settings }, from, message) => settings.onRequest(from, message)),
  DATABASE_SETTINGS_RESPONSE: fromMember(({ settings, tombstones, firstWakes }, from, message) => {
    for (const part of [settings, tombstones, firstWakes]) part.onResponse(from, message)
  }),
  DATABASE_IDLE_NOTIFICATION: toReplica(onIdleOrEviction),
  DATABASE_STAYS_AWAKE: ({ replicas, places }, _from, message) => {
    const { name, reason, idleMs } = message
    places.onRefused(name, idleMs)
    if (idleMs === undefined) replicas.update(message, (pass) => pass.become({ refusal: reason }))
  },
  DATABASE_SHUTDOWN_COORDINATED: toReplica(onEnd),
  DATABASE_SLEEP_ASK: toReplica(onSleepAsked),
  // Only nodes of release 0.6.0 send the question.
  DATABASE_SLEEP_TOLD: () => undefined,
  DATABASE_WAKEUP_REQUEST: toReplica(onWakeRequest),
  DATABASE_ADDRESS_CLAIM: fromMember(({ context }, from, message) => onClaim(context, from, message)),
  DATABASE_ADDRESS_NOTED: fromMember(({ context, replicas }, from, message) => {
    context.merge([message.record])
    replicas.update(message, (pass) => onNoted(pass, from, message.question))
  }),
  NODE_JOIN_REQUEST: ({ membership }, from, message) => membership.onJoinRequest(from, message),
  NODE_FOUNDING: ({ founding }, from, message) => founding.onReport(from, message),
  NODE_ROSTER: ({ membership }, from, { roster }) => membership.adopt(roster, from),
  NODE_LEVEL: ({ levels }, from, { level }) => levels.onLevel(from, level),
  NODE_ROSTER_PROPOSE: ({ rosterChanges }, from, message) => rosterChanges.onPropose(from, message),
  NODE_ROSTER_VOTE: ({ rosterChanges }, from, message) => rosterChanges.onAnswer(from, message),
  NODE_ACCEPTOR_READ: ({ membership }, from, message) => membership.onRead(from, message),
  NODE_ACCEPTOR_PAGE: ({ membership }, from, message) => membership.onPage(from, message),
  NODE_ACCEPTOR_STORE: ({ membership }, from, message) => membership.onStore(from, message),
  NODE_ACCEPTOR_STORED: ({ rosterChanges }, from, message) => rosterChanges.onAnswer(from, message),
  METADATA_UPDATE: ({ context }, _from, message) => context.mergeUpdate(message.records),
  METADATA_DIGEST: ({ sync }, from, message) => sync.onDigest(from, message),
  METADATA_ENTRIES: ({ sync }, from, message) => sync.onEntries(from, message),
  METADATA_WANT: ({ sync }, from, message) => sync.onWant(from, message),
  NODE_COUNT: fromMember(({ setBack }, from, message) => setBack.onCount(from, message)),
  NODE_REPLACEMENT_NEEDED: fromMember(onNeeded),
  NODE_REPLACEMENT_OFFER: toReplica(onOffer),
  NODE_REPLACEMENT_CONFIRM: fromMember(onConfirm),
  NODE_REPLACEMENT_CANCEL: fromMember(onCancel),
  DATABASE_COPY_CHECK: fromMember(toReplica(onCheck)),
  DATABASE_COPY_FETCH: fromMember(onFetch),
  DATABASE_COPY_READY: fromMember(({ context, replicas }, from, message) => {
    if ('record' in message.result) context.merge([message.result.record])
    replicas.update(message, (pass) => onCopyReady(pass, from, message))
  }),
  DATABASE_COPY_PROPOSE: fromMember(toReplica(onPropose)),
  DATABASE_COPY_VOTE: fromMember(toReplica(onVote)),
  DATABASE_COPY_DOUBT: fromMember(toReplica(onDoubt)),
  DATABASE_COPY_CLOSED: fromMember(({ context, replicas }, _from, message) => {
    context.merge([message.record])
    replicas.update(message, (pass) => onClosed(pass, message.newcomer))
  }),
  DATABASE_RESIZE: fromMember(toReplica(onResize)),
  DATABASE_MOVE: fromMember(({ moves }, _from, message) => moves.onAsked(message)),
  DATABASE_RECOVER_ASK: fromMember(({ context }, from, message) =>
    context.emit({ ...message, type: 'surveyReplica', from }),
  ),
  DATABASE_RECOVER_TOLD: ({ operating }, from, message) => operating.onSurvivor(from, message),
  DATABASE_RECOVER_DO: fromMember(toReplica(onRecover)),
}

const onStarted: EventHandler<'started'> = ({ context, membership, levels }, { info, founder }) => {
  context.info = withLevel(info)
  if (founder) membership.found()
  levels.serveIfAble()
}

const onConnected: EventHandler<'peerConnected'> = ({ context, health, membership, sync, creations }, { peerId }) => {
  context.connected.add(peerId)
  health.onChecked(peerId, true)
  if (!context.admitted) membership.askToJoin(peerId)
  else membership.informIfRemoved(peerId)
  // Applications and gateways connect, too.
  if (!context.isMember(peerId)) return
  sync.greet(peerId)
  creations.onConnected(peerId)
}

type AnswerHandler<T extends HostQuestion['type']> = (receivers: Receivers, answer: HostAnswer<T>) => void
/** Questions about one awake period of a replica. */
type ReplicaQuestion = Extract<HostQuestion, ReplicaRun>['type']

/** Passes an answer to the replica that the question was about. */
const forReplica =
  <T extends ReplicaQuestion>(hear: (pass: ReconcileContext, answer: HostAnswer<T>) => void): AnswerHandler<T> =>
  ({ replicas }, answer) =>
    replicas.update(answer.question, (pass) => hear(pass, answer))

/** The handler of each answer from the host. */
const ANSWERS: { readonly [T in HostQuestion['type']]: AnswerHandler<T> } = {
  leasePorts: ({ leases }, answer) => leases.onPorts(answer),
  findPorts: ({ context, replicas }, answer) => {
    // Release the temporary lease. If the replica still exists, `onPortsFound` reserves the ports for it in this same step.
    context.emit({ type: 'releasePorts', leaseKey: answer.question.leaseKey })
    replicas.update(answer.question, (pass) => onPortsFound(pass, answer))
  },
  writeReplica: forReplica(onWritten),
  renameReplica: forReplica(onRenamed),
  checkCopy: forReplica(onChecked),
  fetchCopy: onFetched,
  endLeases: forReplica(onLeasesEnded),
  checkSnapshot: forReplica(onSnapshotChecked),
  removeReplica: ({ replicas }, { question, error }) => {
    if (error === undefined) replicas.onRemoved(question)
    else replicas.update(question, (pass) => onNotRemoved(pass, error.message))
  },
  checkIdle: forReplica(onActivity),
  holdQueries: forReplica(onQueriesHeld),
  sleepReplica: forReplica(onSlept),
  haltReplica: () => {},
  verifyReplica: (receivers, answer) => {
    onVerified(receivers, answer)
    if (answer.question.repairId !== undefined) forReplica(onLeaderVerified)(receivers, answer)
  },
  hashContent: forReplica(onHashed),
  lookAtRaft: forReplica(onRaftSeen),
  awaitActivity: forReplica(onActive),
  dialReplica: forReplica(onDialled),
  shortenLog: forReplica(onLogShortened),
  removeVoter: forReplica(onVoterRemoved),
  surveyReplica: onSurveyed,
  findReplicas: onFound,
}

type RequestHandler<K extends CallerRequest['kind']> = (
  receivers: Receivers,
  askId: string,
  request: CallerRequest<K>,
) => void

const inSteps =
  <K extends CallerRequest['kind']>(
    stepsOf: (receivers: Receivers, request: CallerRequest<K>, askId: string) => Steps,
  ): RequestHandler<K> =>
  (receivers, askId, request) =>
    receivers.operating.begin(askId, stepsOf(receivers, request, askId))

/** The handler of each request from a caller on this node. */
const REQUESTS: { readonly [K in CallerRequest['kind']]: RequestHandler<K> } = {
  ensure: ({ creations }, askId, request) => creations.ensure(askId, request),
  createLog: onLogRequested,
  seed: ({ creations }, askId, request) => creations.seed(askId, request),
  sealSeed: ({ creations, replicas }, askId, request) => {
    creations.sealSeed(askId, request)
    replicas.onRecord(request)
  },
  cancelSeed: ({ context, creations }, askId, { name, seed }) => {
    creations.of(name)?.cancel(seed)
    context.answer(askId, { ok: true })
  },
  closeAbandoned: ({ context, creations }, askId, { name }) => {
    creations.close(name)
    context.answer(askId, { ok: true })
  },
  delete: ({ endings }, askId, request) => endings.ask(askId, request),
  hibernate: inSteps(hibernating),
  verify: onVerifyAsked,
  putKey,
  putErasure,
  putStamp,
  changeSettings: ({ settings }, askId, request) => settings.change(askId, request),
  confirmSync: ({ settings }, askId, request) => settings.confirmSync(askId, request),
  drain: onDrain,
  forget: inSteps(forgetting),
  recoverNetwork: inSteps(recoveringNetwork),
  setReplication: inSteps(resizing),
  move: inSteps(moving),
  recover: inSteps(recovering),
}

/** The handler of each event. */
const EVENTS: { readonly [T in CoordinatorEvent['type']]: EventHandler<T> } = {
  started: onStarted,
  ticked: () => {},
  selfChanged: ({ context }, { info }) => {
    context.info = withLevel(info)
  },
  peerConnected: onConnected,
  peerDisconnected: ({ context, levels, founding, replicas }, { peerId }) => {
    context.connected.delete(peerId)
    levels.onDisconnected(peerId)
    founding.onDisconnected(peerId)
    // A local replica may be waiting for a replica on the disconnected node.
    for (const { saved } of replicas.awake()) replicas.update(saved.name)
  },
  peerChecked: ({ health }, { peerId, healthy }) => health.onChecked(peerId, healthy),
  messageReceived: (receivers, { from, message }) => {
    if (!receivers.levels.accepts(from, message) || ignores(receivers.context, message.type)) return
    // An acceptor that refuses a vote sends its roster along: one of us may be behind.
    if (message.type.startsWith('DATABASE_') && 'roster' in message && message.roster !== undefined)
      receivers.membership.adopt(message.roster, from)
    const handle = MESSAGES[message.type] as MessageHandler<NodeMessageType>
    handle(receivers, from, message)
  },
  answered: (receivers, event) => {
    const handle = ANSWERS[event.question.type] as AnswerHandler<HostQuestion['type']>
    handle(receivers, event)
  },
  asked: (receivers, { askId, request }) => {
    const { context, levels } = receivers
    const error = context.isDormant && !DORMANT_REQUESTS.has(request.kind) ? levels.refusal() : refusalForLog(request)
    if (error !== undefined) return context.answer(askId, { ok: false, error })
    const handle = REQUESTS[request.kind] as RequestHandler<CallerRequest['kind']>
    handle(receivers, askId, request)
  },
  replicaReady: ({ replicas }, event) => replicas.update(event, (pass) => onReady(pass, event.recovery)),
  replicaFailed: ({ replicas }, event) => replicas.update(event, (pass) => onFailed(pass, event)),
  replicaLost: ({ replicas }, event) => replicas.update(event, (pass) => lose(pass, event.reason)),
  replicaDamaged: ({ replicas }, event) => replicas.update(event, (pass) => onStartRefused(pass, event.damage)),
  replicaSealed: ({ creations, deletions }, { name, clusterId, isPending }) =>
    isPending ? creations.close(name) : deletions.onSealed(name, clusterId),
  queryHeld: ({ context, replicas }, { name }) => {
    // Without a local replica, let the query pass. It then finds that the replica is missing.
    if (context.isDormant || replicas.get(name) === undefined) context.emit({ type: 'openGate', name, woke: false })
    else replicas.update(name, onQueryHeld)
  },
}

/** Passes an event to its handler. */
export const receive = (receivers: Receivers, event: CoordinatorEvent): void => {
  const handle = EVENTS[event.type] as EventHandler<CoordinatorEvent['type']>
  handle(receivers, event)
}
