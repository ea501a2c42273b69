import { LIMITS } from '@dbcluster/protocol'
import { bytes, duration, integer, optionalText, section, texts } from './fields.js'

/** What a gateway and a node that serves HTTP are told alike. */
export const httpFields = {
  max_body: bytes(1024, LIMITS.requestMaxBytes, {
    default: '8MiB',
    description:
      'Maximum size of a request body, up to 20MiB; a plain number is bytes. Larger requests get 413. A blob in JSON takes a third more than its own size.',
  }),
  max_connections: integer(1, 1_000_000, {
    default: 10_000,
    description: 'Maximum number of HTTP connections. Further ones are closed at once.',
  }),
  concurrent_requests: integer(1, 100_000, {
    default: 200,
    description: 'Requests with one credential that are in progress at the same time. Further ones get 429.',
  }),
  max_buffered: bytes(16 * 1024 * 1024, 1024 ** 4, {
    default: '512MiB',
    description:
      'Memory for request bodies and for answers that clients have not read yet. One credential may use a quarter of it. Beyond that, requests get 503 or 429.',
  }),
  tls_cert_file: optionalText({
    description:
      'Certificate chain (PEM). With it and tls_key_file only HTTPS is served. Both are read again when they change, and on SIGHUP.',
  }),
  tls_key_file: optionalText({ description: 'Private key (PEM) of tls_cert_file.' }),
  query_timeout: duration(10, {
    default: '30s',
    description: 'How long one statement may take, including the time to wake the database.',
  }),
  transaction_timeout: duration(10, { default: '60s', description: 'How long one transaction or batch may take.' }),
  cors_origins: texts('origin', {
    default: [],
    description: 'Origins (scheme://host[:port]) whose pages may call the HTTP API, or "*" for any. Default: none.',
  }),
  database_domain: optionalText({
    description:
      'Domain under which each database has a host name of its own, for libSQL clients: with db.example.com, http://users.db.example.com is the database users. Default: none.',
  }),
}

/** `http`: the HTTP API of a node. */
export const HttpSection = section('The HTTP API, served by this node itself. It is the one that gateways serve.', {
  listen: optionalText({
    format: 'host-port',
    description: 'host:port on which HTTP is served. Port 0 takes any free one. Default: off.',
  }),
  processes: integer(0, 64, {
    default: 0,
    description:
      'Processes that serve HTTP. With 1, the node process serves it. 0 = 1 with up to two processors, otherwise one per processor, at most 4.',
  }),
  ...httpFields,
})
