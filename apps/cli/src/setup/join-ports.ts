import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { type NodeConfig, parseMultiaddr } from '@dbcluster/config'
import { type ClosedPort, checkPorts, type Joiner } from '@dbcluster/join'
import { createNetPortProbe } from '@dbcluster/ports'
import { DbClusterError } from '@dbcluster/protocol'

/** The address of this machine on its route to a node. @throws DbClusterError `NODE_UNREACHABLE` */
export const addressTowards = async (multiaddr: string): Promise<string> => {
  const { host = '', port = 0 } = parseMultiaddr(multiaddr) ?? {}
  try {
    const { address, family } = await lookup(host)
    // To connect a datagram socket chooses the route, and sends nothing.
    const socket = createSocket(family === 6 ? 'udp6' : 'udp4').unref()
    socket.connect(port, address)
    await once(socket, 'connect')
    const own = socket.address().address
    socket.close()
    return own
  } catch (cause) {
    throw new DbClusterError(
      'NODE_UNREACHABLE',
      `there is no route to ${host}: ${(cause as NodeJS.ErrnoException).code}`,
      {
        hint: 'all nodes must reach each other at their addresses, without NAT',
        cause,
      },
    )
  }
}

/**
 * Has the inviter dial the ports of the coming node: of the Raft range, one at each end. A closed HTTP port is only a warning,
 * because nodes do not use it.
 * @throws DbClusterError `NODE_UNREACHABLE` that names each closed port; `LISTEN_FAILED`; and those of a refused token
 */
export const requireOpenPorts = async (joiner: Joiner, { node, database, http }: NodeConfig): Promise<void> => {
  const { start, end } = database.raftPorts
  const range = Array.from({ length: end - start + 1 }, (_, at) => start + at)
  const host = node.advertiseAddress
  const raft = [await firstFree(host, range), await firstFree(host, range.toReversed())]
  const own = parseMultiaddr(node.listenAddresses[0] ?? '')?.port
  const ports = new Set([own, ...raft, http?.listen.port].filter((port): port is number => Boolean(port)))
  const closed = await checkPorts(joiner, host, [...ports])
  const describe = ({ of, port, reason, ...at }: ClosedPort): string =>
    of === 'inviter'
      ? `this machine does not reach the Raft port ${port} of the inviting node ${at.host}: ${reason}`
      : `the inviting node does not reach ${raft.includes(port) ? 'the Raft ' : ''}port ${port} of ${host}: ${reason}`
  const forHttp = closed.find(({ of, port }) => of === 'joiner' && port === http?.listen.port)
  if (forHttp !== undefined) process.stderr.write(`Warning: ${describe(forHttp)}. Applications need that port.\n`)
  const needed = closed.filter((port) => port !== forHttp)
  if (needed.length === 0) return
  throw new DbClusterError('NODE_UNREACHABLE', needed.map(describe).join('\n'), {
    hint: `open the TCP ports ${own} and ${start}-${end} between all nodes, or name another address with --address. Then run the same command again`,
  })
}

const firstFree = async (host: string, ports: readonly number[]): Promise<number | undefined> => {
  for (const port of ports) if (await createNetPortProbe(host)(port)) return port
  return ports[0]
}
