import type { CoordinatorEffect } from '@dbcluster/coordinator'
import type { DatabaseRecord, NodeMessage, Roster, StopRecord } from '@dbcluster/protocol'
import { checkDurable } from './checks/durability.js'
import { Knowledge } from './checks/knowledge.js'
import type { ObservedWorld } from './checks/observed-world.js'
import { Outcomes } from './checks/outcomes.js'
import { checkSetAside, checkSpawn } from './checks/spawns.js'
import { type ChosenSlot, VOID_CLUSTER_ID, Votes } from './checks/votes.js'
import type { Directory } from './model/directory.js'
import type { ClusterRecord } from './model/raft/cluster-ledger.js'
import type { Write } from './model/raft/entry.js'
import type { RaftLog } from './model/raft/raft-log.js'
import type { StartReplica } from './model/start-replica.js'
import type { Observer, SimNode } from './sim-node.js'

/** A promise of the design that a run broke. */
export class Violation extends Error {
  override readonly name = 'Violation'
  readonly invariant: string

  constructor(invariant: string, message: string) {
    super(`${invariant}: ${message}`)
    this.invariant = invariant
  }
}

type AnswerEffect = Extract<CoordinatorEffect, { type: 'answer' }>

/** Checks the invariants as things happen: each effect, each write to a disk, each process started. */
export class Monitor implements Observer {
  /** Gives a node's answer to the clients. */
  onAnswer: (node: SimNode, effect: AnswerEffect) => void = () => {}
  /** A node has proven that its replica sleeps with every write. */
  onSleepProof: (node: SimNode, proof: StopRecord) => void = () => {}
  /** Called for each message that a node sends, so that a fault can strike at that moment. */
  onSent: (node: SimNode, message: NodeMessage) => void = () => {}
  onPerformed: (node: SimNode, effect: CoordinatorEffect) => void = () => {}
  onCrash: (node: SimNode) => void = () => {}
  /** A replica went on alone, by an operator's word, with this log. */
  onRecovered: (record: ClusterRecord, log: RaftLog) => void = () => {}
  /** A majority chose a cluster that began from a file with this content. */
  onSeeded: (name: string, clusterId: string, content: readonly Write[]) => void = () => {}
  /** A majority chose a cluster, void, or the end of a generation. */
  onChosen: (slot: ChosenSlot) => void = () => {}
  /** Sees every effect, for a trace of the run. */
  trace: (line: () => string) => void = () => {}
  readonly votes: Votes
  readonly outcomes: Outcomes
  readonly knowledge: Knowledge
  #networkId: string | undefined
  readonly #world: ObservedWorld
  readonly #isWellFormed: (message: NodeMessage) => boolean

  constructor(
    world: ObservedWorld & { readonly seeds: ReadonlyMap<string, readonly Write[]> },
    isWellFormed: (message: NodeMessage) => boolean,
  ) {
    this.#world = world
    this.#isWellFormed = isWellFormed
    this.knowledge = new Knowledge(world, (message) => this.fail('I1 memory', message))
    this.outcomes = new Outcomes(world, (invariant, message) => this.fail(invariant, message))
    this.votes = new Votes({
      fail: (invariant, message) => this.fail(invariant, message),
      onChosen: (slot) => {
        this.outcomes.chosen(slot)
        this.knowledge.add(slot)
        this.onChosen(slot)
        if (slot.seed !== undefined && slot.clusterId !== VOID_CLUSTER_ID)
          this.onSeeded(slot.name, slot.clusterId, world.seeds.get(slot.seed) ?? [])
      },
    })
  }

  fail(invariant: string, message: string): never {
    throw new Violation(invariant, message)
  }

  /** A node has logged a line. */
  onLog: (node: SimNode, line: Extract<CoordinatorEffect, { type: 'log' }>) => void = () => {}

  performed(node: SimNode, effect: CoordinatorEffect): void {
    this.#trace(node, effect)
    this.onPerformed(node, effect)
    checkDurable(node, effect, (message) => this.fail('durable first', message))
    if ((effect.type === 'send' || effect.type === 'publish') && !this.#isWellFormed(effect.message))
      this.fail('well-formed', `${node.peerId} says what every receiver drops: ${JSON.stringify(effect.message)}`)
    switch (effect.type) {
      case 'send':
        return this.#sent(node, effect.message)
      case 'writeReplica':
        if (this.votes.isReserved(effect.clusterId)) return
        return this.fail('I1 reserved first', `${node.peerId} writes ${effect.name}, which no majority accepted`)
      case 'log':
        return this.onLog(node, effect)
      case 'recordChanged':
        return this.outcomes.recordChanged(node, effect.record)
      case 'answer':
        this.outcomes.answered(node, effect)
        // Nobody waits for the answers to operators.
        return effect.askId.startsWith('operator') ? undefined : this.onAnswer(node, effect)
      default:
        return
    }
  }

  stored(key: string, value: unknown): void {
    if (key.startsWith('record/database/')) {
      const { decree, placement } = value as DatabaseRecord
      if (placement !== undefined)
        this.#world.fabric.record(decree.clusterId, placement.recovery ?? 0)?.placed(placement)
    }
    if (key !== 'roster') return
    this.#checkRoster(value as Roster)
    this.votes.learnRoster(value as Roster)
    this.knowledge.learnRoster(value as Roster)
  }

  crashed(node: SimNode): void {
    this.trace(() => `${node.peerId} *** process died`)
    this.onCrash(node)
  }

  /** A process of a replica is about to exist. */
  spawned(peerId: string, start: StartReplica, directory: Directory): void {
    checkSpawn(this.#world, peerId, start, directory, (invariant, message) => this.fail(invariant, message))
  }

  /** A directory is about to be moved out of the way. */
  setAside(peerId: string, name: string, directory: Directory): void {
    const node = this.#world.nodes.find((other) => other.peerId === peerId)
    if (node !== undefined)
      checkSetAside(this.#world, node, name, directory, (invariant, message) => this.fail(invariant, message))
  }

  #checkRoster({ networkId, members }: Roster): void {
    this.#networkId ??= networkId
    if (networkId !== this.#networkId) this.fail('one network', `${networkId} has opened beside ${this.#networkId}`)
    const nodes = this.#world.nodes.filter((node) => members.some(({ peerId }) => peerId === node.peerId))
    const names = nodes.flatMap(({ name }) => name ?? [])
    if (new Set(names).size < names.length) this.fail('one member per name', `the roster has the names ${names}`)
  }

  #sent(node: SimNode, message: NodeMessage): void {
    if (message.type === 'DATABASE_CREATE_RESPONSE' && message.granted) this.votes.cast(node, message)
    if (message.type === 'NODE_ROSTER_VOTE') this.votes.castRoster(node, message)
    if (message.type === 'DATABASE_CREATE_REQUEST') this.votes.proposed(node, message)
    if (message.type === 'DATABASE_DELETE_RESPONSE' && message.done) this.votes.castEnd(node, message)
    this.onSent(node, message)
  }

  #trace(node: SimNode, effect: CoordinatorEffect): void {
    this.trace(() => {
      const { type, ...rest } = effect
      const text = effect.type === 'send' ? `-> ${effect.to} ${JSON.stringify(effect.message)}` : JSON.stringify(rest)
      return `${node.peerId} ${type} ${text.length > 900 ? `${text.slice(0, 900)}…` : text}`
    })
  }
}
