import type { GatewayInit } from '../config.js'
import { createGateway, type GatewayComponents } from '../gateway.js'
import type { Certificate, CertificatePaths } from './certificate.js'
import { watchCertificate } from './certificate-watch.js'
import { type GatewayServer, type ServeInit, serveGateway } from './serve-gateway.js'

/** Settings of the HTTP API, in the form that the configurations of gateways and nodes use. */
export interface ApiInit extends GatewayInit, Pick<ServeInit, 'maxConnections'> {
  readonly listen: { readonly host: string; readonly port: number }
  /** Paths of PEM files, which are read again when they change. Without them, the server uses plain HTTP. */
  readonly tls: CertificatePaths | undefined
}

/** A running HTTP API. */
export interface ApiServer extends GatewayServer {
  /** Reads the files of the certificate now, if there are any, and logs the outcome. Never rejects. */
  reloadCertificate(): Promise<void>
}

/**
 * Serves the HTTP API over a transport.
 * @throws DbClusterError `CONFIG_INVALID` when a certificate or key cannot be read or used, `LISTEN_FAILED`
 */
export const startApi = async (init: ApiInit, components: GatewayComponents): Promise<ApiServer> => {
  const onChange = async (certificate: Certificate): Promise<void> => (await serving).setCertificate(certificate)
  const watch = init.tls && (await watchCertificate(init.tls, { onChange, logger: components.logger }))
  const serving = serveApi({ ...init, tls: watch?.current }, components)
  const server = await serving.catch((error: unknown) => {
    watch?.stop()
    throw error
  })
  return {
    ...server,
    reloadCertificate: async () => await watch?.reload(),
    close: () => {
      watch?.stop()
      return server.close()
    },
  }
}

/** As {@link startApi}, for a caller that reads the certificate itself. */
export const serveApi = async (
  init: Omit<ApiInit, 'tls'> & { readonly tls: Certificate | undefined },
  components: GatewayComponents,
): Promise<GatewayServer> => {
  const { listen, tls, maxConnections, ...gateway } = init
  const app = createGateway(gateway)(components)
  return await serveGateway(app, {
    ...listen,
    ...(maxConnections !== undefined && { maxConnections }),
    ...(tls && { tls }),
  })
}
