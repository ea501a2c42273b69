import type { CallerRequest, CoordinatorEffect } from '@dbcluster/coordinator'
import type { Directory } from '../model/directory.js'
import { isDamaged, isGivenUp } from '../model/harm.js'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'

type Effect<T extends CoordinatorEffect['type']> = Extract<CoordinatorEffect, { type: T }>

interface OpenAsk {
  readonly node: SimNode
  /** The life of the node that owes the answer. */
  readonly core: SimNode['core']
  readonly name: string
  readonly askedMs: number
}

/** The monitor gives the clients no answer to an operator. */
const ASK_PREFIX = 'operator verifies '

/** Sends `verify` as callers do, and checks what the nodes do about damage (I17). */
export class DamageChecks {
  /** How often each verdict was given. */
  readonly verdicts = new Map<string, number>()
  readonly #world: World
  readonly #open = new Map<string, OpenAsk>()
  /** When each leader last dialled a newcomer. It verifies its replica after that. */
  readonly #dialledMs = new Map<Directory | undefined, number>()
  /** Clusters in which a newcomer has taken wrong rows from a leader that could not know. They may outvote a sound replica. */
  readonly #misled = new Set<string>()
  /** Replicas that have been damaged, even if a start has hidden that since. */
  readonly #struck = new Set<string>()
  #count = 0

  constructor(world: World) {
    this.#world = world
    world.monitor.onPerformed = (node, effect) => this.#onPerformed(node, effect)
  }

  /** Notes that a bit has flipped in this replica. */
  onStruck({ raftId }: Directory): void {
    this.#struck.add(raftId)
  }

  /** Whether wrong rows may have become those of the majority, which no comparison finds. */
  isMisled({ clusterId }: Directory): boolean {
    return this.#misled.has(clusterId)
  }

  verify(node: SimNode, name: string, scrub?: CallerRequest<'verify'>['scrub']): void {
    if (!node.working || !this.#world.plan.admits('request')) return
    const askId = `${ASK_PREFIX}${this.#count++}`
    this.#open.set(askId, { node, core: node.core, name, askedMs: this.#world.nowMs })
    node.dispatch({ type: 'asked', askId, request: { kind: 'verify', name, scrub } })
  }

  /** Waits for the answers of all nodes that have not died since they were asked. */
  awaitAnswers(withinMs: number): void {
    const owed = (): OpenAsk | undefined => [...this.#open.values()].find(({ node, core }) => node.core === core)
    if (this.#world.runUntil(() => owed() === undefined, withinMs)) return
    const { node, name, askedMs } = owed() ?? {}
    this.#world.monitor.fail('one answer', `${node?.peerId} never answers the verify of ${name} from ${askedMs} ms`)
  }

  #onPerformed(node: SimNode, effect: CoordinatorEffect): void {
    if (effect.type === 'answer' && effect.askId.startsWith(ASK_PREFIX)) this.#onAnswer(effect)
    if (effect.type === 'dialReplica') this.#dialledMs.set(node.machine.directory(effect.name), this.#world.nowMs)
    if (effect.type === 'shortenLog') this.#onJoin(node, effect)
    if (effect.type === 'fetchCopy') this.#onCopy(effect)
    if (effect.type === 'startReplica' && effect.despiteDamage) this.#onDamagedStart(node, effect)
    if (effect.type === 'log' && effect.message.startsWith('A replica is lost')) this.#onLost(node, effect)
  }

  #onAnswer({ askId, result }: Effect<'answer'>): void {
    const { monitor } = this.#world
    const ask = this.#open.get(askId) ?? monitor.fail('one answer', `"${askId}" was answered twice`)
    this.#open.delete(askId)
    if (!result.ok || !('verdict' in result)) return
    this.verdicts.set(result.verdict, (this.verdicts.get(result.verdict) ?? 0) + 1)
    const { harm } = ask.node.machine.directory(ask.name) ?? {}
    if (result.mayCopy && harm !== undefined && harm.place !== 'state' && harm.sinceMs < ask.askedMs)
      monitor.fail('I17 spreads', `${ask.node.peerId} lets a caller copy its damaged replica of ${ask.name}`)
  }

  #onJoin({ peerId, machine }: SimNode, { name, clusterId }: Effect<'shortenLog'>): void {
    const directory = machine.directory(name)
    if (directory?.log.flip) this.#misled.add(clusterId)
    const wasThere = (directory?.harm?.sinceMs ?? Number.NaN) < (this.#dialledMs.get(directory) ?? 0)
    if (wasThere && machine.server(name) !== undefined)
      this.#world.monitor.fail('I17 spreads', `${peerId} gives its damaged snapshot of ${name} to a newcomer`)
  }

  /** A copy needs a majority of the sleeping replicas, so one of them has other rows. */
  #onCopy({ name, source, clusterId }: Effect<'fetchCopy'>): void {
    const directory = this.#world.nodes.find(({ peerId }) => peerId === source)?.machine.directory(name)
    if (directory?.log.flip && !this.#misled.has(clusterId))
      this.#world.monitor.fail('I17 spreads', `the wrong rows of ${name} on ${source} are copied`)
  }

  #onDamagedStart(node: SimNode, { name }: Effect<'startReplica'>): void {
    const others = this.#othersOf(node, name)
    if (others.filter(({ raftId }) => !this.#struck.has(raftId)).length > (others.length + 1) / 2)
      this.#world.monitor.fail('I17 spreads', `${node.peerId} starts its damaged replica of ${name} beside sound ones`)
  }

  #onLost(node: SimNode, { fields }: Effect<'log'>): void {
    const [name, reason] = [String(fields.database), String(fields.reason)]
    const directory = node.machine.directory(name)
    if (directory === undefined || !isGivenUp(reason) || this.isMisled(directory)) return
    const { monitor } = this.#world
    if (!isDamaged(directory) && !this.#struck.has(directory.raftId))
      monitor.fail('I5 sound', `${node.peerId} gives its sound replica of ${name} up: ${reason}`)
    if (directory.harm?.place === 'state' && this.#othersOf(node, name).every(isDamaged))
      monitor.fail('I5 sound', `${node.peerId} gives its replica of ${name} up, and no other one is sound`)
  }

  #othersOf(node: SimNode, name: string): readonly Directory[] {
    return this.#world.nodes.flatMap((other) => (other === node ? [] : (other.machine.directory(name) ?? [])))
  }
}
