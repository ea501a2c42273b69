import { availableParallelism, hostname } from 'node:os'
import { join, resolve } from 'node:path'
import { parseDuration } from '@dbcluster/protocol'
import { type HostPort, isLoopback, parseHostPort, parseMultiaddr, toPeerMultiaddrs } from './addresses.js'
import { type BackupConfig, toBackupConfig } from './backup-config.js'
import { toBytes } from './bytes.js'
import { checkNodeFile } from './check-node-file.js'
import { defaultMaxAwake } from './default-max-awake.js'
import { type Founder, parseFounder } from './founders.js'
import { type HttpConfig, toNodeHttp } from './http-config.js'
import { type ConfigSources, loadFile } from './load-file.js'
import { GatewayFileSchema } from './schema/gateway-schema.js'
import type { LogFormat, LogLevel } from './schema/log.js'
import { type NodeFile, NodeFileSchema, type Timing } from './schema/node-schema.js'
import { chooseAdvertised, findExternalAddresses, nameOfHost, withIpv6, withIpv6Listeners } from './this-machine.js'

/** Ports from `start` to `end`, both included. */
export interface PortRange {
  readonly start: number
  readonly end: number
}

/** An API key as the configuration has it: hashed. */
export interface ApiKeyConfig {
  readonly id: string
  readonly app: string
  readonly scope: 'read' | 'write' | 'admin'
  readonly hash: string
  /** The only databases of the app that the key may touch; absent means all. */
  readonly databases?: readonly string[]
  /** Whether a missing database is created for it; absent means unless the scope is `read`. */
  readonly mayCreate?: boolean
}

/** An issuer of JWTs: exactly one of `key` (the text itself), `keyFile` (absolute) and `jwks` is set. */
export interface JwtConfig {
  readonly algorithm: 'EdDSA' | 'ES256' | 'RS256' | 'HS256'
  readonly key: string | undefined
  readonly keyFile: string | undefined
  /** A URL, or an absolute path. */
  readonly jwks: string | undefined
  readonly issuer: string | undefined
  readonly audience: string | undefined
}

/** What a program logs. */
export interface LogConfig {
  readonly level: LogLevel
  readonly format: LogFormat
}

/** A node's configuration after defaults and checks: paths are absolute, durations in milliseconds. */
export interface NodeConfig {
  readonly node: {
    /** What operators call it. */
    readonly name: string
    /** Absent: it has none. */
    readonly zone?: string
    readonly dataDir: string
    readonly listenAddresses: readonly string[]
    /** Host by which other nodes reach this one. */
    readonly advertiseAddress: string
    readonly maxConnections: number
  }
  readonly database: {
    readonly replicationFactor: number
    readonly createOnMajority: boolean
    /** 0 = this node never votes for sleep. */
    readonly hibernationTimeoutMs: number
    /** Of a database without a limit of its own; 0 = unlimited. */
    readonly maxSizeBytes: number
    readonly maxDatabases: number
    readonly maxAwake: number
    readonly wakesAtOnce: number
    readonly httpPorts: PortRange
    readonly raftPorts: PortRange
    readonly foreignKeys: boolean
    readonly creationTimeoutMs: number
    readonly replacementGraceMs: number
    readonly zoneGraceMs: number
    readonly replacementsAtOnce: number
    readonly balance: boolean
    readonly balanceIntervalMs: number
    readonly followLoadAfterMs: number
    readonly pageLogs: { readonly maxBytes: number; readonly retentionMs: number }
    readonly scrubIntervalMs: number
    readonly quarantineRetentionMs: number
  }
  readonly discovery: {
    /** With any, there are no `bootstrapPeers`, and `mayFound` is false. */
    readonly founders: readonly Founder[]
    /** Without placeholders. */
    readonly bootstrapPeers: readonly string[]
    /** Whether the node founds a network alone if it has neither peers nor data. */
    readonly mayFound: boolean
    readonly discoveryIntervalMs: number
    readonly healthCheckIntervalMs: number
    readonly antiEntropyIntervalMs: number
  }
  readonly network: {
    readonly keyFile: string
    readonly clusterKeyFile: string
    readonly secret?: string | undefined
    readonly secretFile?: string | undefined
  }
  readonly rqlite: {
    readonly path: string | undefined
    readonly allowEmbedded: boolean
    readonly timing: Timing
    readonly quiet: boolean
  }
  /** Bounds of one request of an application. */
  readonly sql: {
    readonly statementMaxBytes: number
    readonly parametersMax: number
    readonly statementsMax: number
    readonly resultRowsMax: number
    readonly resultBytesMax: number
    readonly readBudgetMs: number
  }
  readonly auth: {
    readonly apiKeys: readonly ApiKeyConfig[]
    readonly jwt: readonly JwtConfig[]
    readonly clockToleranceMs: number
    /** 0: no limit. */
    readonly maxIsolationMs: number
  }
  /** 0 stands for any number. */
  readonly limits: {
    readonly keyRatePerSecond: number
    readonly keyConcurrency: number
    readonly databaseRatePerSecond: number
    readonly databaseConcurrency: number
    readonly databasesPerApp: number
    readonly importMaxBytes: number
  }
  readonly audit: { readonly file: string | undefined; readonly fileMaxBytes: number; readonly filesMax: number }
  /** Absent: this node makes no backups. */
  readonly backup: BackupConfig | undefined
  /** Absent: this node serves no HTTP. */
  readonly http: (HttpConfig & { readonly listen: HostPort; readonly processes: number }) | undefined
  readonly metrics: { readonly listen: HostPort | undefined }
  readonly alerts: { readonly webhookUrl: string | undefined }
  /** `slowQueryMs` 0: no statement is logged. */
  readonly log: LogConfig & { readonly slowQueryMs: number }
}

