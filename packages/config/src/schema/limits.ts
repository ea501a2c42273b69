import { bytes, integer, optionalText, section } from './fields.js'

/** `limits`: how much of this node one credential, one database, one app may take. */
export const LimitsSection = section(
  'Limits for one credential, one database and one app. Each node counts for itself. Beyond a limit it answers 429 with Retry-After.',
  {
    requests_per_second: integer(0, 1_000_000, {
      default: 10_000,
      description: 'Maximum requests per second per credential. 0 = unlimited.',
    }),
    concurrent_requests: integer(1, 100_000, {
      default: 200,
      description:
        'Maximum number of concurrent requests per credential. A gateway sends at most 256 requests to a node at ' +
        'once. Keep concurrent_requests below 256, so that one credential cannot use all 256.',
    }),
    database_requests_per_second: integer(0, 1_000_000, {
      default: 0,
      description: 'Maximum requests per second per database. 0 = unlimited.',
    }),
    database_concurrent_requests: integer(1, 100_000, {
      default: 1_000,
      description: 'Maximum number of concurrent requests per database.',
    }),
    databases_per_app: integer(0, 1_000_000, {
      default: 10_000,
      description: 'Maximum number of databases of one app. 0 = unlimited.',
    }),
    import_max_size: bytes(1, 1024 ** 5, {
      default: '4GiB',
      description: 'Maximum size of an imported file, after decompression.',
    }),
  },
)

/** `audit`: where administrative acts and refused attempts are written beside the log. */
export const AuditSection = section(
  'The audit log: administrative requests and refused requests, with their credential. The log of the node always has them as lines "Audit".',
  {
    file: optionalText({ description: 'File that receives a copy of the audit log, as JSON lines.' }),
    max_size: bytes(4096, 1024 ** 4, {
      default: '16MiB',
      description: 'Size at which the audit file is rotated.',
    }),
    max_files: integer(1, 1_000, {
      default: 5,
      description: 'Number of audit files to keep, including the current file.',
    }),
  },
)
