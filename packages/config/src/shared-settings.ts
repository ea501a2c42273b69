import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { type KeyPath, valueAt } from './key-path.js'
import { type ConfigSources, loadFile } from './load-file.js'
import type { ParsedSet } from './parse-sets.js'
import { GatewayFileSchema } from './schema/gateway-schema.js'
import { type NodeFile, NodeFileSchema } from './schema/node-schema.js'

/** A file that a shared key names. Each machine needs a copy. */
export interface SharedFile {
  /** The key that names it. */
  readonly path: KeyPath
  /** Absolute. */
  readonly file: string
  /** For the copy. */
  readonly name: string
}

/** The part of a node's configuration that the other machines of its network should have too, without defaults. */
export interface SharedSettings {
  readonly node: readonly ParsedSet[]
  readonly nodeFiles: readonly SharedFile[]
  /** Has no secret. */
  readonly gateway: readonly ParsedSet[]
}

const keysOf = <S extends keyof NodeFile>(section: S, keys?: readonly (keyof NodeFile[S] & string)[]): KeyPath[] =>
  (keys ?? Object.keys(NodeFileSchema.properties[section].properties)).map((key) => [section, key])

const OF_HTTP = keysOf('http', ['max_body', 'query_timeout', 'transaction_timeout', 'cors_origins', 'database_domain'])

/** The other keys depend on the machine: its name, addresses, ports, size, certificate and logs. */
const SHARED = [
  ...keysOf('database', [
    'replication_factor',
    'create_on_majority',
    'hibernation_timeout',
    'max_size',
    'foreign_keys',
    'creation_timeout',
    'replacement_grace',
    'zone_grace',
    'balance',
    'balance_interval',
    'follow_load_after',
    'page_logs_max_size',
    'page_logs_retention',
    'scrub_interval',
    'quarantine_retention',
  ]),
  ...keysOf('discovery', ['discovery_interval', 'health_check_interval', 'anti_entropy_interval']),
  ...keysOf('rqlite', ['timing', 'quiet']),
  ...(['sql', 'auth', 'limits', 'backup', 'alerts'] as const).flatMap((section) => keysOf(section)),
  ...OF_HTTP,
]

/** Reads what a node passes on to the machines that it invites. @throws DbClusterError `CONFIG_INVALID` */
export const loadSharedSettings = (sources: ConfigSources): SharedSettings => {
  const program = { name: 'node', schema: NodeFileSchema, others: [GatewayFileSchema], check: () => undefined }
  const { directory } = sources
  const [{ file }, { file: defaults }] = [loadFile(program, sources), loadFile(program, { directory })]
  if (file.backup.directory !== undefined) file.backup.directory = resolve(directory, file.backup.directory)
  const changed = (paths: readonly KeyPath[]): readonly ParsedSet[] =>
    paths
      .map((path) => ({ path, value: valueAt(file, path) }))
      .filter(({ path, value }) => !isDeepStrictEqual(value, valueAt(defaults, path)))
  return {
    node: changed(SHARED),
    nodeFiles: filesOf(file, directory),
    gateway: changed(OF_HTTP).map(({ path, value }) => ({ path: path.with(0, 'gateway'), value })),
  }
}

const filesOf = (file: NodeFile, directory: string): readonly SharedFile[] =>
  [
    { path: ['backup', 'encryption_key_file'], name: 'backup.key' },
    { path: ['backup', 's3_secret_access_key_file'], name: 's3-secret.key' },
    ...file.auth.jwt.flatMap((_, at) => [
      { path: ['auth', 'jwt', at, 'key_file'], name: `issuer-${at + 1}.key` },
      { path: ['auth', 'jwt', at, 'jwks'], name: `issuer-${at + 1}.json` },
    ]),
  ].flatMap(({ path, name }) => {
    const value = valueAt(file, path)
    return typeof value === 'string' && !/^https?:/.test(value) ? { path, name, file: resolve(directory, value) } : []
  })
