import { AuditTrail, CreationQueue, ReservedNames, Stamper, Stamps } from '@dbcluster/admin'
import { JobRunner } from '@dbcluster/jobs'
import { LocalDatabases, Operations } from '@dbcluster/replica'
import { AcrossPages } from '../across/pages.js'
import { Sleepers } from '../across/sleepers.js'
import { LiveQueries } from '../live/live-queries.js'
import { Router } from '../routing/router.js'
import { PageLogs } from '../sync/page-logs.js'
import type { QueryComponents, QueryNode } from './components.js'
import { handleData } from './handle-data.js'
import { Lag } from './lag.js'
import { nodeLeases } from './node-leases.js'
import { dialectOfNetwork, plannerOfNetwork } from './planner-of-network.js'
import { presentReplicas } from './present-replicas.js'

/** Adds the state that a node keeps between requests to its components. */
export const createNode = (given: QueryComponents): QueryNode => {
  const components = {
    ...given,
    replicas: presentReplicas(given),
    planner: plannerOfNetwork(given),
    createLeases: nodeLeases(given),
    dialect: dialectOfNetwork(given),
  }
  const { network, gates, dialect } = components
  const databases = new LocalDatabases(components)
  const stamps = new Stamps()
  const node: QueryNode = {
    ...components,
    databases,
    operations: new Operations(components, databases, dialect),
    router: new Router(components, databases),
    lag: new Lag(),
    jobs: new JobRunner({ ...components, peerId: network.peerId, quietMs: () => gates.quietMs() }),
    creations: new CreationQueue(),
    live: new LiveQueries(components, databases, (context, read) => handleData(node, context, read)),
    across: new AcrossPages(),
    sleepers: new Sleepers(components, databases),
    pageLogs: new PageLogs(components),
    stamps,
    stamper: new Stamper({ ...components, databases, stamps }),
    reserved: new ReservedNames(components),
    trail: new AuditTrail(components.audit, components.nowMs),
  }
  return node
}
