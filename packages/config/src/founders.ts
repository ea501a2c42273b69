import { isIP } from 'node:net'
import { NODE_NAME_PATTERN } from '@dbcluster/protocol'
import { parseNodeAddress, toMultiaddr } from './addresses.js'

/** One of the nodes that found a network together. */
export interface Founder {
  /** Its `node.name`. */
  readonly name: string
  /** A multiaddr without a peer id. */
  readonly address: string
}

const NODE_NAME = new RegExp(NODE_NAME_PATTERN)

/** Reads `[NAME=]HOST[:PORT]`. The name is by default the first label of a host name. Undefined when the text is anything else. */
export const parseFounder = (text: string): Founder | undefined => {
  const split = text.indexOf('=')
  const at = parseNodeAddress(text.slice(split + 1))
  if (at === undefined || (split < 0 && isIP(at.host) !== 0)) return undefined
  const name = split < 0 ? at.host.replace(/\..*/, '') : text.slice(0, split)
  return NODE_NAME.test(name) ? { name, address: toMultiaddr(at) } : undefined
}
