import type { DatabaseStatusResult, NodeStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { DatabaseRef } from '../../routes.js'
import { useSession } from '../../session.js'
import { FormDialog } from '../../ui/dialog.js'
import { Select } from '../../ui/fields.js'
import { toast } from '../../ui/toasts.js'
import { inOrder, nodeName } from '../names.js'
import { open } from './open.js'

interface MoveProps {
  readonly of: DatabaseRef
  readonly status: DatabaseStatusResult
  /** Peer id of the node with the replica. */
  readonly from: string
  readonly nodes: readonly NodeStatus[]
}

/** Lets an operator move one replica. It shows nothing if no node could take it. */
export const MoveButton = ({ of, status, from, nodes }: MoveProps): JSX.Element | null => {
  const session = useSession()
  const [to, setTo] = useState<string | undefined>(undefined)
  const targets = inOrder(nodes).filter(
    ({ peerId, health, draining }) =>
      health === 'healthy' && !draining && !status.replicas.some((replica) => replica.peerId === peerId),
  )
  const [first] = targets
  if (!session.who.operator || first === undefined || status.moving !== undefined) return null
  const close = (): void => setTo(undefined)
  const move = async (): Promise<void> => {
    const begun = await (await open(session, of)).move({ from, to: to ?? first.peerId })
    toast(`The replica moves to ${nodeName(begun.to, nodes)}`)
    close()
  }
  const title = `Move the replica of ${nodeName(from, nodes)}`
  const options = targets.map(
    ({ peerId, zone }) => [peerId, `${nodeName(peerId, nodes)}${zone ? ` (${zone})` : ''}`] as const,
  )
  return (
    <>
      <button type="button" aria-label={title} onClick={() => setTo(first.peerId)}>
        Move
      </button>
      {to !== undefined && (
        <FormDialog title={title} verb="Move" work={move} onClose={close}>
          <p>The database keeps working. The new replica has all data before the old one leaves.</p>
          <Select label="To the node" value={to} onChange={setTo} options={options} />
        </FormDialog>
      )}
    </>
  )
}
