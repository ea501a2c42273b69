import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { formatSecret, generateSecret, keysOfSecret, loadOrCreateKeys, publicKeyOf } from '@dbcluster/runtime'
import type { Command } from 'commander'
import { keyFilesOf, usesSecret } from '../../connection/data-directory.js'

/** How a node with a secret exchanges its keys. */
export const ROTATING_A_SECRET =
  'make a NEW one with `dbcluster keys secret`. Then restart the nodes one at a time, in three rounds: with the secret OLD,NEW, ' +
  'then NEW,OLD, then NEW. Give gateways their two new keys between the first round and the last. ' +
  'The last round ends the tokens that were made before the second'

/** `dbcluster keys secret`. Its `--data-dir` has no default and no variable, so that it never shows existing keys unasked. */
export const addSecretCommand = (keys: Command, directory: string): void => {
  keys
    .command('secret')
    .description('print a new secret for nodes, and the two keys for gateways, as lines of an .env file')
    .option('--data-dir <directory>', "print the secret that stands for this node's key files instead")
    .action(async ({ dataDir }: { readonly dataDir?: string }) => {
      const secret = dataDir === undefined ? generateSecret() : await secretOf(resolve(directory, dataDir))
      const { networkKey, clusterKey } = keysOfSecret(secret, `the secret of ${dataDir}`)
      const hex = (key: Uint8Array): string => Buffer.from(key).toString('hex')
      process.stdout.write(
        `DBCLUSTER_NETWORK__SECRET=${secret}\n` +
          `DBCLUSTER_GATEWAY__NETWORK_KEY=${hex(networkKey)}\n` +
          `DBCLUSTER_GATEWAY__PUBLIC_KEY=${hex(publicKeyOf(clusterKey))}\n`,
      )
    })
}

const secretOf = async (dataDir: string): Promise<string> => {
  const files = await keyFilesOf(dataDir)
  if (!existsSync(files.clusterKeyFile)) {
    const hint = (await usesSecret(dataDir))
      ? 'a node with a secret stores no keys; use the secret that it has'
      : 'name the data directory of a node that has its key files, or leave out --data-dir for a new network'
    throw new DbClusterError('KEY_MISSING', `there is no key in ${files.clusterKeyFile}`, { hint })
  }
  const keys = await loadOrCreateKeys(files)
  if (keys.acceptedNetworkKeys.length + keys.acceptedClusterKeys.length === 0) return formatSecret(keys)
  throw new DbClusterError('CONFLICT', `the keys of ${dataDir} are being exchanged`, {
    hint: 'finish `dbcluster keys rotate` on all nodes first',
  })
}
