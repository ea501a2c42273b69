import type { StoreWrite } from '@dbcluster/metadata'
import { toDbClusterError } from '@dbcluster/protocol'
import type { ReplicaNews } from '@dbcluster/rqlite'
import type { CoordinatorEffect, CoordinatorEvent } from '../core/events.js'
import type { HostAnswer, HostQuestion } from '../core/host-questions.js'
import type { CoordinatorComponents, EffectOf } from './components.js'

/** The components that carry out effects. The simulation supplies its own, which answer in virtual time. */
export interface PerformerComponents
  extends Pick<
    CoordinatorComponents,
    'replicas' | 'hashContent' | 'hashAt' | 'endLeases' | 'logger' | 'onDiskIsOld' | 'onLevelRose' | 'onNetworkIsNewer'
  > {
  readonly store: { write(batch: readonly StoreWrite[]): PromiseLike<void> }
  readonly ports: Omit<CoordinatorComponents['ports'], 'host'>
  readonly gates: Omit<CoordinatorComponents['gates'], 'onHeld'>
}

/** Effects for nodes (this one included), for callers on this node, and for listeners. */
export type Notification = EffectOf<'send' | 'publish' | 'answer' | 'recordChanged' | 'rosterChanged'>

/** Where the performer sends events and notifications. */
export interface EffectSinks {
  readonly dispatch: (event: CoordinatorEvent) => void
  readonly tell: (news: Notification) => void
  /** Called when the store refuses a write. No later effect is carried out, because it may depend on that write. */
  readonly storeFailed: (error: unknown) => void
}

/**
 * Carries effects out in their order. All writes that are queued together go to the store at once, so they share one fsync. Effects that
 * come after a write wait for that: no promise leaves this node before it is on disk.
 */
export class EffectPerformer {
  readonly #components: PerformerComponents
  readonly #sinks: EffectSinks
  readonly #answers: Answers
  #queue: CoordinatorEffect[] = []
  #isDraining = false
  /** Settles when the latest write is on disk, and the effects that waited for it are carried out. */
  #round: PromiseLike<void> | undefined
  #closed = false

  constructor(components: PerformerComponents, sinks: EffectSinks) {
    this.#components = components
    this.#sinks = sinks
    this.#answers = answersOf(this.#components)
  }

  perform(effects: readonly CoordinatorEffect[]): void {
    if (this.#closed || effects.length === 0) return
    // One step may have more effects than a call can have arguments.
    for (const effect of effects) this.#queue.push(effect)
    if (!this.#isDraining) this.#drain()
  }

  /** Performs what is queued, then nothing more. */
  async close(): Promise<void> {
    while (this.#isDraining) await this.#round
    this.#closed = true
  }

  /** An effect threw. The performer still carries out the later ones, because the core relies on them. */
  protected onFault(effect: CoordinatorEffect, error: unknown): void {
    this.#components.logger.error('An internal action failed', { effect: effect.type, error: String(error) })
  }

  #attempt(effect: CoordinatorEffect): void {
    try {
      this.carryOut(effect)
    } catch (error) {
      this.onFault(effect, error)
    }
  }

  #drain(): void {
    this.#isDraining = true
    while (this.#queue.length > 0 && !this.#closed) {
      const batch = this.#queue
      this.#queue = []
      const writes = batch.flatMap((effect): readonly StoreWrite[] => (effect.type === 'persist' ? effect.writes : []))
      // What comes before the first write does not depend on it.
      const first = writes.length > 0 ? batch.findIndex(({ type }) => type === 'persist') : batch.length
      for (const effect of batch.slice(0, first)) this.#attempt(effect)
      if (writes.length > 0) return this.#write(writes, batch.slice(first))
    }
    this.#isDraining = false
  }

  /** Writes to the store, then carries out the remaining effects. */
  #write(writes: readonly StoreWrite[], rest: readonly CoordinatorEffect[]): void {
    this.#round = this.#components.store.write(latest(writes)).then(
      () => {
        for (const effect of rest) this.#attempt(effect)
        this.#drain()
      },
      (error: unknown) => {
        this.#closed = true
        this.#drain()
        this.#sinks.storeFailed(error)
      },
    )
  }

  /** Carries out one effect. */
  protected carryOut(effect: CoordinatorEffect): void {
    const { gates, ports, logger, onDiskIsOld, onLevelRose, onNetworkIsNewer } = this.#components
    switch (effect.type) {
      case 'persist':
        return
      case 'send':
      case 'publish':
      case 'answer':
      case 'recordChanged':
      case 'rosterChanged':
        return this.#sinks.tell(effect)
      case 'releasePorts':
        return ports.release(effect.leaseKey)
      case 'restPorts':
        return ports.rest(effect.name, effect.ports)
      case 'startReplica':
        return this.#startReplica(effect)
      case 'diskIsOld':
        return onDiskIsOld()
      case 'levelRose':
        return onLevelRose(effect.level)
      case 'networkIsNewer':
        return onNetworkIsNewer(effect.error)
      case 'log':
        return logger[effect.level](effect.message, effect.fields)
      case 'closeGate':
        return gates.close(effect.name, effect.endsTransactions)
      case 'openGate':
        return gates.open(effect.name, { woke: effect.woke })
      case 'keepPorts':
        try {
          return ports.keep(effect.name, effect.ports)
        } catch (error) {
          // Another replica has these ports. This replica gets different ports when it starts.
          return logger.warn('The ports of a replica are taken', { database: effect.name, error: String(error) })
        }
      default:
        return this.#ask(effect)
    }
  }

  /** Passes a question of the core to the host, and dispatches the answer as an event. */
  #ask<T extends HostQuestion['type']>(question: HostQuestion<T>): void {
    const tell = (outcome: Pick<HostAnswer<T>, 'answer' | 'error'>): void =>
      this.#sinks.dispatch({ type: 'answered', question, ...outcome } as HostAnswer)
    const answer = this.#answers[question.type](question)
    if (!isPending(answer)) return tell({ answer })
    answer.then(
      (value) => tell({ answer: value }),
      (error: unknown) => tell({ error: toDbClusterError(error) }),
    )
  }

  #startReplica({ type: _, ...request }: EffectOf<'startReplica'>): void {
    const { name, decree } = request
    const about = { name, clusterId: decree.clusterId }
    const tell = (news: ReplicaNews): void => this.#sinks.dispatch({ ...about, ...news })
    try {
      this.#components.replicas.start(request, tell)
    } catch (error) {
      tell({ type: 'replicaFailed', error: toDbClusterError(error).message })
    }
  }
}

