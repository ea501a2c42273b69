import { DbClusterError, type Reservations, type ReservationsChange, toDbClusterError } from '@dbcluster/protocol'
import { forward, peerAnswers, type RequestContext } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import type { ReservedNames } from '../databases/reserved-names.js'

/** The components that a node needs to reserve database names during the restore of a network. */
export interface ReservationComponents extends Pick<AdminComponents, 'coordinator' | 'network'> {
  readonly reserved: ReservedNames
}

/**
 * Reserves or releases database names. The change goes to all nodes, because any node can create a database.
 * If `change` has neither `reserve` nor `release`, the call only reports the reserved names that clients have tried to use.
 * @throws DbClusterError `INSUFFICIENT_NODES` if a node is down when reserving; `OUTCOME_UNKNOWN` if a node has not confirmed the change
 */
export const changeReservations = async (
  { coordinator, network, reserved }: ReservationComponents,
  context: RequestContext,
  change: ReservationsChange,
): Promise<Reservations> => {
  if (context.hops > 0) return reserved.change(change)
  const operation = { ...change, op: 'reservations' } as const
  const others = (coordinator.roster?.members ?? []).map(({ peerId }) => peerId).filter((id) => id !== network.peerId)
  const reached = network.connectedPeers().filter((peerId) => others.includes(peerId))
  if (change.reserve === undefined && change.release === undefined) {
    const answers = await peerAnswers<Reservations>(network, reached, context, { operation })
    return merge([await reserved.change(change), ...answers.values()])
  }
  const down = others.filter((peerId) => !reached.includes(peerId))
  if (change.reserve !== undefined && down.length > 0)
    throw new DbClusterError(
      'INSUFFICIENT_NODES',
      `names must be reserved on all nodes, and these are down: ${down.join(', ')}`,
      {
        hint: 'start them, or remove them with `dbcluster node forget`; then repeat the command',
      },
    )
  const own = await reserved.change(change)
  const answers = others.map((peerId) =>
    forward(network, peerId, context, { readOnly: false, operation }).then(
      ({ result }) => result as Reservations,
      (cause: unknown) => {
        const { message } = toDbClusterError(cause)
        throw new DbClusterError(
          'OUTCOME_UNKNOWN',
          `the reserved names have changed here, but the node ${peerId} has not confirmed it: ${message}`,
          {
            hint: 'repeat the command when `dbcluster node list` shows all nodes as healthy',
            cause,
          },
        )
      },
    ),
  )
  // Wait for all nodes before throwing any error. Throwing ends this request, and would cancel the requests to the remaining nodes.
  await Promise.allSettled(answers)
  return merge([own, ...(await Promise.all(answers))])
}

const merge = (answers: readonly Reservations[]): Reservations => ({
  requested: [...new Set(answers.flatMap(({ requested }) => requested))],
  released: [...new Set(answers.flatMap(({ released }) => released))],
})
