import type { LogFields, Logger } from '@dbcluster/protocol'
import { afterEach } from '@jest/globals'
import { createGateway, type GatewayApp, type GatewayInit, type GatewayServer, serveGateway } from '../../src/index.js'
import { checkResponses } from './check-responses.js'
import { type Answer, RecordingTransport } from './recording-transport.js'

export interface LoggedLine {
  readonly level: string
  readonly message: string
  readonly fields: LogFields
}

/** A logger that records its entries. */
export const createMemoryLogger = (): { readonly lines: LoggedLine[]; readonly logger: Logger } => {
  const lines: LoggedLine[] = []
  const at =
    (level: string) =>
    (message: string, fields: LogFields = {}): void => {
      lines.push({ level, message, fields })
    }
  const logger: Logger = {
    error: at('error'),
    warn: at('warn'),
    info: at('info'),
    debug: at('debug'),
    child: () => logger,
  }
  return { lines, logger }
}

export interface Made {
  readonly app: Pick<GatewayApp, 'routes' | 'listener' | 'sockets'> & {
    /** Sends a request over a socket. The first request starts the server, which closes when the test ends. */
    request(url: string, init?: RequestInit): Promise<Response>
  }
  readonly transport: RecordingTransport
  readonly lines: LoggedLine[]
}

/** The URLs of servers that change the responses of the gateway, in the present test. */
export const uncheckedUrls = new Set<string>()
checkResponses((origin) => !uncheckedUrls.has(origin))

const servers: Promise<GatewayServer>[] = []
afterEach(async () => {
  uncheckedUrls.clear()
  for (const server of servers.splice(0)) await (await server).close()
})

export const make = (answer?: Answer, init: GatewayInit = {}, own: { peerId?: string } = {}): Made => {
  const transport = new RecordingTransport(answer)
  const { lines, logger } = createMemoryLogger()
  const app = createGateway(init)({ transport, logger, ...own })
  let serving: Promise<GatewayServer> | undefined
  const request = async (url: string, requestInit?: RequestInit): Promise<Response> => {
    if (serving === undefined) {
      serving = serveGateway(app, { port: 0, closeGraceMs: 100 })
      servers.push(serving)
    }
    return fetch(`${(await serving).url}${url.replace('http://gateway', '')}`, requestInit)
  }
  return { app: { ...app, request }, transport, lines }
}

export const KEY = 'dbc_k1_secret'

/** A request as most tests send it; `init` overrides. */
export const post = (body: unknown, headers: Readonly<Record<string, string>> = {}): RequestInit => ({
  method: 'POST',
  headers: { 'content-type': 'application/json', 'x-api-key': KEY, ...headers },
  body: typeof body === 'string' ? body : JSON.stringify(body),
})
