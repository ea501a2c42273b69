import type { Duplex } from 'node:stream'
import { Channel, streamPort } from '@dbcluster/base'
import { type GatewayServer, serveApi } from '@dbcluster/gateway'
import { UsageCounter } from '@dbcluster/monitor/usage'
import type { Logger } from '@dbcluster/protocol'
import { FileReader } from '@dbcluster/reader'
import { LeasedReads, plannerOfLeasedReads } from './leased-reads.js'
import type { LogLevel, NodeChannel, NodeMethods, ServingMethods } from './messages.js'
import { ServingRegistry } from './metrics.js'
import { NodeTransport } from './node-transport.js'
import { returnLostConnections } from './return-lost-connections.js'

/** A health check fails if the node process takes longer than this to answer. */
const NODE_SILENCE_MS = 5_000

/**
 * The whole program of a serving process: it serves the HTTP API for the node at the other end of `stream`.
 * @param end ends this process
 */
export const serve = (stream: Duplex, end: () => void): void => {
  // Ctrl-C in a terminal reaches all processes of a node. The node stops this one when its requests are answered.
  process.on('SIGINT', () => undefined)
  returnLostConnections()
  const registry = new ServingRegistry(async () => (await node.request('summedMetrics', undefined)) ?? '')
  let serving: Promise<GatewayServer> | undefined
  let reads: LeasedReads | undefined
  let reader: FileReader | undefined
  let usage: UsageCounter | undefined

  const start = async ({ peerId, ...init }: Parameters<ServingMethods['start']>[0]): Promise<string> => {
    reader = new FileReader(init.reader)
    const logger = loggerTo(node, init.debug)
    usage = new UsageCounter(
      { slowQueryMs: init.slowQueryMs ?? 0 },
      { logger, deliver: (delivery) => node.notify('addUsage', delivery) },
    )
    reads = new LeasedReads({
      reader,
      usage,
      planner: plannerOfLeasedReads(init.sql),
      requestLease: (request) => node.request('grant', request).catch(() => undefined),
      requestRenewal: (report) => node.request('renew', report).catch(() => undefined),
    })
    for (const counter of Object.values(reads.counters)) registry.registerMetric(counter)
    const transport = new NodeTransport((request, signal) => node.request('answer', request, signal), reads)
    serving = serveApi({ ...init.api, tls: init.certificate }, { transport, logger, registry, whyCutOff, peerId })
    return (await serving).url
  }

  const whyCutOff = async (): Promise<string | undefined> => {
    const reason = await node.request('whyCutOff', undefined, AbortSignal.timeout(NODE_SILENCE_MS))
    return reason === undefined ? 'the node process does not answer' : (reason ?? undefined)
  }

  const node: NodeChannel = new Channel<NodeMethods, ServingMethods>(streamPort(stream), {
    start,
    setCertificate: async (certificate) => (await serving)?.setCertificate(certificate),
    revoke: (path) => reads?.revoke(path),
    release: async (path) => {
      reads?.revoke(path)
      await reader?.release(path)
    },
    collectMetrics: () => registry.getMetricsAsJSON(),
    flushUsage: () => usage?.flush(),
    stop: async () => {
      await (await serving)?.close()
      await reader?.close()
      node.flush()
      end()
    },
  })
}

/** Log lines go through the node, so that there is one log. */
const loggerTo = (node: NodeChannel, debug: boolean, own = {}): Logger => {
  const log =
    (level: LogLevel): Logger['info'] =>
    (message, fields) =>
      node.notify('log', { level, message, fields: { ...own, ...fields } })
  return {
    error: log('error'),
    warn: log('warn'),
    info: log('info'),
    debug: debug ? log('debug') : () => undefined,
    child: (fields) => loggerTo(node, debug, { ...own, ...fields }),
  }
}
