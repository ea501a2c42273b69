import { createServer } from 'node:http'
import { DbClusterError } from '@dbcluster/protocol'
import { Registry } from 'prom-client'

/** A scrape is one line; nobody needs longer for it. */
const REQUEST_LIMIT_MS = 10_000

type Answer = readonly [status: number, text: string, type?: string]

/**
 * Answers `GET /metrics`, and the probes `/livez` and `/readyz`, on an address of its own. Without authentication: it is for the machine or its network alone.
 * @param sources each has metrics of its own
 * @param whyNotReady the reason that `/readyz` gives with its 503
 * @returns what ends it
 * @throws DbClusterError `LISTEN_FAILED`
 */
export const serveMetrics = async (
  sources: readonly Pick<Registry, 'metrics'>[],
  { host, port }: { readonly host: string; readonly port: number },
  whyNotReady: () => Promise<string | undefined> = async () => undefined,
): Promise<() => Promise<void>> => {
  const answer = async (path: string | undefined): Promise<Answer> => {
    if (path === '/livez') return [200, 'alive\n']
    if (path === '/readyz') {
      const reason = await whyNotReady()
      return reason === undefined ? [200, 'ready\n'] : [503, `${reason}\n`]
    }
    if (path !== '/metrics') return [404, 'GET /metrics, /livez or /readyz\n']
    const texts = await Promise.all(sources.map((source) => source.metrics()))
    return [200, texts.join('\n'), Registry.PROMETHEUS_CONTENT_TYPE]
  }
  const server = createServer({ requestTimeout: REQUEST_LIMIT_MS, maxHeaderSize: 8_192 }, (request, response) => {
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    answer(isRead ? request.url?.split('?')[0] : undefined).then(
      ([status, text, type = 'text/plain; charset=utf-8']) =>
        response.writeHead(status, { 'content-type': type }).end(text),
      () => response.writeHead(500).end(),
    )
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) =>
      reject(
        new DbClusterError('LISTEN_FAILED', `metrics.listen: ${host}:${port} cannot be listened on: ${cause.message}`, {
          hint: 'name an address of this machine and a port that is free',
          cause,
        }),
      ),
    )
    server.listen(port, host, resolve)
  })
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve())
      server.closeAllConnections()
    })
}
