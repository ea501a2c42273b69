import { descriptorsMax } from '@dbcluster/base'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Monitor } from '@dbcluster/monitor/node'
import type { Network } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import type { QueryService } from '@dbcluster/query'
import type { FileReader, ReaderPoolInit } from '@dbcluster/reader'
import { ServingInNode, ServingProcesses } from '@dbcluster/serving'
import type { NodeInit } from './node-init.js'
import { VERSION } from './version.js'
import { whyCutOff } from './why-cut-off.js'

interface Components {
  readonly query: QueryService
  readonly reader: FileReader
  readonly monitor: Monitor
  readonly coordinator: Coordinator
  readonly network: Network
  readonly logger: Logger
}

/** Only other processes have usage counts to deliver. */
type Serving = Omit<ServingProcesses, 'flushUsage'> & Partial<Pick<ServingProcesses, 'flushUsage'>>

/** The server of the node's HTTP API, if it has one. With `http.processes: 1`, that one process is usually the node itself. */
export const openServing = (
  { config: { http, log, sql }, programs }: NodeInit,
  readers: ReaderPoolInit,
  { query, reader, monitor, coordinator, network, logger }: Components,
): Serving | undefined => {
  if (http === undefined) return undefined
  const init = {
    api: { ...http, version: VERSION },
    sql: { sqlMaxBytes: sql.statementMaxBytes, parametersMax: sql.parametersMax },
  }
  const node = {
    query,
    logger,
    peerId: network.peerId,
    whyCutOff: () => whyCutOff(coordinator, network),
  }
  // Idle connections must not take the descriptors that the node needs for its replicas and peers.
  const hasDescriptors = 2 * http.maxConnections <= (descriptorsMax() ?? Number.POSITIVE_INFINITY)
  if (http.processes === 1 && hasDescriptors)
    return new ServingInNode(init, { ...node, reader, usage: monitor.counter })
  const processes = { program: programs.serve, processes: http.processes, reader: readers }
  const logging = { debug: log.level === 'debug', slowQueryMs: log.slowQueryMs }
  return new ServingProcesses({ ...init, ...processes, ...logging }, { ...node, ledger: monitor.ledger })
}
