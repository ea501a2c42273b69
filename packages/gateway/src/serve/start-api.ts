import { readFile } from 'node:fs/promises'
import { decodeUtf8 } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { GatewayInit } from '../config.js'
import { createGateway, type GatewayComponents } from '../gateway.js'
import { type GatewayServer, type ServeInit, serveGateway } from './serve-gateway.js'

/** Settings of the HTTP API, in the form that the configurations of gateways and nodes use. */
export interface ApiInit extends GatewayInit, Pick<ServeInit, 'maxConnections'> {
  readonly listen: { readonly host: string; readonly port: number }
  /** Paths of PEM files. Without them, the server uses plain HTTP. */
  readonly tls: { readonly certFile: string; readonly keyFile: string } | undefined
}

/**
 * Serves the HTTP API over a transport.
 * @throws DbClusterError `CONFIG_INVALID` when a certificate or key cannot be read or used, `LISTEN_FAILED`
 */
export const startApi = async (init: ApiInit, components: GatewayComponents): Promise<GatewayServer> => {
  const { listen, tls, maxConnections, ...gateway } = init
  const app = createGateway(gateway)(components)
  const read = tls === undefined ? {} : { tls: { cert: await readPem(tls.certFile), key: await readPem(tls.keyFile) } }
  return serveGateway(app, { ...listen, ...(maxConnections === undefined ? {} : { maxConnections }), ...read })
}

const readPem = (file: string): Promise<string> =>
  readFile(file)
    .then(decodeUtf8)
    .catch((cause: Error) => {
      throw new DbClusterError('CONFIG_INVALID', `${file} cannot be read: ${cause.message}`, {
        hint: 'tls_cert_file and tls_key_file name PEM files that this process may read',
        cause,
      })
    })
