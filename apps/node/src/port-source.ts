import type { PortSource } from '@dbcluster/coordinator'
import type { PortAllocator } from '@dbcluster/ports'
import { successorName } from '@dbcluster/protocol'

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
