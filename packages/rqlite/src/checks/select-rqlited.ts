import { describeRqlited, type RqliteBinary } from '../binary/describe-rqlited.js'
import { type FindRqlitedInit, findRqlited } from '../binary/find-rqlited.js'
import { RECOMMENDED_RQLITE } from '../binary/versions.js'
import { type AdmitRqlitedInit, admitRqlited } from './admit-rqlited.js'
import { HISTORY_CHECKS } from './history-checks.js'

/**
 * Finds the rqlited that a node runs, checks it unless it is a tested one, and warns of what it lacks.
 * @throws DbClusterError `RQLITED_NOT_FOUND`, `RQLITED_REFUSED`
 */
export const selectRqlited = async (
  where: FindRqlitedInit,
  { dataDir, openFile, logger }: Pick<AdmitRqlitedInit, 'dataDir' | 'openFile' | 'logger'>,
): Promise<RqliteBinary> => {
  const found = await findRqlited(where)
  const binary = await describeRqlited(found)
  const { version } = binary
  const results = await admitRqlited({ binary, dataDir, openFile, logger })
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
  const fails = (check: string): boolean => results.some(({ name, status }) => name === check && status !== 'ok')
  return { ...binary, shipsLog: !HISTORY_CHECKS.some(({ name }) => fails(name)), obeysNode: !fails('election') }
}
