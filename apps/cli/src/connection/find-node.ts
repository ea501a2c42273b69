import { DbClusterError, type NodeStatus, nodeLabel } from '@dbcluster/protocol'
import { table } from '../terminal/table.js'
import type { OperatorLine } from './operator-line.js'

/** Returns the text that identifies a node in the output, given its peer id. */
export type LabelOf = (peerId: string) => string

/** Returns a function that turns a peer id into a printable label, using the node names in `nodes`. */
export const labelsFrom = (nodes: readonly NodeStatus[]): LabelOf => {
  const names = new Map(nodes.map(({ peer_id, name }) => [peer_id, name]))
  return (peerId) => nodeLabel(peerId, names.get(peerId))
}

/** Fetches the status of the network, and returns the labels of its nodes. */
export const askForLabels = async (line: Pick<OperatorLine, 'ask'>): Promise<LabelOf> =>
  labelsFrom((await line.ask({ op: 'networkStatus' })).nodes)

/** Returns the command-line argument that identifies a node: its name if the name is unique, and otherwise its peer id. */
export const argumentFor = (node: NodeStatus, nodes: readonly NodeStatus[]): string =>
  node.name !== '' && nodes.filter(({ name }) => name === node.name).length === 1 ? node.name : node.peer_id

/**
 * Finds a node by its name, its peer id, or a prefix of its peer id.
 * @throws DbClusterError `NODE_NOT_FOUND`, or `INVALID_REQUEST` if several nodes match. Both errors list the nodes to choose from
 */
export const findNode = (nodes: readonly NodeStatus[], given: string): NodeStatus => {
  const named = nodes.filter(({ name }) => name === given)
  const matches = named.length > 0 ? named : nodes.filter(({ peer_id }) => peer_id.startsWith(given))
  const [node] = matches
  if (node === undefined) {
    throw new DbClusterError('NODE_NOT_FOUND', `no node of this network has the name or peer id ${given}`, {
      hint: `use one of these names, or the beginning of a peer id; forgotten nodes are not listed\n${list(nodes)}`,
    })
  }
  if (matches.length === 1) return node
  throw new DbClusterError('INVALID_REQUEST', `${matches.length} nodes match ${JSON.stringify(given)}`, {
    hint: `use the peer id of one of them, or enough of its beginning\n${list(matches)}`,
  })
}

const list = (nodes: readonly NodeStatus[]): string =>
  table(nodes.map(({ name, address, peer_id }) => ['', name, address, peer_id]))
