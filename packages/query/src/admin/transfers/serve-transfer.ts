import {
  DbClusterError,
  isDbClusterError,
  nodeOfTransfer,
  type Operation,
  type OperationResults,
} from '@dbcluster/protocol'
import { forward } from '../../routing/forwarder.js'
import type { RequestContext } from '../../routing/request-context.js'
import type { AdminNode } from '../components.js'
import type { FilePart } from './part-file.js'
import { STATUS_WAIT_MS } from './transfers.js'

/** Operations on a transfer that exists. */
type TransferOperation = Extract<Operation, { readonly transfer: string }>

/**
 * Serves an operation on a transfer, here or on the node that has its file.
 * @throws DbClusterError `TRANSFER_NOT_FOUND`; why the transfer failed
 */
export const serveTransfer = async (
  { coordinator, network, transfers }: AdminNode,
  context: RequestContext,
  operation: TransferOperation,
): Promise<OperationResults[TransferOperation['op']] | { readonly part: FilePart }> => {
  const peerId = nodeOfTransfer(operation.transfer)
  const isMember = coordinator.roster?.members.some((member) => member.peerId === peerId) !== false
  if (peerId !== network.peerId && isMember && context.hops === 0) {
    const { result } = await forward(network, peerId, context, { readOnly: true }).catch((error: unknown) => {
      throw nodeGone(error)
    })
    // Afterwards, so that only parts of real transfers count.
    if (operation.op === 'readPart' || operation.op === 'writePart')
      await transfers.forwardThrottle.wait({ overLibp2p: true })
    return result as OperationResults[TransferOperation['op']]
  }
  const transfer = transfers.get(operation.transfer, context.principal)
  const overLibp2p = context.from !== network.peerId
  switch (operation.op) {
    case 'transfer':
      return transfer.status(STATUS_WAIT_MS)
    case 'readPart':
      return { part: await transfer.part(operation.at, overLibp2p) }
    case 'writePart':
      await transfer.writePart(operation.at, operation.bytes, overLibp2p)
      return { received: true }
    case 'endTransfer':
      await transfers.end(transfer)
      return { ended: true }
  }
}

/** A transfer ends with its node. The advice to repeat the request would not help then. */
const nodeGone = (error: unknown): unknown => {
  if (!isDbClusterError(error) || error.code !== 'NODE_UNREACHABLE') return error
  return new DbClusterError(error.code, `the node that works on the file cannot be reached: ${error.message}`, {
    hint: 'begin again; after an import, see first whether the database is there',
    cause: error,
  })
}
