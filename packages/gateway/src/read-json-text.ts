import { pause } from '@dbcluster/base'
import { toDbClusterError } from '@dbcluster/protocol'
import { type CallComponents, callNodes } from './call-nodes.js'
import { readBody } from './request/body.js'
import { checkDensity, type JsonProtocol } from './request/json-density.js'
import type { HttpRequest } from './request/request.js'
import type { Admission } from './request/route.js'

/**
 * Reads a body that is about to be parsed. If parsing will be slow, the nodes verify the credential first.
 * Otherwise anyone could stall this process, which may also send a node's heartbeats.
 * @returns the text, and whether each pass over its values takes so long that a pause must follow
 * @throws DbClusterError `UNAUTHENTICATED`, and the errors of {@link readBody} and {@link checkDensity}
 */
export const readJsonText = async (
  components: CallComponents,
  request: HttpRequest,
  { admission, protocol }: { readonly admission: Admission; readonly protocol: JsonProtocol },
): Promise<{ readonly text: string; readonly isDense: boolean }> => {
  const text = await readBody(request, admission)
  if (!checkDensity(text, protocol)) return { text, isDense: false }
  const caller = { credential: admission.credential, requestId: request.requestId, onDisconnect: request.onDisconnect }
  await callNodes(components, { op: 'whoami' }, caller).catch((error: unknown) => {
    // The request itself will meet any other fault.
    if (toDbClusterError(error).code === 'UNAUTHENTICATED') throw error
  })
  await pause()
  return { text, isDense: true }
}
