import type { CoreContext } from '../context.js'

/** A small change waits this long after the last one. */
const PUBLISH_EVERY_MS = 1_000

/**
 * The number of replicas that a node publishes in its record. Each change costs every node a message and a write. So it goes out at once
 * only if it matters for placement: if it is 1 % of the node's room, or a sixteenth of its replicas, or a balancer goes by it.
 */
export class ReplicaCount {
  #count = 0
  #publishedMs = Number.NEGATIVE_INFINITY

  toPublish(context: CoreContext, count: number): number {
    const change = Math.abs(count - this.#count)
    const matters = change >= Math.min(context.config.maxDatabases / 100, count / 16)
    const isBalancing = (): boolean =>
      context.members.some(({ peerId }) => context.table.node(peerId)?.info.value.balancer === 'moving')
    if (change > 0 && (matters || isBalancing() || context.isDue(this.#publishedMs + PUBLISH_EVERY_MS))) {
      this.#count = count
      this.#publishedMs = context.nowMs
    }
    return this.#count
  }
}
