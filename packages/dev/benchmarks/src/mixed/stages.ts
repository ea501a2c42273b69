import { progress } from '../many/progress.js'
import { startLimit } from './limit/start-limit.js'
import type { Run } from './run.js'
import { limitSide, ourSide, type WayToAll } from './sides.js'
import { type Load, takeTurns } from './take-turns.js'
import { createWatchedFleet } from './watched-fleet.js'

const MIXED: Load = { workload: 'many', connections: 63 }
const INSERTS: Load = { workload: 'insert', connections: 63 }

/** Measures what the run needs. Each stage starts its own servers and stops them, because idle servers use the processor too. */
export const runStages = async (run: Run): Promise<void> => {
  await run.attempt(['mixed', 'inserts', 'sdk'], () => besideLimit(run))
}

/** Rows 1 to 3. */
const besideLimit = async (run: Run): Promise<void> => {
  const { databases } = run.plan
  await using nodes = await createWatchedFleet({ awakeMax: databases, profile: run.profile })
  const servers = await nodes.fleet.awake(databases)
  const needsLimit = run.needs('mixedLimit') || run.needs('insertsLimit') || run.needs('sdkLimit')
  if (needsLimit) progress('  the limit starts')
  await using limit = needsLimit ? await startLimit(servers.databases) : undefined
  const ours = (way: WayToAll) => ourSide(nodes, servers, way)
  const theirs = (way: WayToAll) => limit && limitSide(limit, way)
  await takeTurns(run, MIXED, { mixed: ours('spread'), mixedLimit: theirs('spread') })
  await takeTurns(run, MIXED, { sdk: ours('sdk-http'), sdkLimit: theirs('sdk-http') })
  await takeTurns(run, INSERTS, { inserts: ours('spread'), insertsLimit: theirs('spread') })
}
