import { DbClusterError } from '@dbcluster/protocol'

/** Makes a node forget its backup store, so that it accepts a new one. @throws DbClusterError `INVALID_REQUEST` if the node remembers no store */
export const acceptStore = async (dataDir: string): Promise<void> => {
  // Import the package on demand, so that other commands start faster.
  const { forgetStore } = await import('@dbcluster/backup')
  if (!(await forgetStore(dataDir))) {
    throw new DbClusterError('INVALID_REQUEST', `the node of ${dataDir} remembers no backup store`, {
      hint: 'check --data-dir; a node that remembers none accepts the store that it finds',
    })
  }
  process.stdout.write(`The node of ${dataDir} will accept the backup store that it finds next.\n`)
}
