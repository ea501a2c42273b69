import { duration, flag, integer, optionalText, section, text } from './fields.js'

/** `backup`: where copies of all databases are kept, and how long. */
export const BackupSection = section(
  'Backups of all databases: in a directory that all nodes share, or in a bucket of an S3-compatible store. Use the same values on all nodes.',
  {
    directory: optionalText({
      description:
        'An existing directory for backups, which every node must mount. Backups are off unless you set directory or ' +
        's3_bucket.',
    }),
    s3_bucket: optionalText({ description: 'An existing S3 bucket for backups, as an alternative to directory.' }),
    s3_endpoint: text({
      default: 'https://s3.amazonaws.com',
      format: 'http-url',
      description: 'URL of the S3-compatible store, without the bucket.',
    }),
    s3_region: text({ default: 'us-east-1', description: 'Region of the bucket. Many stores ignore it.' }),
    s3_prefix: text({
      default: 'dbcluster',
      format: 'key-prefix',
      description: 'Folder in the bucket.',
    }),
    s3_path_style: flag({
      default: true,
      description: 'Whether URLs contain the bucket in the path (true) or in the host name (false).',
    }),
    s3_access_key_id: optionalText({ description: 'Access key with permission to read, write, list and delete.' }),
    s3_secret_access_key: optionalText({
      writeOnly: true,
      description: 'Secret of the access key. Prefer s3_secret_access_key_file or an environment variable.',
    }),
    s3_secret_access_key_file: optionalText({
      description: 'File that holds the secret. Only the user of the node may read it.',
    }),
    s3_session_token: optionalText({
      writeOnly: true,
      description: 'Session token of a temporary access key, read only at startup. Prefer an environment variable.',
    }),
    encryption_key_file: optionalText({
      description:
        'File with keys from `dbcluster backup new-key`. Nodes encrypt with the first key, and can decrypt with any ' +
        'key. Default: no encryption.',
    }),
    encrypted_only: flag({
      default: false,
      description:
        'Whether nodes treat unencrypted backups and history as damaged. Enable this once everything in the store is ' +
        'encrypted.',
    }),
    interval: duration(60_000, {
      default: '1h',
      description:
        'How often a changing database is backed up if history_days is 0. Otherwise, a restore that specifies no ' +
        'time goes back by at most this interval.',
    }),
    retention_days: integer(1, 36_500, {
      default: 30,
      description:
        'How many days a restore can go back. The last backup of a database is kept until at least 7 days after the ' +
        'database is deleted or replaced.',
    }),
    history_interval: duration(
      100,
      {
        default: '2s',
        description:
          'How often nodes back up new writes, from 100ms to 10m. If all replicas are destroyed, you lose about one ' +
          'interval of writes.',
      },
      600_000,
    ),
    merge_interval: duration(
      1_000,
      {
        default: '15m',
        description:
          'How often a node merges recently backed-up writes into one object per database, from 1s to 6h. ' +
          'The node merges earlier if 1,000 uploads or 64 MiB have accumulated.',
      },
      21_600_000,
    ),
    history_days: integer(0, 36_500, {
      default: 7,
      description:
        'How many days every write is kept, for restores to any moment. Limited by retention_days. 0 = nodes store ' +
        'only full backups.',
    }),
  },
)
