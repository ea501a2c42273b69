import { checkAppName, DbClusterError } from '@dbcluster/protocol/client'
import { checkOptions, type OptionNames } from './check-options.js'
import { type Client, createClientOver } from './client.js'
import { createHttpTransport } from './http/transport.js'
import type { Urls } from './http/urls.js'
import { createLazyTransport } from './lazy-transport.js'
import { LIBP2P_OPTIONS, type Libp2pTransportInit } from './peer-options.js'
import { createRenewingTransport } from './renewing-transport.js'
import type { Transport } from './transport.js'

/** Gets a token, usually from your server. The client calls it for its first request, and again before the token ends. */
export type TokenSource = () => Promise<string | { readonly token: string }> | string | { readonly token: string }

/**
 * An API key, a JWT, or a function that gets tokens. It belongs to one app, and the client sees the databases of that app. The type allows
 * `undefined`, so that `process.env.KEY` compiles; {@link createClient} refuses it.
 */
export type CredentialInit = (
  | { readonly apiKey: string | undefined; readonly token?: undefined }
  | { readonly token: string | TokenSource | undefined; readonly apiKey?: undefined }
) & {
  /**
   * The app that the key or token must belong to. If it belongs to another app, every call fails with `FORBIDDEN`.
   * @default the app of the key or token
   */
  readonly app?: string
}

/** A client of a gateway; runs in browsers, workers and Node. */
export type HttpClientInit = CredentialInit & {
  /**
   * A node or gateway, such as `http://gateway:8080`, or up to 64 of one network, as a list or with commas between them. A request
   * goes to the node of its database's leader once the client knows it, and otherwise to the first that is up.
   */
  readonly url: Urls
  /** @default the global `fetch` */
  readonly fetch?: typeof fetch
}

/** A client that speaks libp2p to the nodes; runs in Node.js. */
export type Libp2pClientInit = CredentialInit & Libp2pTransportInit

/** Settings of {@link createClient}. */
export type ClientInit = HttpClientInit | Libp2pClientInit

const CLIENT_OPTIONS: OptionNames<HttpClientInit & Libp2pClientInit> = {
  url: '',
  apiKey: '',
  token: '',
  app: '',
  fetch: '',
  ...LIBP2P_OPTIONS,
}

/**
 * Makes a client. With `url` it speaks HTTP to a gateway; with `bootstrapPeers` it speaks libp2p to the nodes (loaded
 * when it is first needed). Nothing is sent before `connect()` or the first call.
 * @throws DbClusterError `CONFIG_INVALID` when a setting is missing or not valid, `INVALID_NAME` for the name of the app
 */
export const createClient = (init: ClientInit): Client => {
  checkOptions('createClient', init, CLIENT_OPTIONS, 'CONFIG_INVALID')
  const key = checkCredential(init)
  // The nodes check that the key belongs to the app.
  const prefix = init.app === undefined ? '' : `${checkAppName(init.app)}:`
  const transport = transportOf(init)
  if (typeof key === 'string') return createClientOver(transport, prefix + key)
  const getCredential = async (): Promise<string> => {
    const got = await key()
    return prefix + checkText(typeof got === 'string' ? got : got?.token, 'the result of the token function')
  }
  return createClientOver(createRenewingTransport(transport, getCredential))
}

const transportOf = (init: ClientInit): Transport => {
  if ('url' in init)
    return createHttpTransport({ url: init.url, ...(init.fetch === undefined ? {} : { fetch: init.fetch }) })
  if (!Array.isArray(init.bootstrapPeers) || init.bootstrapPeers.length === 0) {
    throw new DbClusterError('CONFIG_INVALID', 'the client has neither a url nor bootstrapPeers', {
      hint: "pass { url: 'http://gateway:8080' } or { bootstrapPeers: ['/ip4/…/tcp/4001/p2p/…'], networkKey }",
    })
  }
  // In Node.js "#libp2p" is the libp2p transport, in browsers a module that throws (package.json, "imports").
  return createLazyTransport(async () => (await import('#libp2p')).createLibp2pTransport(init))
}

const checkCredential = ({ apiKey, token }: CredentialInit): string | TokenSource => {
  const credential = apiKey || token
  if (!credential) {
    throw new DbClusterError('CONFIG_INVALID', 'the client has no credential: apiKey and token are not set', {
      hint: "pass an API key as apiKey; if it comes from an environment variable, set that variable first: export KEY='dbc_...'",
    })
  }
  if (apiKey && token) {
    throw new DbClusterError('CONFIG_INVALID', 'the client got two credentials: apiKey and token', {
      hint: 'pass only one of them',
    })
  }
  return typeof token === 'function' ? token : checkText(credential, apiKey ? 'apiKey' : 'token')
}

const checkText = (credential: unknown, what: string): string => {
  if (typeof credential === 'string' && /^[\x21-\x7e]{1,8192}$/.test(credential)) return credential
  throw new DbClusterError('CONFIG_INVALID', `${what} is not an API key or JWT`, {
    hint: 'pass it as one line of text, without spaces and line breaks',
  })
}
