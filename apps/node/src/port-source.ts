import { chooseRaftListenHost, isLoopback, type NodeConfig } from '@dbcluster/config'
import type { PortSource } from '@dbcluster/coordinator'
import { createNetPortProbe, createPortAllocator, type PortAllocator } from '@dbcluster/ports'
import { successorName } from '@dbcluster/protocol'
import { systemClock } from '@dbcluster/runtime'

interface OpenedPorts {
  readonly ports: PortAllocator
  /** The local address on which the ports of Raft are bound. */
  readonly raftListenHost: string
  /** The same, unless it is loopback. */
  readonly openRaftHost: string | undefined
}

/** The ports of the replicas. */
export const openPorts = async ({ node, database }: NodeConfig): Promise<OpenedPorts> => {
  const raftListenHost = await chooseRaftListenHost(node, (host) => createNetPortProbe(host)(0))
  const ports = createPortAllocator({ http: database.httpPorts, raft: database.raftPorts })({
    probeHttp: createNetPortProbe('127.0.0.1'),
    probeRaft: createNetPortProbe(raftListenHost),
    random: Math.random,
    nowMs: systemClock.nowMs,
  })
  return { ports, raftListenHost, openRaftHost: isLoopback(raftListenHost) ? undefined : raftListenHost }
}

/** The coordinator's view of the port allocator: offers under a lease's name, replicas under their database's. */
export const portSource = (ports: PortAllocator, host: string): PortSource => ({
  host,
  lease: async (leaseKey, { preferred, history } = {}) => {
    const { httpPort, raftPort } = await ports.lease(leaseKey, preferred, history)
    return { host, httpPort, raftPort }
  },
  release: (leaseKey) => ports.release(leaseKey),
  rest: (name, { httpPort, raftPort }) => ports.rest(name, { httpPort, raftPort }),
  keep: (name, { httpPort, raftPort }) => {
    // A successor that replaces its database keeps its ports.
    if (ports.of(successorName(name))?.raftPort === raftPort) ports.release(successorName(name))
    ports.reserve(name, { httpPort, raftPort })
  },
})
