import { DbClusterError, levelFor, OLDEST_LEVEL, type Operation } from '@dbcluster/protocol/client'
import { exchange, type Nodes, type Sending } from './exchange.js'

/** Keeps new operations away from nodes of an older release, which would refuse them as malformed. */
export class NodeLevels {
  readonly #nodes: Nodes
  /** Of connected nodes. A node can change its release only while it is not connected. */
  readonly #levels = new Map<string, number>()

  constructor(nodes: Nodes) {
    this.#nodes = nodes
    nodes.network.onPeerDisconnected((peerId) => this.#levels.delete(peerId))
  }

  /**
   * Checks that a node knows an operation. Returns no promise where nothing has to be asked, as for all operations of the oldest level.
   * @throws DbClusterError `UPGRADE_REQUIRED`, and what the node answers when it is asked for its status
   */
  check(peerId: string, operation: Operation, options: Sending): Promise<void> | undefined {
    const needed = levelFor(operation)
    if (needed <= (this.#levels.get(peerId) ?? OLDEST_LEVEL)) return undefined
    return exchange<'networkStatus'>(this.#nodes, peerId, { op: 'networkStatus' }, options).then(({ result }) => {
      const { level, version, name } = result.nodes.find(({ peer_id }) => peer_id === peerId) ?? {}
      // A node that is not admitted yet does not list itself. Only its answer can show what it knows.
      if (level === undefined) return
      this.#levels.set(peerId, level)
      if (level >= needed) return
      throw new DbClusterError(
        'UPGRADE_REQUIRED',
        `the node ${name} runs ${version}, which is too old for this ${operation.op}`,
        {
          hint: 'upgrade the nodes first (docs/upgrading.md)',
          details: { level, needed },
        },
      )
    })
  }
}
