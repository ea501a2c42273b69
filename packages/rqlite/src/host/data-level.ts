import type { Logger } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import { readDataLevel, writeDataLevel } from '../process/marked-files.js'

/**
 * Checks the level of a data directory. Call it before anything in the directory is changed.
 * @returns a function that records a higher level. It never rejects: a full disk must not stop the node, and the next start tries again
 * @throws DbClusterError `VERSION_TOO_OLD` for the directory of a newer release
 */
export const openDataLevel = (dataDir: string, logger: Logger): ((level: number) => Promise<void>) => {
  readDataLevel(dataDir)
  // Two writes at once would share one temporary file.
  const writes = pLimit(1)
  return (level) =>
    writes(() => writeDataLevel(dataDir, level)).catch((error: unknown) => {
      logger.warn('Could not write the level into the data directory', { level, error: String(error) })
    })
}
