import { DbClusterError, internalName } from '@dbcluster/protocol'
import type { OperatorLine } from '../../connection/operator-line.js'

/** Releases database names that `backup restore-all` has reserved. @throws DbClusterError `INVALID_REQUEST`, `INVALID_NAME`, `OUTCOME_UNKNOWN` */
export const releaseNames = async (line: OperatorLine, given: readonly string[], all: boolean): Promise<void> => {
  if (all === given.length > 0)
    throw new DbClusterError('INVALID_REQUEST', all ? 'both names and --all are given' : 'no name is given', {
      hint: 'give names such as myapp_users, or --all',
    })
  const found = await Promise.all(given.map((name) => line.findName(name)))
  const names = found.map(({ app, database }) => internalName(app, database))
  const released = new Set((await line.ask({ op: 'reservations', release: all ? 'all' : names })).released)
  for (const name of all ? released : names)
    process.stdout.write(
      `${name}: ${released.has(name) ? 'released; the next request creates it empty' : 'is not reserved'}\n`,
    )
  if (all && released.size === 0) process.stdout.write('No name is reserved.\n')
}
