import type { Deadline } from '@dbcluster/base'
import type { ClientRequest, Principal } from '@dbcluster/protocol'
import type { Timed } from '../own-time.js'

/** One request on this node, from its arrival to its response. */
export interface RequestContext {
  /** The peer id of the sender. */
  readonly from: string
  readonly principal: Principal
  readonly request: ClientRequest
  /** How many times the request has been forwarded. It is 0 on the node that the client contacted. */
  readonly hops: number
  readonly deadline: Deadline
  /** The request's statements, once they are checked. */
  checked?: readonly Timed[]
  /** For the log: the last reason why a way of this node did not answer a read. */
  declined?: string
}
