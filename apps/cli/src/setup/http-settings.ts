import { isIPv6 } from 'node:net'
import { resolve } from 'node:path'
import { isLoopback, loadGatewayConfig, loadNodeConfig, type ParsedSet } from '@dbcluster/config'
import { DbClusterError, type JoinRole } from '@dbcluster/protocol'
import { listenHostFor, setting } from './render-config.js'

/** The options of `init` and `join` that choose between HTTPS and plain HTTP. */
export interface HttpOptions {
  readonly tlsCert?: string
  readonly tlsKey?: string
  readonly plainHttp?: boolean
}

const PORT = 8080

/**
 * Where and how a machine serves the HTTP API.
 * @param directory that the paths of the options count from
 * @throws DbClusterError `CONFIG_INVALID` if it would serve plain HTTP beyond loopback, and the operator has not chosen that
 */
export const httpSettings = (
  role: JoinRole,
  options: HttpOptions & { readonly address: string; readonly set: readonly string[] },
  directory: string,
): readonly ParsedSet[] => {
  const { tlsCert, tlsKey, plainHttp, address, set } = options
  const section = role === 'node' ? 'http' : 'gateway'
  const host = listenHostFor(address)
  const keys = {
    listen: isIPv6(host) ? `[${host}]:${PORT}` : `${host}:${PORT}`,
    ...(tlsCert !== undefined && { tls_cert_file: resolve(directory, tlsCert) }),
    ...(tlsKey !== undefined && { tls_key_file: resolve(directory, tlsKey) }),
  }
  // `--set` may change the listener, or name the certificate.
  const sources = {
    text: JSON.stringify({ [section]: keys }),
    sets: set.filter((one) => one.startsWith(section)),
    directory: '/',
  }
  const served = role === 'node' ? loadNodeConfig(sources).config.http : loadGatewayConfig(sources).config.gateway
  if (served !== undefined && served.tls === undefined && !isLoopback(served.listen.host) && plainHttp !== true)
    throw new DbClusterError(
      'CONFIG_INVALID',
      `this ${role} would serve plain HTTP on ${served.listen.host}, so API keys and rows would cross the network unencrypted`,
      {
        hint: 'nothing was changed. Add --tls-cert FILE --tls-key FILE. On a private network, or behind a proxy with TLS, add --plain-http',
      },
    )
  return Object.entries(keys).map(([key, value]) => setting(`${section}.${key}`, value))
}
