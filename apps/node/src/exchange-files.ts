import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import {
  createChecker,
  decodeMessage,
  encodeMessage,
  FILE_PROTOCOL,
  type FileRequest,
  FileRequestSchema,
} from '@dbcluster/protocol'
import type { ReplicaHost } from '@dbcluster/rqlite'

/** How a host fetches the file for a new replica from another node. */
export const fileFetcher =
  (network: Network) =>
  (peerId: string, request: FileRequest, signal: AbortSignal): Promise<Uint8Array> =>
    network.request(peerId, FILE_PROTOCOL, encodeMessage(request), { signal })

/** Answers such requests of members. */
export const serveFiles = (network: Network, coordinator: Coordinator, { newReplicas }: ReplicaHost): void => {
  const requests = createChecker(FileRequestSchema)
  network.handle(FILE_PROTOCOL, async ({ payload }) => newReplicas.serveFile(requests.check(decodeMessage(payload))), {
    allow: (peerId) => coordinator.trusts(peerId),
  })
}