/** A configuration and what its reader should know about it. */
export interface Loaded<T> {
  readonly config: T
  /** One line each, with position and key. */
  readonly warnings: readonly string[]
}

/** {@link ConfigSources} of a node. */
export interface NodeConfigSources extends ConfigSources {
  /** This machine's external addresses, best first. @default those of its network interfaces */
  readonly externalAddresses?: readonly string[] | undefined
  /** This machine's name. @default what the operating system says */
  readonly hostName?: string | undefined
}

/**
 * Reads a node's configuration.
 * @throws DbClusterError `CONFIG_INVALID` with every fault, in its message for people and in `details.faults` as data
 */
export const loadNodeConfig = (sources: NodeConfigSources): Loaded<NodeConfig> => {
  const program = { name: 'node', schema: NodeFileSchema, others: [GatewayFileSchema], check: checkNodeFile }
  const { file, warnings } = loadFile(program, sources)
  return { config: toNodeConfig(file, sources), warnings }
}

/** Milliseconds of a duration that the schema has let through. */
export const toMilliseconds = (value: string | 0): number => parseDuration(String(value)) ?? 0

const toNodeConfig = (file: NodeFile, sources: NodeConfigSources): NodeConfig => {
  const absolute = (path: string): string => resolve(sources.directory, path)
  const optional = (path: string | undefined): string | undefined => (path === undefined ? undefined : absolute(path))
  const { node, database, discovery, network, rqlite, sql, auth, limits, audit, backup, http, metrics, log } = file
  const dataDir = absolute(node.data_dir)
  const founders = discovery.founders.flatMap((text) => parseFounder(text) ?? [])
  const listenAddresses = founders.length > 0 ? withIpv6Listeners(node.listen_addresses) : node.listen_addresses
  const listener = (text = ''): HostPort | undefined => {
    const at = parseHostPort(text)
    return at !== undefined && founders.length > 0 ? withIpv6(at) : at
  }
  const hosts = listenAddresses.map((address) => parseMultiaddr(address)?.host ?? '')
  const externalAddresses = sources.externalAddresses ?? findExternalAddresses()
  return {
    node: {
      name: node.name ?? nameOfHost(sources.hostName ?? hostname()),
      ...(node.zone === undefined ? {} : { zone: node.zone }),
      dataDir,
      listenAddresses,
      advertiseAddress: node.advertise_address ?? chooseAdvertised(hosts, externalAddresses),
      maxConnections: node.max_connections,
    },
    database: {
      replicationFactor: database.replication_factor,
      createOnMajority: database.create_on_majority,
      hibernationTimeoutMs: toMilliseconds(database.hibernation_timeout),
      maxSizeBytes: toBytes(database.max_size),
      maxDatabases: database.max_databases,
      maxAwake: database.max_awake ?? defaultMaxAwake({ database, rqlite }),
      wakesAtOnce: database.wakes_at_once ?? Math.max(2, availableParallelism()),
      httpPorts: { start: database.port_range_http_start, end: database.port_range_http_end },
      raftPorts: { start: database.port_range_raft_start, end: database.port_range_raft_end },
      foreignKeys: database.foreign_keys,
      creationTimeoutMs: toMilliseconds(database.creation_timeout),
      replacementGraceMs: toMilliseconds(database.replacement_grace),
      zoneGraceMs: toMilliseconds(database.zone_grace),
      replacementsAtOnce: database.replacements_at_once,
      balance: database.balance,
      balanceIntervalMs: toMilliseconds(database.balance_interval),
      followLoadAfterMs: toMilliseconds(database.follow_load_after),
      pageLogs: {
        maxBytes: toBytes(database.page_logs_max_size),
        retentionMs: toMilliseconds(database.page_logs_retention),
      },
      scrubIntervalMs: toMilliseconds(database.scrub_interval),
      quarantineRetentionMs: toMilliseconds(database.quarantine_retention),
    },
    discovery: {
      founders,
      bootstrapPeers: toPeerMultiaddrs(discovery.bootstrap_peers),
      mayFound: discovery.may_found && founders.length === 0,
      discoveryIntervalMs: toMilliseconds(discovery.discovery_interval),
      healthCheckIntervalMs: toMilliseconds(discovery.health_check_interval),
      antiEntropyIntervalMs: toMilliseconds(discovery.anti_entropy_interval),
    },
    network: {
      keyFile: optional(network.key_file) ?? join(dataDir, 'keys', 'network.key'),
      clusterKeyFile: optional(network.cluster_key_file) ?? join(dataDir, 'keys', 'cluster.key'),
      secret: network.secret,
      secretFile: optional(network.secret_file),
    },
    rqlite: {
      path: optional(rqlite.path),
      allowEmbedded: rqlite.allow_embedded,
      quiet: rqlite.quiet,
      timing: rqlite.timing ?? (hosts.every(isLoopback) ? 'local' : 'lan'),
    },
    sql: {
      statementMaxBytes: toBytes(sql.max_statement_size),
      parametersMax: sql.max_parameters,
      statementsMax: sql.max_statements,
      resultRowsMax: sql.max_result_rows,
      resultBytesMax: toBytes(sql.max_result_size),
      readBudgetMs: toMilliseconds(sql.read_budget),
    },
    auth: {
      apiKeys: auth.api_keys.map(({ may_create, ...key }) => ({
        ...key,
        ...(may_create === undefined ? {} : { mayCreate: may_create }),
      })),
      maxIsolationMs: toMilliseconds(auth.max_isolation),
      clockToleranceMs: toMilliseconds(auth.clock_tolerance),
      jwt: auth.jwt.map(({ algorithm, key, key_file, jwks, issuer, audience }) => ({
        algorithm,
        key,
        keyFile: optional(key_file),
        jwks: jwks === undefined || isUrl(jwks) ? jwks : absolute(jwks),
        issuer,
        audience,
      })),
    },
    limits: {
      keyRatePerSecond: limits.requests_per_second,
      keyConcurrency: limits.concurrent_requests,
      databaseRatePerSecond: limits.database_requests_per_second,
      databaseConcurrency: limits.database_concurrent_requests,
      databasesPerApp: limits.databases_per_app,
      importMaxBytes: toBytes(limits.import_max_size),
    },
    audit: { file: optional(audit.file), fileMaxBytes: toBytes(audit.max_size), filesMax: audit.max_files },
    backup: toBackupConfig(backup, sources.directory),
    http: toNodeHttp(http, listener(http.listen), sources.directory),
    metrics: { listen: listener(metrics.listen) },
    alerts: { webhookUrl: file.alerts.webhook_url },
    log: { level: log.level, format: log.format, slowQueryMs: toMilliseconds(log.slow_query) },
  }
}

const isUrl = (text: string): boolean => /^https?:/.test(text)
