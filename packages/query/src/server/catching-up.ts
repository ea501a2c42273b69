import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError, internalName, type OperationName, type Principal, toDbClusterError } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { QueryComponents } from './components.js'

/** A node that reaches a majority catches up within this time, unless it has very many databases. */
const WAIT_MS = 3_000
const CHECK_MS = 25
/** Anyone can send an unknown key, so only a few requests may wait. */
const WAITING_MAX = 100

/** On a node that is still joining, these would succeed with a part of the names, or none. */
const LISTS: ReadonlySet<OperationName> = new Set(['list', 'databases', 'behind', 'queryAll', 'changes', 'listKeys'])

/**
 * After its start, a node may lack databases and keys: it was away, or it joins with an empty store. Until its metadata has matched that of
 * a majority, it serves what it knows, but calls nothing absent.
 */
export class CatchingUp {
  readonly #node: Pick<QueryComponents, 'coordinator' | 'authenticator'>
  #isDone = false
  #waiting = 0

  constructor(node: Pick<QueryComponents, 'coordinator' | 'authenticator'>) {
    this.#node = node
  }

  /** @throws DbClusterError `NOT_ADMITTED` in place of the refusal of a credential that the network may know */
  authenticate(credential: string | undefined): Promise<Principal> {
    const { authenticator, coordinator } = this.#node
    if (this.#hasCaughtUp()) return authenticator.authenticate(credential)
    // A token names its network, which the node learns with the roster.
    const doubted = ['unknown_key', 'isolated', ...(coordinator.roster === undefined ? ['signature'] : [])]
    return authenticator.authenticate(credential).catch(async (thrown: unknown) => {
      if (!doubted.includes(String(toDbClusterError(thrown).details?.reason))) throw thrown
      if (!(await this.#wait())) throw isBehind('whether the credential is valid')
      return authenticator.authenticate(credential)
    })
  }

  /** @throws DbClusterError `NOT_ADMITTED` in place of `DATABASE_NOT_FOUND`, and of a list that may be incomplete */
  run<T>(context: RequestContext, work: () => Promise<T>): Promise<T> {
    return context.hops > 0 || this.#hasCaughtUp() ? work() : this.#runBehind(context, work)
  }

  async #runBehind<T>(context: RequestContext, work: () => Promise<T>): Promise<T> {
    const { coordinator } = this.#node
    const { request, principal } = context
    const { operation } = request
    if (LISTS.has(operation.op) && !coordinator.admitted) await this.#catchUp(context, 'what exists')
    const isKnown = (): boolean =>
      'database' in operation && coordinator.database(internalName(principal.app, operation.database)) !== undefined
    const wasKnown = isKnown()
    try {
      return await work()
    } catch (thrown) {
      if (toDbClusterError(thrown).code !== 'DATABASE_NOT_FOUND') throw thrown
      await this.#catchUp(context, 'whether the database exists')
      // If someone deleted the database during the first attempt, a second attempt would create it again.
      if (wasKnown && !isKnown()) throw thrown
      return work()
    }
  }

  /** Waits, and then checks the credential again. The node may have learned that one of its names has passed to another owner. */
  async #catchUp(context: RequestContext, what: string): Promise<void> {
    if (!(await context.deadline.wait(this.#wait()))) throw isBehind(what)
    const { credential } = context.request
    if (credential !== undefined)
      Object.assign(context, { principal: await this.#node.authenticator.authenticate(credential) })
  }

  #hasCaughtUp(): boolean {
    this.#isDone ||= this.#node.coordinator.hasCaughtUp
    return this.#isDone
  }

  /** @returns whether the node has caught up in time */
  async #wait(): Promise<boolean> {
    const endMs = this.#waiting < WAITING_MAX ? performance.now() + WAIT_MS : 0
    this.#waiting += 1
    while (!this.#hasCaughtUp() && performance.now() < endMs) await pause(CHECK_MS)
    this.#waiting -= 1
    return this.#isDone
  }
}

const isBehind = (what: string): DbClusterError =>
  new DbClusterError('NOT_ADMITTED', `this node has not caught up with its network yet, so it cannot tell ${what}`, {
    hint: 'send the request again in a moment, or to another node. The node must reach a majority of all nodes',
    details: { retry_after: 1 },
  })
