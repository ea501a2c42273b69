import { type Coordinator, peerOfRaftId } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { type Logger, RAFT_REPORT_PROTOCOL } from '@dbcluster/protocol'
import type { QueryGates, QueryService } from '@dbcluster/query'
import { Elections, type ElectionsInit } from '@dbcluster/rqlite'

interface Parts {
  readonly network: Network
  readonly logger: Logger
  /** These are built after the replicas, which need the elections. */
  readonly later: () => { readonly coordinator: Coordinator; readonly gates: QueryGates; readonly query: QueryService }
}

/** Connects the elections of this node's replicas to the other nodes. */
export const openElections = (init: ElectionsInit, { network, logger, later }: Parts): Elections => {
  const elections = new Elections(init, {
    logger,
    nodeOf: peerOfRaftId,
    connectedPeers: () => network.connectedPeers(),
    send: (peerId, payload) => network.notify(peerId, RAFT_REPORT_PROTOCOL, payload),
    isDraining: (peerId) =>
      later()
        .coordinator.nodes()
        .some((node) => node.peerId === peerId && node.info.value.draining === true),
    hasOperations: (name) => later().gates.activity(name).inFlight > 0,
    fallsAsleep: (name) => later().coordinator.ownReplica(name).isStopping === true,
    hasJob: (name) => later().query.jobs.worksOn(name),
    whenQuiet: (name, work) => later().gates.whenQuiet(name, work),
  })
  const allow = (peerId: string): boolean => later().coordinator.trusts(peerId)
  network.handleMessages(RAFT_REPORT_PROTOCOL, (incoming) => elections.receive(incoming), { allow })
  return elections
}
