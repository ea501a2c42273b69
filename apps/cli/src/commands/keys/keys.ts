import { createHash } from 'node:crypto'
import { join, resolve } from 'node:path'
import { createApiKey } from '@dbcluster/auth'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import {
  createLogger,
  loadOrCreateKeys,
  type NetworkKeys,
  ROTATION_STEPS,
  type RotationStep,
  readIdentity,
  rotateKey,
} from '@dbcluster/runtime'
import { Argument, type Command, Option } from 'commander'
import { stringify } from 'yaml'
import { chooseDataDir } from '../../connection/choose-data-dir.js'
import { readKeys, usesSecret } from '../../connection/data-directory.js'
import type { ProcessInit } from '../../connection/key-connection.js'
import { filesOption, listOption, nodeOption } from '../../terminal/options.js'
import { addApiKeyCommands } from './api-keys.js'
import { addSecretCommand, ROTATING_A_SECRET } from './secret.js'

interface DataOption {
  readonly dataDir: string
}

/** The length of a key's fingerprint in hexadecimal digits. It is enough to compare two keys by eye, and does not help to guess a key. */
const FINGERPRINT_DIGITS = 16

/** The instructions that `keys rotate` prints for the operator after each step. */
const AFTERWARDS = {
  prepare:
    'Copy that file (mode 0600) to the same place on every other node, and restart the nodes one after the other: they\n' +
    'accept both keys then. After all have restarted, go on with `switch`.',
  switch:
    'Restart this node, then switch and restart the next one. With the network key: give the new one to gateways and\n' +
    'applications too, any time before `finish`. With the cluster key: `finish` ends the tokens that the old key has\n' +
    'signed. To let them expire first, wait 24 hours after the last node has switched.',
  finish: 'Restart this node, then finish and restart the next one.',
} as const satisfies Record<RotationStep, string>

interface ApiOptions {
  readonly app: string
  readonly scope: 'read' | 'write' | 'admin'
  readonly database: readonly string[]
}

/** `dbcluster keys`: manages the secret keys of a network, and API keys. */
export const addKeysCommand = (program: Command, environment: ProcessInit): void => {
  const keys = program.command('keys').description('create and show API keys and the keys of the network')
  const logger = createLogger({ level: 'warn' })
  addApiKeyCommands(keys, environment)
  addSecretCommand(keys, environment.directory)
  const files = (dataDir: string) => ({
    networkKeyFile: resolve(environment.directory, dataDir, 'keys', 'network.key'),
    clusterKeyFile: resolve(environment.directory, dataDir, 'keys', 'cluster.key'),
    identityFile: resolve(environment.directory, dataDir, 'keys', 'identity.key'),
  })

  keys
    .command('make')
    .description('create the network key and the cluster key of a new network; existing keys stay')
    .addOption(filesOption())
    .action(async ({ dataDir }: DataOption) => {
      const { networkKeyFile, clusterKeyFile } = files(dataDir)
      await loadOrCreateKeys({ networkKeyFile, clusterKeyFile, bootstrapPeers: [], firstStart: true, logger })
      process.stdout.write(
        `${networkKeyFile}\n${clusterKeyFile}\n\n` +
          'Copy both files to every node of the network (data_dir/keys, mode 0600), and the network key to gateways and\n' +
          'to applications that use libp2p. A process that has both can act as a node.\n',
      )
    })

  keys
    .command('show')
    .description("show the fingerprints of a node's keys, and its peer id")
    .addOption(nodeOption())
    .action(async ({ dataDir }: Partial<DataOption>) => {
      const chosen = await chooseDataDir(environment, dataDir)
      const ofSecret = (await usesSecret(chosen)) ? await readKeys(chosen) : undefined
      process.stdout.write(await describeKeys(files(chosen), ofSecret, logger))
    })

  keys
    .command('rotate')
    .description('exchange a key in three steps, each on all nodes before the next: prepare, switch, finish')
    .addArgument(new Argument('<key>', 'which key').choices(['network', 'cluster']))
    .addArgument(new Argument('<step>', 'which step').choices([...ROTATION_STEPS]))
    .addOption(nodeOption())
    .action(async (which: 'network' | 'cluster', step: RotationStep, { dataDir }: Partial<DataOption>) => {
      const chosen = await chooseDataDir(environment, dataDir)
      if (await usesSecret(chosen)) {
        throw new DbClusterError(
          'CONFLICT',
          `the node of ${chosen} has its keys from a secret, so exchange the secret`,
          {
            hint: ROTATING_A_SECRET,
          },
        )
      }
      const { networkKeyFile, clusterKeyFile } = files(chosen)
      const file = which === 'network' ? networkKeyFile : clusterKeyFile
      process.stdout.write(`${await rotateKey({ which, file, step, logger })}\n${AFTERWARDS[step]}\n`)
    })

  keys
    .command('api')
    .description('print an API key and its entry for auth.api_keys in the configuration; create needs no entry')
    .requiredOption('--app <name>', 'the app that the key belongs to')
    .addOption(
      new Option('--scope <scope>', 'what the key may do').choices(['read', 'write', 'admin']).default('write'),
    )
    .option(
      '--database <name>',
      'a database that the key may use; may be repeated (default: all of the app)',
      listOption,
      [],
    )
    .action(({ app, scope, database }: ApiOptions) => {
      const restricted = database.length === 0 ? {} : { databases: database }
      const { key, record } = createApiKey({ app, scope, ...restricted })
      process.stdout.write(
        `# For the application; it is shown this once.\n# ${key}\n\n` +
          `# For the configuration of every node.\n${stringify({ auth: { api_keys: [record] } })}`,
      )
    })
}

