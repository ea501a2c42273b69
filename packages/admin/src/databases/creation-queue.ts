import { type Holder, holderOf } from '@dbcluster/base'
import { DbClusterError, internalName } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { SharedSlots } from '../shared-slots.js'

/**
 * Queues first accesses, sign-ups and branches at the node that their clients reached.
 * A burst then fills neither the coordinator nor the connections to other nodes, which all apps share.
 */
export class CreationQueue {
  /** By the internal name of the new database. */
  readonly #running = new Map<string, Holder>()
  readonly #slots = new SharedSlots({ perNode: 64, perApp: 32, what: 'creations' }, () => [...this.#running.values()])
  #isDraining = false

  /**
   * Calls `create` in the caller's turn. Requests for the same database share a slot.
   * @throws DbClusterError `TIMEOUT`, `CANCELLED` or `SHUTTING_DOWN` if the request ends before its turn
   */
  run<T>({ principal, deadline, hops }: RequestContext, database: string, create: () => Promise<T>): Promise<T> {
    const name = internalName(principal.app, database)
    if (hops > 0 || this.#running.has(name)) return create()
    const holder = holderOf(principal)
    return this.#slots.inTurn(holder, deadline, () => {
      if (this.#isDraining)
        throw new DbClusterError('SHUTTING_DOWN', 'this node is stopping', { hint: 'send the request to another node' })
      const creating = create()
      if (this.#running.has(name)) return creating
      this.#running.set(name, holder)
      return creating.finally(() => {
        this.#running.delete(name)
        this.#slots.admitWaiting()
      })
    })
  }

  /** Refuses the requests that wait, so that their clients go to another node. */
  drain(): void {
    this.#isDraining = true
    this.#running.clear()
    this.#slots.admitWaiting()
  }
}
