import { duration, flag, integer, optionalText, section, text } from './fields.js'

/** `backup`: where copies of all databases are kept, and how long. */
export const BackupSection = section(
  'Backups of all databases: in a directory that all nodes share, or in a bucket of an S3-compatible store. Use the same values on all nodes.',
  {
    directory: optionalText({
      description:
        'Directory for backups, on a file system that every node mounts. It must exist. Default: none; without this and s3_bucket, no backups are made.',
    }),
    s3_bucket: optionalText({ description: 'Bucket for backups, instead of directory. It must exist.' }),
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
      description: 'Whether the bucket is named in the path of URLs. false = in the host name.',
    }),
    s3_access_key_id: optionalText({ description: 'Access key of the bucket. It must read, write, list and delete.' }),
    s3_secret_access_key: optionalText({
      writeOnly: true,
      description: 'Secret of the access key. Better: s3_secret_access_key_file, or the environment.',
    }),
    s3_secret_access_key_file: optionalText({
      description: 'File that holds the secret. Only the user of the node may read it.',
    }),
    s3_session_token: optionalText({
      writeOnly: true,
      description: 'Session token of a temporary access key. The node reads it at its start. Better: the environment.',
    }),
    encryption_key_file: optionalText({
      description:
        'File with age keys, from `dbcluster backup new-key`. The first one encrypts all content of the store, and all decrypt. Default: no encryption.',
    }),
    encrypted_only: flag({
      default: false,
      description:
        'Whether entries that are not encrypted count as damaged. Set it when the store has none from before the key.',
    }),
    interval: duration(60_000, {
      default: '1h',
      description:
        'Without a history: how often a database is copied while it is awake and changes. With one: how far back a restore without a time goes at most, and how late changed settings are stored.',
    }),
    retention_days: integer(1, 36_500, {
      default: 30,
      description:
        'Days that a restore can go back. The last backup of an existing database always stays. That of a deleted or replaced one stays for 7 days at least.',
    }),
    history_interval: duration(
      100,
      {
        default: '2s',
        description:
          'How often the new writes of a database are stored, from 100ms to 10m. The loss of all replicas loses the writes of about this time.',
      },
      600_000,
    ),
    merge_interval: duration(
      1_000,
      {
        default: '15m',
        description:
          'How often a node merges its packs of the history into one object for each database, from 1s to 6h. It does so earlier after 1,000 packs or 64 MiB.',
      },
      21_600_000,
    ),
    history_days: integer(0, 36_500, {
      default: 7,
      description:
        'Days for which every write is kept, so that a restore can go to any moment. If retention_days is less, that counts. 0 = no history: nodes store only whole copies.',
    }),
  },
)
