import { Connection } from '@dbcluster/reader'
import { admitRqlited, describeRqlited, findRqlited, RECOMMENDED_RQLITE, type RqliteBinary } from '@dbcluster/rqlite'
import type { NodeInit } from '../../../../apps/node/src/node.js'

/**
 * Finds the rqlited that a node runs, checks it unless it is a tested one, and warns of what it lacks.
 * @throws DbClusterError `RQLITED_NOT_FOUND`, `RQLITED_REFUSED`
 */
export const findBinary = async ({
  config,
  logger,
  pathEnv,
  production,
}: Pick<NodeInit, 'config' | 'logger' | 'pathEnv' | 'production'>): Promise<RqliteBinary> => {
  const found = await findRqlited({
    configuredPath: config.rqlite.path,
    pathEnv,
    production,
    allowEmbedded: config.rqlite.allowEmbedded,
  })
  const binary = await describeRqlited(found)
  const { version } = binary
  const openFile = (path: string): Connection => new Connection({ path, run: 'check' }, 1024 * 1024)
  const results = await admitRqlited({ binary, dataDir: config.node.dataDir, openFile, logger })
  for (const { name, status, message, hint } of results)
    if (status !== 'ok')
      logger.warn('A check of rqlited found a limit', { version, check: name, found: message, advice: hint })
  if (found.source === 'embedded') {
    logger.warn('Running the embedded rqlited, which is for development only', {
      version,
      advice: `install rqlite ${RECOMMENDED_RQLITE} and set rqlite.path for production`,
    })
  }
  const checked = results.find(({ name }) => name === 'client-certificates')
  if (checked === undefined ? !binary.capabilities.checksRaftClients : checked.status !== 'ok') {
    logger.warn('This rqlited version does not check who connects to its Raft port', {
      version,
      advice: `let only the other nodes reach the Raft ports, or use rqlite ${RECOMMENDED_RQLITE}`,
    })
  }
  return binary
}
