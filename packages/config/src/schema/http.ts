import { LIMITS } from '@dbcluster/protocol'
import { bytes, duration, integer, optionalText, section, texts } from './fields.js'

/** What a gateway and a node that serves HTTP are told alike. */
export const httpFields = {
  max_body: bytes(1024, LIMITS.requestMaxBytes, {
    default: '8MiB',
    description: 'Maximum size of a request body, up to 20MiB.',
  }),
  max_connections: integer(1, 1_000_000, {
    default: 10_000,
    description: 'Maximum number of HTTP connections.',
  }),
  concurrent_requests: integer(1, 100_000, {
    default: 200,
    description: 'Maximum number of concurrent requests per credential.',
  }),
  max_buffered: bytes(16 * 1024 * 1024, 1024 ** 4, {
    default: '512MiB',
    description:
      'Memory limit for request bodies, and for responses that clients have not read yet. One credential may use a ' +
      'quarter of this memory.',
  }),
  tls_cert_file: optionalText({
    description: 'Certificate chain (PEM). If set, the server accepts only HTTPS.',
  }),
  tls_key_file: optionalText({ description: 'Private key (PEM) of tls_cert_file.' }),
  query_timeout: duration(10, {
    default: '30s',
    description: 'Time limit for one statement, including waking the database.',
  }),
  transaction_timeout: duration(10, { default: '60s', description: 'Time limit for one transaction or batch.' }),
  cors_origins: texts('origin', {
    default: [],
    description: 'Origins (scheme://host[:port]) whose web pages may call the HTTP API, or "*" for any.',
  }),
  database_domain: optionalText({
    description: 'Domain for libSQL clients. With db.example.com, the database `users` is at users.db.example.com.',
  }),
}

/** `http`: the HTTP API of a node. */
export const HttpSection = section('The HTTP API, served by this node itself. It is the one that gateways serve.', {
  listen: optionalText({
    format: 'host-port',
    description: 'host:port that serves HTTP. Port 0 selects a free port. Default: off.',
  }),
  processes: integer(0, 64, {
    default: 0,
    description:
      'Number of processes that serve HTTP. 0 = automatic: one process per CPU core, up to 4. A machine with two ' +
      'cores gets only one process.',
  }),
  ...httpFields,
})
