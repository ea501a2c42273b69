import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { loadNodeConfig } from '@dbcluster/config'
import { DbClusterError } from '@dbcluster/protocol'
import { findRqlited, RECOMMENDED_RQLITE } from '@dbcluster/rqlite'
import { askUser } from '../terminal/ask-user.js'
import type { SetupEnvironment } from './machine.js'
import type { SetupOptions } from './target.js'

/**
 * Installs rqlite if the node would find none for production, and the user agrees. Without a terminal, only `--install-rqlite` agrees.
 * @param text the node's configuration
 * @throws DbClusterError `RQLITED_NOT_FOUND` if the installation fails
 */
export const offerRqlite = async (
  text: string,
  { installRqlite }: Pick<SetupOptions, 'installRqlite'>,
  { programs }: Pick<SetupEnvironment, 'programs'>,
): Promise<void> => {
  const { path, allowEmbedded } = loadNodeConfig({ text, directory: '/' }).config.rqlite
  const found = await findRqlited({ pathEnv: process.env.PATH, production: true, allowEmbedded }).catch(() => undefined)
  if (path || found !== undefined || !(installRqlite ?? (await isWanted()))) return
  // Standard output is for the API key.
  const child = spawn(process.execPath, [programs.command, 'rqlite', 'install'], { stdio: ['ignore', 2, 2] })
  const [code] = await once(child, 'exit')
  if (code === 0) return
  throw new DbClusterError('RQLITED_NOT_FOUND', 'rqlite could not be installed, so nothing was set up', {
    hint: 'run `dbcluster rqlite install` yourself, with --from and --sha256 if this machine cannot reach github.com. Then run the same command again',
  })
}

/** Only root may write to the folder of programs. */
const isWanted = async (): Promise<boolean> => {
  if (!process.stdin.isTTY || process.getuid?.() !== 0) return false
  const question = `This machine has no rqlited. Download rqlite ${RECOMMENDED_RQLITE} from github.com, and install it? [yes]: `
  return /^(?:y|yes|)$/i.test(await askUser(question, process.stderr))
}
