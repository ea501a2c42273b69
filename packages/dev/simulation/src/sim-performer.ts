import {
  type CoordinatorEffect,
  type CoordinatorEvent,
  EffectPerformer,
  type EffectSinks,
  type PerformerComponents,
} from '@dbcluster/coordinator'
import type { StoreWrite } from '@dbcluster/metadata'
import type { Logger, NodeMessage } from '@dbcluster/protocol'
import { Answer } from './answer.js'
import type { Network } from './network.js'
import type { Schedule } from './schedule.js'
import { simCopies } from './sim-copies.js'
import type { SimGates } from './sim-gates.js'
import { simHashes } from './sim-integrity.js'
import { simNewReplicas, type WritingWorld } from './sim-new-replicas.js'
import type { HostingNode } from './sim-replicas.js'
import { simReplicas } from './sim-replicas.js'
import type { Sleepers } from './sleepers.js'

const SILENT: Logger = {
  error: () => undefined,
  warn: () => undefined,
  info: () => undefined,
  debug: () => undefined,
  child: () => SILENT,
}

/** What effects use of the node that performs them. */
interface PerformingNode extends HostingNode {
  readonly gates: SimGates
  readonly sleepers: Sleepers | undefined
  readonly disk: { readonly low: number; readonly high: number }
  dispatch(event: CoordinatorEvent): void
  received(from: string, message: NodeMessage): void
  written(writes: readonly StoreWrite[]): void
  rely(writes: readonly StoreWrite[]): void
  startAnew(): void
}

/** What effects use of the world around that node. */
export interface Surroundings extends WritingWorld {
  readonly schedule: Schedule
  readonly network: Network
}

/** One life of a node's process. */
export interface Life {
  onPerformed(effect: CoordinatorEffect): void
  readonly isOver: () => boolean
  /** @returns whether the process dies here */
  readonly burn: () => boolean
  /** Runs what the process does next, once it is not paused. */
  readonly goOn: (run: () => void) => void
}

/** The performer that nodes have, in a process that can be stopped between any two effects. */
export class SimPerformer extends EffectPerformer {
  readonly #node: PerformingNode
  readonly #life: Life

  constructor(node: PerformingNode, init: Surroundings, life: Life) {
    const components = componentsOf(node, init, life)
    super(node.sleepers?.wrap(components) ?? components, sinksOf(node, init, life))
    this.#node = node
    this.#life = life
  }

  protected override carryOut(effect: CoordinatorEffect): void {
    if (this.#life.isOver()) return
    if (effect.type === 'persist') return this.#node.rely(effect.writes)
    if (this.#life.burn()) return
    super.carryOut(effect)
    if (!this.#life.isOver()) this.#life.onPerformed(effect)
  }

  protected override onFault(_effect: CoordinatorEffect, error: unknown): void {
    throw error
  }
}

const componentsOf = (node: PerformingNode, init: Surroundings, life: Life): PerformerComponents => {
  const { schedule, random } = init
  const { machine, ports, gates } = node
  const after = (delayMs: number, run: () => void): (() => void) =>
    schedule.after(delayMs, () => {
      if (!life.isOver()) run()
    })
  return {
    store: {
      write: (writes) =>
        new Answer((settle) => {
          after(random.between(node.disk.low, node.disk.high), () => {
            if (life.burn()) return
            node.written(writes)
            life.goOn(() => settle(undefined))
          })
        }),
    },
    ports: {
      lease: (key, wish) =>
        new Answer((settle, fail) => {
          after(random.between(0, 3), () => {
            const offer = ports.lease(key, wish)
            if (offer === undefined) fail(Object.assign(new Error('no ports'), { code: 'PORTS_EXHAUSTED' }))
            else settle(offer)
          })
        }),
      release: (key) => ports.release(key),
      rest: (name, offer) => ports.rest(name, offer),
      keep: (name, offer) => void ports.reserve(name, offer),
    },
    gates,
    replicas: {
      ...simReplicas(node, init, after),
      newReplicas: { ...simNewReplicas(machine, init, after), copies: simCopies(machine, init, after) },
    },
    endLeases: () => new Answer((settle) => after(random.between(1, 10), () => settle(true))),
    ...simHashes(machine, after),
    logger: SILENT,
    onDiskIsOld: () => node.startAnew(),
    onLevelRose: () => undefined,
    onNetworkIsNewer: () => undefined,
  }
}

/** Answers go nowhere: the monitor reads them from the effects. */
const sinksOf = (node: PerformingNode, { network }: Surroundings, life: Life): EffectSinks => ({
  dispatch: (event: CoordinatorEvent) => {
    if (!life.isOver()) node.dispatch(event)
  },
  tell: (news) => {
    if (news.type === 'publish') return network.publish(node.peerId, news.message)
    if (news.type !== 'send') return
    const { to, message } = news
    if (to === node.peerId) node.received(to, message)
    else network.send(node.peerId, to, message)
  },
  storeFailed: (error) => {
    throw error
  },
})
