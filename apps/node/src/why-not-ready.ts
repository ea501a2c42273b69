import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { whyCutOff } from './why-cut-off.js'

/** What the readiness of a node depends on. */
interface Probed {
  readonly coordinator: Coordinator
  readonly network: Network
}

/** The probe for readiness: why a rolling restart must not go on to the next node yet. Undefined if it may. */
export const whyNotReady = async ({ coordinator, network }: Probed): Promise<string | undefined> => {
  if (!coordinator.admitted) {
    const { reason, advice } = coordinator.admissionWait
    return `this node waits to be admitted: ${reason}\nnext step: ${advice}`
  }
  return whyCutOff(coordinator, network) ?? (await coordinator.whyNotReady())
}
