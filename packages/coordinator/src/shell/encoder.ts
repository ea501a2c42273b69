import { encodeMessage, type NodeMessage } from '@dbcluster/protocol'

/** Makes an encoder that remembers its last result, because most messages go to several nodes in a row. */
export const createEncoder = (): ((message: NodeMessage) => Uint8Array) => {
  let last: { readonly message: NodeMessage; readonly bytes: Uint8Array } | undefined
  return (message) => {
    if (last?.message !== message) last = { message, bytes: encodeMessage(message) }
    return last.bytes
  }
}
