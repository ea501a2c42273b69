import { existsSync } from 'node:fs'
import { mkdtemp, open, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { HostPort, NodeConfig, PortRange } from '@dbcluster/config'
import { chooseRaftListenHost } from '@dbcluster/config'
import { createNetPortProbe } from '@dbcluster/ports'
import { OLDEST_LEVEL, toDbClusterError, UPGRADE_ADVICE } from '@dbcluster/protocol'
import { type CheckResult, readDataLevel } from '@dbcluster/rqlite'
import { freeBytes, isDataDirectoryLocked } from '@dbcluster/runtime'
import { formatBytes } from '../../terminal/units.js'

/* The checks of `dbcluster doctor` that look only at this machine. */

/** What a check found. */
export type Finding = Omit<CheckResult, 'name' | 'status'> & { readonly status: CheckResult['status'] | 'skipped' }

/** Converts an error that a check has thrown into a finding with the status `failed`. */
export const failure = (thrown: unknown): Finding => {
  const { message, hint = 'correct this, and run the command again' } = toDbClusterError(thrown)
  return { status: 'failed', message, hint }
}

/** Returns the warning that a data directory or a network is too old for this release. A node serves no requests in that state. */
export const tooOld = (what: string, level: number): Finding => ({
  status: 'warning',
  message: `${what} has level ${level}, and this release serves nothing until its network has level ${OLDEST_LEVEL}`,
  hint: UPGRADE_ADVICE,
})

const isOlder = (version: string, than: string): boolean => version.localeCompare(than, 'en', { numeric: true }) < 0

/** Checks that the version of Node.js is supported. @param version a version such as `22.12.0` */
export const checkNodeJs = (version: string): Finding => {
  const hint = 'install Node.js 22 or 24'
  if (isOlder(version, '20.19')) return { status: 'failed', message: `Node.js ${version} is older than 20.19`, hint }
  if (isOlder(version, '22'))
    return { status: 'warning', message: `Node.js ${version} works, but gets no security fixes`, hint }
  return { status: 'ok', message: `Node.js ${version}` }
}

/** The parts of Node.js's diagnostic report that are used here. */
interface SystemReport {
  readonly header: { readonly glibcVersionRuntime?: string }
  readonly userLimits?: { readonly open_files?: { readonly soft: number | 'unlimited' } }
}

/** Returns Node.js's diagnostic report. Call this before opening any socket, because the report does a DNS lookup for each open socket. */
const systemReport = (): SystemReport => process.report.getReport() as SystemReport

/** Returns the version of glibc, or undefined on a system without glibc. */
export const glibcVersion = (): string | undefined => systemReport().header.glibcVersionRuntime

/** Loads the reader package with SQLite's native binding. The import is dynamic, so that other commands run without the binding. */
export const loadReader = (): Promise<typeof import('@dbcluster/reader')> => import('@dbcluster/reader')

/** Checks that SQLite's native binding loads. A node needs it to read its databases. */
export const checkLibc = async (): Promise<Finding> => {
  const glibc = glibcVersion()
  const system = `${process.platform}-${process.arch}${glibc === undefined ? '' : ` with glibc ${glibc}`}`
  try {
    await loadReader()
    return { status: 'ok', message: `SQLite's binding loads on ${system}` }
  } catch (error) {
    const isOld = glibc !== undefined && isOlder(glibc, '2.29')
    return {
      status: 'failed',
      message: `SQLite's binding does not load on ${system}, so rqlited cannot be checked: ${(error as Error).message}`,
      hint: isOld
        ? "use a system with glibc 2.34 or newer, such as Debian 12, which rqlite's release needs too"
        : 'install dbcluster again, on this machine',
    }
  }
}

/** The maximum number of awake replicas on the node. Sleeping replicas do not count, because they use no ports or file descriptors. */
const awakeMaxOf = ({ maxAwake, maxDatabases }: NodeConfig['database']): number => Math.min(maxAwake, maxDatabases)

/** The file descriptors that a node needs for each awake replica: up to 32 connections, three open files, and a margin. */
const FILES_PER_DATABASE = 40
const FILES_BESIDE = 500

/** Checks the limit on open files. Reading the soft limit is enough, because Node.js raises it to the hard limit at startup. */
export const checkFileDescriptors = (config: NodeConfig | undefined): Finding => {
  const limit = systemReport().userLimits?.open_files?.soft
  if (limit === undefined || config === undefined)
    return { status: 'skipped', message: 'the limit or the need is not known' }
  const { node, database, http } = config
  const ofNode = node.maxConnections + FILES_PER_DATABASE * awakeMaxOf(database)
  const ofHttp = http?.maxConnections ?? 0
  // The node serves HTTP in its own process only if the connections take at most half of the limit.
  const isShared = http?.processes === 1 && (limit === 'unlimited' || 2 * ofHttp <= limit)
  const needed = FILES_BESIDE + (isShared ? ofNode + ofHttp : Math.max(ofNode, ofHttp))
  const message = `a process may open ${limit} files, and a busy node needs up to ${needed}`
  if (limit === 'unlimited' || limit >= needed) return { status: 'ok', message }
  return {
    status: 'warning',
    message,
    hint: 'this is the limit of your shell: raise it with `ulimit -Hn`. Under systemd, only LimitNOFILE= in the unit counts',
  }
}

/** The earliest plausible time for the system clock. This program did not exist before that date. */
const EARLIEST_MS = Date.UTC(2026, 0)
const CLOCK_SLACK_MS = 60_000

/** Detects a system clock that was never set, or was set back. A separate check, `peers`, compares the clock with other nodes. */
export const checkClock = async (config: NodeConfig | undefined): Promise<Finding> => {
  const nowMs = Date.now()
  const message = `it is ${new Date(nowMs).toISOString()}`
  const hint = 'synchronize the clock with NTP: certificates, tokens and the times of backups depend on it'
  if (nowMs < EARLIEST_MS) return { status: 'failed', message: `${message}, which cannot be right`, hint }
  const started = config && (await stat(join(config.node.dataDir, 'node.json')).catch(() => undefined))
  if (started === undefined || started.mtimeMs < nowMs + CLOCK_SLACK_MS) return { status: 'ok', message }
  return { status: 'warning', message: `${message}, but the node last started at ${started.mtime.toISOString()}`, hint }
}

/** The minimum free disk space that a replica needs to start. */
const FREE_MIN_BYTES = 32 * 1024 * 1024
const FREE_WISE_BYTES = 1024 * 1024 * 1024

/** Checks that the node can create or write to its data directory, and has enough free space. @throws DbClusterError `VERSION_TOO_OLD` */
export const checkDataDirectory = async ({ node: { dataDir } }: NodeConfig): Promise<Finding> => {
  const level = readDataLevel(dataDir)
  let existing = dataDir
  while (!existsSync(existing)) existing = dirname(existing)
  const written = await checkWritable(existing, 'node.data_dir')
  if (written.status === 'failed') return written
  const free = await freeBytes(existing)
  const message = `${existing === dataDir ? written.message : `${dataDir} can be created`}; ${formatBytes(free)} are free`
  const hint = 'free some space: replicas stop when less than 16 MiB are free'
  if (free < FREE_WISE_BYTES) return { status: free < FREE_MIN_BYTES ? 'failed' : 'warning', message, hint }
  if (level < OLDEST_LEVEL && existsSync(join(dataDir, 'metadata'))) return tooOld(dataDir, level)
  return existing === dataDir ? { ...written, message } : { status: 'ok', message }
}

/** Tests a directory by writing, syncing and removing a file. @param key the configuration key that names the directory */
export const checkWritable = async (directory: string, key: string): Promise<Finding> => {
  try {
    const probe = await mkdtemp(join(directory, '.doctor-'))
    try {
      const file = await open(join(probe, 'probe'), 'w')
      await file
        .writeFile('probe')
        .then(() => file.sync())
        .finally(() => file.close())
    } finally {
      await rm(probe, { recursive: true, force: true })
    }
  } catch (error) {
    const hint = `let the user of the node write there, mount its disk, or correct ${key}`
    return { status: 'failed', message: `${directory} cannot be written: ${(error as Error).message}`, hint }
  }
  const { uid } = await stat(directory)
  if (process.getuid?.() !== 0 || uid === 0) return { status: 'ok', message: `${directory} can be written` }
  return {
    status: 'warning',
    message: `root can write ${directory}, but it belongs to user ${uid}`,
    hint: 'run this command as the user of the node',
  }
}

/** The local address on which the node binds its Raft ports. */
export const raftHostOf = ({ node }: Pick<NodeConfig, 'node'>): Promise<string> =>
  chooseRaftListenHost(node, (host) => createNetPortProbe(host)(0))

/** Checks the ports by binding each one briefly. Skipped while the node runs, because the check could take a port that the node needs. */
export const checkPorts = async ({ node, database, http, metrics }: NodeConfig): Promise<Finding> => {
  if (await isDataDirectoryLocked(node.dataDir))
    return { status: 'skipped', message: 'the node runs, and uses its ports' }
  const listeners: readonly (readonly [key: string, at: HostPort | undefined])[] = [
    ...node.listenAddresses.map((address) => ['node.listen_addresses', hostPortOf(address)] as const),
    ['http.listen', http?.listen],
    ['metrics.listen', metrics.listen],
  ]
  const taken: string[] = []
  for (const [key, at] of listeners)
    if (at !== undefined && !(await createNetPortProbe(at.host)(at.port))) taken.push(`${at.host}:${at.port} (${key})`)
  if (taken.length > 0) {
    const hint =
      'stop the program that listens there (`ss -ltnp` names it), or configure a free port of an address of this machine'
    return { status: 'failed', message: `the node cannot listen on ${taken.join(', ')}`, hint }
  }
  const needed = awakeMaxOf(database)
  const forHttp = await countFree('127.0.0.1', database.httpPorts, needed)
  const raftHost = await raftHostOf({ node })
  const forRaft = await countFree(raftHost, database.raftPorts, needed)
  const room = Math.min(forHttp, forRaft)
  if (room >= needed) return { status: 'ok', message: `its ports are free, also for ${room} awake replicas` }
  return {
    status: room === 0 ? 'failed' : 'warning',
    message: `for ${needed} awake replicas, ${forHttp} HTTP ports are free on 127.0.0.1 and ${forRaft} Raft ports on ${raftHost}`,
    hint: 'move or widen database.port_range_*',
  }
}

/** Parses `/ip4/HOST/tcp/PORT`. */
const hostPortOf = (multiaddr: string): HostPort => {
  const [, , host = '', , port] = multiaddr.split('/')
  return { host, port: Number(port) }
}

const countFree = async (host: string, { start, end }: PortRange, enough: number): Promise<number> => {
  const isFree = createNetPortProbe(host)
  let count = 0
  for (let port = start; port <= end && count < enough; port += 1) if (await isFree(port)) count += 1
  return count
}