/** How this machine answers each question: at once, or later. */
type Answers = {
  readonly [T in HostQuestion['type']]: (
    question: HostQuestion<T>,
  ) => HostAnswer<T>['answer'] | PromiseLike<HostAnswer<T>['answer']>
}

const answersOf = ({ gates, ports, replicas, hashContent, hashAt, endLeases }: PerformerComponents): Answers => ({
  leasePorts: ({ leaseKey, history }) => ports.lease(leaseKey, { history }),
  findPorts: ({ leaseKey, preferred, history }) => ports.lease(leaseKey, { preferred, history }),
  writeReplica: (replica) => replicas.newReplicas.write(replica),
  renameReplica: (replica) => replicas.newReplicas.rename(replica),
  checkCopy: (replica) => replicas.newReplicas.copies.check(replica),
  fetchCopy: (replica) => replicas.newReplicas.copies.fetch(replica),
  endLeases,
  checkSnapshot: ({ name }) => replicas.hasVotersInSnapshot(name),
  removeReplica: ({ type: _, name, ...why }) => replicas.remove(name, why),
  checkIdle: ({ name }) => gates.activity(name),
  // The gate closes first, so that no query of this node changes the state that is read next.
  holdQueries: ({ name, idleForMs, drains }) => {
    const isEmpty = drains ? gates.activity(name).inFlight === 0 : gates.hold(name, idleForMs)
    return isEmpty ? replicas.view(name) : 'busy'
  },
  sleepReplica: ({ name, run, lastIndex }) => replicas.sleep(name, { run, lastIndex }),
  haltReplica: ({ name }) => replicas.halt(name),
  verifyReplica: ({ name, stopped, scrub }) =>
    replicas.integrity.verify({ name, stopped, takesSnapshot: scrub !== undefined }),
  hashContent: ({ name, at, isAwake }) => (isAwake ? hashAt(name, at) : hashContent(name)),
  lookAtRaft: ({ name, prove }) => (prove ? replicas.proveVoters(name) : replicas.view(name, true)),
  awaitActivity: ({ name }) => replicas.untilActive(name),
  dialReplica: ({ host, raftPort, name }) => replicas.dial(host, raftPort, name),
  shortenLog: ({ name }) => replicas.shortenLog(name),
  removeVoter: ({ name, raftId, whenQuiet }) => {
    const remove = (): PromiseLike<void> => replicas.removeVoter(name, raftId)
    return whenQuiet === true ? gates.whenQuiet(name, remove) : remove()
  },
  surveyReplica: ({ name }) => replicas.view(name),
  findReplicas: ({ except }) => replicas.inspect(except),
})

const isPending = <T>(answer: T | PromiseLike<T>): answer is PromiseLike<T> =>
  typeof answer === 'object' && answer !== null && 'then' in answer

/** Of several writes to one key only the last matters. */
const latest = (writes: readonly StoreWrite[]): readonly StoreWrite[] => [
  ...new Map(writes.map((write) => [write.key, write])).values(),
]
