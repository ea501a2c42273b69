import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import type { OwnName } from './own-name.js'
import { whyCutOff } from './why-cut-off.js'

/** What the readiness of a node depends on. */
interface Probed {
  readonly coordinator: Coordinator
  readonly network: Network
  readonly ownName: OwnName
}

/** The probe for readiness: why a rolling restart must not go on to the next node yet. Undefined if it may. */
export const whyNotReady = async ({ coordinator, network, ownName }: Probed): Promise<string | undefined> => {
  // First, because it may be why the other nodes do not answer.
  const unresolved = ownName.whyNotReady()
  if (unresolved !== undefined) return unresolved
  if (!coordinator.admitted) {
    const { reason, advice } = coordinator.admissionWait
    return `this node waits to be admitted: ${reason}\nnext step: ${advice}`
  }
  return whyCutOff(coordinator, network) ?? (await coordinator.whyNotReady())
}
