import type { Backups } from '@dbcluster/backup'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { QUARANTINE_PROTOCOL } from '@dbcluster/protocol/internal'
import { Eraser, type EraserComponents } from '@dbcluster/query'
import type { RemovedReplicas } from '@dbcluster/rqlite'

interface Parts extends Omit<EraserComponents, 'quarantine'> {
  readonly coordinator: Coordinator
  readonly network: Network
  readonly backups: Backups | undefined
  readonly removedReplicas: RemovedReplicas
}

/** The eraser of a node. It also answers drained nodes which deleted databases this node keeps. */
export const openEraser = (parts: Parts): Eraser => {
  const eraser = new Eraser({ ...parts, quarantine: parts })
  const allow = (peerId: string): boolean => parts.coordinator.trusts(peerId)
  parts.network.handle(QUARANTINE_PROTOCOL, ({ payload }) => eraser.answerDrainedNode(payload), { allow })
  return eraser
}
