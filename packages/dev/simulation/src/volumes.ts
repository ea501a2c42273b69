import type { Faults } from './faults.js'
import type { SimNode } from './sim-node.js'
import type { World, WorldInit } from './world.js'

/**
 * A world of equal nodes `n0`, `n1`, …, whose first ones are the founders. An emptied volume loses its identity too, so each name has
 * several simulated nodes on one host: one for each volume that it may get.
 */
export const equalNodes = (counts: {
  readonly names: number
  readonly founders: number
  readonly volumes: number
  readonly config?: WorldInit['config']
}): Omit<WorldInit, 'seed'> => {
  const names = Array.from({ length: counts.names }, (_, index) => `n${index}`)
  const config = { healthCheckIntervalMs: 1_000, repairLookMs: 1_000, ...counts.config }
  return {
    nodes: counts.names * counts.volumes,
    hosts: counts.names,
    names,
    config: { ...config, founders: names.slice(0, counts.founders) },
  }
}

/** The volumes of equal nodes. Each name has one that is in use. */
export class Volumes {
  readonly #world: World
  readonly #faults: Faults
  readonly #spare: SimNode[]
  /** By the index of their name. */
  readonly current: SimNode[]

  constructor({ world, faults }: { readonly world: World; readonly faults: Faults }) {
    this.#world = world
    this.#faults = faults
    const count = new Set(world.nodes.map(({ name }) => name)).size
    this.current = world.nodes.slice(0, count)
    this.#spare = world.nodes.slice(count)
    for (const node of this.#spare) this.#detach(node)
  }

  /**
   * Starts a node of this name with an empty volume, unless the name has used all of its volumes.
   * @param overlapMs how long the old process goes on, like a pod that was deleted by force
   */
  empty(old: SimNode, { pauseMs = 0, overlapMs = 0 } = {}): SimNode | undefined {
    const { schedule, monitor } = this.#world
    const next = this.#spare.find(({ name }) => name === old.name)
    if (next === undefined || !this.current.includes(old)) return undefined
    monitor.trace(() => `${old.peerId} *** emptied, and becomes ${next.peerId}`)
    this.#spare.splice(this.#spare.indexOf(next), 1)
    this.current[this.current.indexOf(old)] = next
    if (overlapMs === 0) this.#detach(old)
    else schedule.after(overlapMs, () => this.#detach(old))
    schedule.after(pauseMs, () => this.current.includes(next) && this.attach(next))
    return next
  }

  attach(node: SimNode): void {
    node.isDetached = false
    this.#faults.bringIn(node)
  }

  /** Why the readiness probe of a node fails. */
  whyNotReady({ core }: SimNode): string | undefined {
    if (!core?.admitted) return core?.parts.membership.wait.reason ?? 'it is down'
    const check = core.parts.readiness.check()
    for (;;) {
      const step = check.next()
      if (step.done) return step.value
    }
  }

  /** Polls the probes of these nodes, as an orchestrator does, until all pass. */
  awaitReady(nodes: readonly SimNode[], limitMs: number): void {
    const world = this.#world
    const untilMs = world.nowMs + limitMs
    for (;;) {
      const [reason] = nodes.flatMap((node) => this.whyNotReady(node)?.replace(/^/, `${node.peerId}: `) ?? [])
      if (reason === undefined) return
      if (world.nowMs >= untilMs) world.monitor.fail('liveness ready', `after ${limitMs} ms, ${reason}`)
      world.run(world.random.between(1, 300))
      // The orchestrator restarts processes that have died.
      if (world.random.chance(0.01)) for (const node of nodes) node.start()
    }
  }

  #detach(node: SimNode): void {
    node.isDetached = true
    node.crash(1)
    this.#faults.keepAbsent([node])
  }
}
