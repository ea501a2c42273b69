import { setTimeout as pause } from 'node:timers/promises'
import type { AdminComponents } from '@dbcluster/admin'
import { toDbClusterError } from '@dbcluster/protocol'
import { forward, type RequestContext } from '@dbcluster/replica'
import { asOwnRequest } from '../source-replica.js'
import type { StartJob } from '../work.js'

/** The database exists already, so a slow node delays the end of its job only this long. */
const KNOWN_WITHIN_MS = 3_000
const POLL_MS = 20

type Components = Pick<AdminComponents, 'coordinator' | 'network'>

/** Lets a job end only when the nodes that respond know its database. Otherwise the caller's next read could find none. */
export const untilKnown =
  (
    node: Components,
    context: RequestContext,
    { database, start }: { readonly database: string; readonly start: StartJob },
  ): StartJob =>
  (work) =>
    start(async (job) => {
      const result = await work(job)
      const { coordinator, network } = node
      const connected = network.connectedPeers()
      const others = (coordinator.roster?.members ?? []).filter(
        ({ peerId }) => connected.includes(peerId) && network.health(peerId).silent !== true,
      )
      await asOwnRequest(context, { op: 'settings', database }, (own) =>
        Promise.all(others.map(({ peerId }) => awaitNode(node, own, peerId))),
      )
      return result
    })

const awaitNode = async ({ network }: Components, context: RequestContext, peerId: string): Promise<void> => {
  const untilMs = performance.now() + KNOWN_WITHIN_MS
  const denies = (): Promise<boolean> =>
    forward(network, peerId, context, {
      readOnly: true,
      timeoutMs: untilMs - performance.now(),
      endsAtSilence: true,
    }).then(
      () => false,
      (error: unknown) => toDbClusterError(error).code === 'DATABASE_NOT_FOUND',
    )
  while (performance.now() < untilMs && (await denies())) await pause(POLL_MS)
}
