import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { QUARANTINE_PROTOCOL } from '@dbcluster/protocol'
import { Eraser, type EraserComponents } from '@dbcluster/query'

interface Parts extends EraserComponents {
  readonly coordinator: Coordinator
  readonly network: Network
}

/** The eraser of a node. It also answers drained nodes which deleted databases this node keeps. */
export const openEraser = (parts: Parts): Eraser => {
  const eraser = new Eraser(parts)
  const allow = (peerId: string): boolean => parts.coordinator.trusts(peerId)
  parts.network.handle(QUARANTINE_PROTOCOL, ({ payload }) => eraser.answerDrainedNode(payload), { allow })
  return eraser
}