interface KeyFiles {
  readonly networkKeyFile: string
  readonly clusterKeyFile: string
  readonly identityFile: string
}

const fingerprint = (key: Uint8Array): string =>
  createHash('sha256').update(key).digest('hex').slice(0, FINGERPRINT_DIGITS)

const readKeyFiles = ({ networkKeyFile, clusterKeyFile }: KeyFiles, logger: Logger): Promise<NetworkKeys> =>
  loadOrCreateKeys({
    networkKeyFile,
    clusterKeyFile,
    bootstrapPeers: [],
    firstStart: false,
    logger,
  }).catch((error: unknown) => {
    if (!(error instanceof DbClusterError) || error.code !== 'KEY_MISSING') throw error
    throw new DbClusterError('KEY_MISSING', `not both keys of a network are in ${join(networkKeyFile, '..')}`, {
      hint: 'copy them from a node of the network, or make new ones with `dbcluster keys make`',
      details: error.details ?? {},
      cause: error,
    })
  })

const describeKeys = async (files: KeyFiles, ofSecret: NetworkKeys | undefined, logger: Logger): Promise<string> => {
  const { networkKey, clusterKey, acceptedNetworkKeys, acceptedClusterKeys } =
    ofSecret ?? (await readKeyFiles(files, logger))
  const origin = (file: string): string => (ofSecret === undefined ? file : 'from the secret')
  const identity = await readIdentity(files.identityFile, logger)
  const accepted = (keys: readonly Uint8Array[]): string =>
    keys.map((key) => `\n             accepted too: fingerprint ${fingerprint(key)}`).join('')
  return [
    `network key  ${origin(files.networkKeyFile)}  fingerprint ${fingerprint(networkKey)}${accepted(acceptedNetworkKeys)}`,
    `cluster key  ${origin(files.clusterKeyFile)}  fingerprint ${fingerprint(clusterKey)}${accepted(acceptedClusterKeys)}`,
    `peer id      ${identity?.peerId ?? 'none yet: the node makes its identity at its first start'}`,
    '',
  ].join('\n')
}
