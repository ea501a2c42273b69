import { existsSync } from 'node:fs'
import { isIP, isIPv6 } from 'node:net'
import { dirname, resolve } from 'node:path'
import { isLoopback, loadGatewayConfig, loadNodeConfig, type ParsedSet, parseSets } from '@dbcluster/config'
import { createNetPortProbe } from '@dbcluster/ports'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { measureMachine } from '@dbcluster/runtime'
import { Document } from 'yaml'
import type { Target } from './target.js'

/** The commands find the keys in the data directory, and the file must never found a network. */
const FIXED_KEYS = /^(node\.(data_dir|advertise_address)|network\.\w+|discovery\.may_found|gateway\.network_key_file)$/

/**
 * A sleeping replica takes about 8 KB of memory, and 150 KB of disk once it was written to. Most of both stays for the awake ones and
 * for data.
 */
const MEMORY_PER_DATABASE = 32 * 1024
const DISK_PER_DATABASE = 512 * 1024
const DATABASES_MIN = 100
/** `restore-all` can bring back this many. */
const DATABASES_MAX = LIMITS.reservedNames

/** A value for a key such as `node.name`. */
export const setting = (key: string, value: unknown): ParsedSet => ({ path: key.split('.'), value })

/** The IP address on which a machine listens, if others reach it at `address`. A network on loopback stays there. */
export const listenHostFor = (address: string): string => {
  if (isLoopback(address)) return address === 'localhost' ? '127.0.0.1' : address
  return isIPv6(address) ? '::' : '0.0.0.0'
}

/** What `init` chooses in place of the defaults. Machines that join get the same. */
export const NETWORK_SETTINGS: readonly ParsedSet[] = [
  setting('database.create_on_majority', true),
  // An idle replica costs only memory, which `max_awake` limits. A wake costs processor time, and delays a write.
  setting('database.hibernation_timeout', '15m'),
  setting('limits.databases_per_app', DATABASES_MAX),
]

/**
 * The settings of a node that depend on its machine.
 * @param sets the operator's, which decide how large the port ranges are
 * @throws DbClusterError `CONFIG_INVALID` if the address is not one of this machine
 */
export const machineSettings = async (
  { dataDir }: Target,
  address: string,
  sets: readonly string[],
): Promise<readonly ParsedSet[]> => {
  if (address === '0.0.0.0' || address === '::' || !(await createNetPortProbe(address)(0)))
    throw new DbClusterError('CONFIG_INVALID', `${JSON.stringify(address)} is not an address of this machine`, {
      hint: 'give --address an IP address that `ip address` lists, or a name that resolves to one. Behind NAT, that is the private address',
    })
  let existing = dataDir
  while (!existsSync(existing)) existing = dirname(existing)
  const { memory, disk } = await measureMachine(existing)
  const fitting = Math.min(memory.totalBytes / MEMORY_PER_DATABASE, disk.freeBytes / DISK_PER_DATABASE, DATABASES_MAX)
  const ofDatabases = sets.filter((set) => set.startsWith('database.'))
  const { maxAwake, httpPorts, raftPorts } = loadNodeConfig({ sets: ofDatabases, directory: '/' }).config.database
  const halfOfPorts = Math.ceil(Math.min(httpPorts.end - httpPorts.start, raftPorts.end - raftPorts.start) / 2)
  const host = listenHostFor(address)
  return [
    setting('node.data_dir', dataDir),
    setting('node.advertise_address', address),
    ...(host === '0.0.0.0' ? [] : [setting('node.listen_addresses', [`/ip${isIP(host)}/${host}/tcp/4001`])]),
    setting('discovery.may_found', false),
    setting('database.max_databases', Math.max(DATABASES_MIN, 100 * Math.floor(fitting / 100))),
    ...(maxAwake > halfOfPorts && halfOfPorts > 0 ? [setting('database.max_awake', halfOfPorts)] : []),
    // A service does not have the environment of this command.
    ...(process.env.DBCLUSTER_RQLITED ? [setting('rqlite.path', resolve(process.env.DBCLUSTER_RQLITED))] : []),
  ]
}

/**
 * The text of a configuration file. Later settings win, and `sets` come last.
 * @throws DbClusterError `CONFIG_INVALID`, which names the option and not a line
 */
export const renderConfig = (
  { role, configFile }: Target,
  settings: readonly ParsedSet[],
  sets: readonly string[],
): string => {
  const document = new Document({})
  document.commentBefore =
    ' Yours to edit. All keys: https://github.com/dbcluster/dbcluster/blob/main/docs/configuration.md'
  const add = ({ path, value }: ParsedSet): void => document.setIn(path, document.createNode(value))
  for (const one of settings) add(one)
  const load = role === 'node' ? loadNodeConfig : loadGatewayConfig
  load({ file: configFile, text: document.toString(), sets, directory: '/' })
  for (const one of parseSets(role, sets)) {
    const key = one.path.join('.')
    if (FIXED_KEYS.test(key))
      throw new DbClusterError('CONFIG_INVALID', `--set cannot change ${key}`, {
        hint: 'use --data-dir or --address, or edit the file afterwards',
      })
    add(one)
  }
  return document.toString({ lineWidth: 0 })
}
