import type { Deadline } from '@dbcluster/base'
import type { ClientRequest, Principal } from '@dbcluster/protocol'
import type { Timed } from '../own-time.js'

/** One request on this node, from its arrival to its response. */
export interface RequestContext {
  /** The peer id of its sender. */
  readonly from: string
  readonly principal: Principal
  readonly request: ClientRequest
  /** 0 on the node that the client reached, and one more after each node that forwarded it. */
  readonly hops: number
  readonly deadline: Deadline
  /** Its statements, once they are checked. */
  checked?: readonly Timed[]
}
