import type { Duplex } from 'node:stream'
import { type GatewayServer, startApi } from '@dbcluster/gateway'
import { UsageCounter } from '@dbcluster/monitor/usage'
import { type Logger, toDbClusterError, toErrorBody } from '@dbcluster/protocol'
import { FileReader } from '@dbcluster/reader'
import { createSqlPlanner, refusingSqliteFaults } from '@dbcluster/sql'
import { GrantedReads } from './granted-reads.js'
import { Link } from './link.js'
import type { LogLevel, NodeMessage, ServingInit, ServingMessage } from './messages.js'
import { ServingRegistry } from './metrics.js'
import { NodeTransport } from './node-transport.js'

/**
 * The whole program of a serving process: the HTTP API, with the node at the other end of `stream` behind it.
 * @param end ends this process
 */
export const serve = (stream: Duplex, end: () => void): void => {
  // Ctrl-C in a terminal reaches all processes of a node. The node stops this one when its requests are answered.
  process.on('SIGINT', () => undefined)
  const registry = new ServingRegistry(async () => {
    const sums = await link.ask<'sums'>((id) => ({ type: 'askSums', id })).answer
    return sums?.text ?? ''
  })
  let server: GatewayServer | undefined
  let granted: GrantedReads | undefined
  let reader: FileReader | undefined
  let usage: UsageCounter | undefined

  const start = async (init: ServingInit): Promise<string> => {
    reader = new FileReader(init.reader)
    const logger = loggerTo(link, init.debug)
    usage = new UsageCounter(
      { slowQueryMs: init.slowQueryMs ?? 0 },
      { logger, deliver: (delivery) => link.send({ type: 'usage', delivery }) },
    )
    granted = new GrantedReads({
      reader,
      usage,
      // Only the node knows the versions of SQLite in the network. It gets the statements that are refused here.
      planner: refusingSqliteFaults(createSqlPlanner(init.sql), () => undefined),
      askGrant: async (request) => (await link.ask<'grant'>((id) => ({ type: 'askGrant', id, request })).answer)?.grant,
    })
    const transport = new NodeTransport(link, granted)
    server = await startApi(init.api, { transport, logger, registry })
    return server.url
  }

  const onMessage = async (message: NodeMessage): Promise<ServingMessage | undefined> => {
    switch (message.type) {
      case 'start':
        return { type: 'listening', to: message.id, url: await start(message.init) }
      case 'release':
        granted?.release()
        await reader?.release(message.path)
        return { type: 'done', to: message.id }
      case 'collectMetrics':
        return { type: 'metrics', to: message.id, figures: await registry.getMetricsAsJSON() }
      case 'flushUsage':
        usage?.flush()
        return { type: 'done', to: message.id }
      case 'stop':
        await server?.close()
        await reader?.close()
        end()
        return undefined
      default:
        return undefined
    }
  }

  const link = new Link<ServingMessage, NodeMessage>(stream, (message) => {
    onMessage(message).then(
      (answer) => answer && link.send(answer),
      (error) =>
        'id' in message && link.send({ type: 'failed', to: message.id, error: toErrorBody(toDbClusterError(error)) }),
    )
  })
}

/** Log lines go through the node, so that there is one log. */
const loggerTo = (link: Link<ServingMessage, NodeMessage>, debug: boolean, own = {}): Logger => {
  const log =
    (level: LogLevel): Logger['info'] =>
    (message, fields) =>
      link.send({ type: 'log', level, message, fields: { ...own, ...fields } })
  return {
    error: log('error'),
    warn: log('warn'),
    info: log('info'),
    debug: debug ? log('debug') : () => undefined,
    child: (fields) => loggerTo(link, debug, { ...own, ...fields }),
  }
}
