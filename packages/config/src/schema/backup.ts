import { Type } from '@sinclair/typebox'
import { duration, flag, integer, optionalText, section, text } from './fields.js'

/** `backup`: where copies of all databases are kept, and how long. */
export const BackupSection = section(
  'Backups of all databases: in a directory that all nodes share, or in a bucket of an S3-compatible store. Use the same values on all nodes.',
  {
    directory: optionalText({
      description:
        'An existing directory for backups, which every node must mount. Backups need either this or s3_bucket.',
    }),
    s3_bucket: optionalText({ description: 'An existing S3 bucket for backups, instead of backup.directory.' }),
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
    s3_access_key_id: optionalText({ description: 'S3 access key with permission to read, write, list and delete.' }),
    s3_secret_access_key: optionalText({
      writeOnly: true,
      description: 'Secret of the access key. Prefer s3_secret_access_key_file or an environment variable.',
    }),
    s3_secret_access_key_file: optionalText({
      description:
        'File that holds the secret of the S3 access key. The file must be readable only by the user that runs the ' +
        'node.',
    }),
    s3_session_token: optionalText({
      writeOnly: true,
      description:
        'Session token of a temporary access key. The node loads the token once, at startup. Prefer an environment ' +
        'variable.',
    }),
    encryption_key_file: optionalText({
      description:
        'File with keys from `dbcluster backup new-key`. Nodes encrypt with the first key, and can decrypt with any ' +
        'key in the file. Default: no encryption.',
    }),
    encrypted_only: Type.Optional(
      Type.Boolean({
        description:
          'Whether nodes refuse unencrypted files in the backup store. Default: with a key, unless the store still ' +
          'has files from before it.',
      }),
    ),
    interval: duration(60_000, {
      default: '1h',
      description:
        'A restore without `--at` can be out of date by up to this interval. If history_days ' +
        'is 0, nodes back up each changed database at this interval.',
    }),
    retention_days: integer(1, 36_500, {
      default: 30,
      description: 'When a database gets a new backup, its previous backup is kept for this many more days.',
    }),
    history_interval: duration(
      100,
      {
        default: '2s',
        description: 'How often nodes back up new writes, from 100ms to 10m.',
      },
      600_000,
    ),
    merge_interval: duration(
      1_000,
      {
        default: '15m',
        description:
          'A node backs up new writes in many small files. At this interval, the node merges those files into one ' +
          'file per database. Range: 1s to 6h.',
      },
      21_600_000,
    ),
    history_days: integer(0, 36_500, {
      default: 7,
      description:
        'For how many days nodes keep the history of writes, which lets you restore to any second. The history is ' +
        'never kept longer than retention_days. 0 = nodes store only full backups.',
    }),
    check_interval: duration(
      0,
      { default: '3h', description: 'How often each node tests the restore of one database, up to 168h. 0 = never.' },
      604_800_000,
    ),
    check_requests: integer(20, 1_000_000, {
      default: 1_000,
      description: 'The most requests that one such test sends to the store.',
    }),
  },
)
