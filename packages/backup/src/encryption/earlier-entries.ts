import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceDurably } from '@dbcluster/base'
import type { EncryptionInit } from './encrypted-store.js'

/** In the data directory: the node knows of no unencrypted entries that the store does not allow itself. */
const SETTLED = 'backup-encrypted'

/**
 * Finds out whether a node has used its store without a key, or with a release up to 0.6.0. Only such a node allows unencrypted entries,
 * because anybody who can write to the store can make it look old.
 * @param node with `isSameStore`, it has used this store before its start
 */
export const earlierEntriesOf = async (
  dataDir: string,
  node: { readonly hasKey: boolean; readonly isSameStore: boolean },
): Promise<EncryptionInit['earlier']> => {
  const file = join(dataDir, SETTLED)
  const settle = (): Promise<void> => replaceDurably(file, '')
  if (!node.hasKey) await rm(file, { force: true })
  else if (existsSync(file)) return undefined
  else if (node.isSameStore) return { onAllowed: settle }
  else await settle()
  return undefined
}
