import { mkdtempSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, startReaper } from '@dbcluster/testkit'
import { NODES } from '../many/fleet.js'
import { idlePercent } from '../many/idle.js'
import { progress } from '../many/progress.js'
import { type Servers, withBare } from '../throughput/clusters.js'
import { FAULTS, measureFault } from './failover.js'
import type { Run } from './run.js'
import { bareSide, ourSide, type WayToAll } from './sides.js'
import { type Load, takeTurns } from './take-turns.js'
import { createWatchedFleet } from './watched-fleet.js'

const MIXED: Load = { workload: 'mix5', connections: 63 }
const INSERTS: Load = { workload: 'insert', connections: 63 }
const READS: Load = { workload: 'key', connections: 64 }
const SINGLE_WRITES: Load = { workload: 'insert', connections: 1 }

/** Measures what the run needs. Each stage starts its own servers and stops them, because idle servers use the processor too. */
export const runStages = async (run: Run): Promise<void> => {
  await run.attempt(['mixed', 'inserts', 'sdk'], () => overManyDatabases(run))
  await run.attempt(['mixedBare', 'insertsBare'], () => onBareClusters(run))
  await run.attempt(['single', 'reads', 'readsLibsql', 'readsGateway'], () => withOneDatabase(run))
  await run.attempt(['mixedStore', 'insertsStore'], () => withStore(run))
  await run.attempt(['idleMany', 'readsOfMany', ...FAULTS], () => withManyDatabases(run))
}

/** Rows 1 to 3. */
const overManyDatabases = async (run: Run): Promise<void> => {
  const { databases } = run.plan
  await using nodes = await createWatchedFleet({ awakeMax: databases, profile: run.profile })
  const servers = await nodes.fleet.awake(databases)
  const ours = (way: WayToAll) => ourSide(nodes, servers, way)
  await takeTurns(run, MIXED, { mixed: ours('spread'), sdk: ours('sdk-http') })
  await takeTurns(run, INSERTS, { inserts: ours('spread') })
}

/** Their baselines. These clusters take no turns with the others, because twenty idle ones use half a core. */
const onBareClusters = (run: Run): Promise<void> =>
  withBare(run.plan.databases, async (bare) => {
    await takeTurns(run, MIXED, { mixedBare: bareSide(bare, 'all') })
    await takeTurns(run, INSERTS, { insertsBare: bareSide(bare, 'all') })
  })

/** Rows 4 to 6. */
const withOneDatabase = async (run: Run): Promise<void> => {
  await using nodes = await createWatchedFleet({
    awakeMax: 1,
    gateway: run.needs('readsGateway'),
    profile: run.profile,
  })
  const servers = await nodes.fleet.awake(1)
  await withBare(run.plan.isAlone ? 0 : 1, async (bare) => {
    await takeTurns(run, READS, {
      reads: ourSide(nodes, servers, 'node'),
      readsLibsql: ourSide(nodes, servers, 'node-libsql'),
      readsGateway: ourSide(nodes, servers, 'gateway'),
      readsBare: bareSide(bare, 'leader'),
    })
    await takeTurns(run, SINGLE_WRITES, {
      single: ourSide(nodes, servers, 'node'),
      singleBare: bareSide(bare, 'leader'),
    })
  })
}

/** Row 8. Both networks are new, because V8 has compiled more in the nodes of an earlier stage. */
const withStore = async (run: Run): Promise<void> => {
  const { databases, isAlone } = run.plan
  const store = mkdtempSync(join(realpathSync(tmpdir()), 'dbcluster-test-store-'))
  const reaper = startReaper(store)
  try {
    const init = { awakeMax: databases, profile: run.profile }
    await using storing = await createWatchedFleet({ ...init, sets: [`backup.directory=${store}`] })
    await using plain = await createWatchedFleet(init)
    const servers = await storing.fleet.awake(databases)
    const stored = ourSide(storing, servers, 'spread')
    const unstored = isAlone ? undefined : ourSide(plain, await plain.fleet.awake(databases), 'spread')
    await waitForImages(servers)
    await takeTurns(run, MIXED, { mixedStore: stored, mixedNoStore: unstored })
    await takeTurns(run, INSERTS, { insertsStore: stored, insertsNoStore: unstored })
  } finally {
    await reaper.reap()
  }
}

/** The history of a database begins with its first image. */
const waitForImages = async ({ ours, databases }: Servers): Promise<void> => {
  progress('  the nodes store the first images')
  await using client = ours.client()
  for (const name of databases)
    await eventually(`the first image of ${name}`, async () =>
      (await client.backups.of(name)).some(({ image }) => image),
    )
}

/** Rows 9 and 7, which share their databases. */
const withManyDatabases = async (run: Run): Promise<void> => {
  const { awake, led, rounds, seconds } = run.plan
  await using nodes = await createWatchedFleet({ awakeMax: Math.max(awake, NODES * led), profile: run.profile })
  const { fleet } = nodes
  const measureIdle = async (count: number) => ({
    value: await idlePercent(await fleet.awake(count), 'spread', { runs: rounds, seconds }),
  })
  await run.record('idleOne', () => measureIdle(1))
  await run.record('idleMany', () => measureIdle(awake))
  await run.attempt(['readsOfMany'], async () => {
    const servers = await fleet.awake(awake)
    await takeTurns(run, READS, {
      readsOfMany: ourSide(nodes, servers, 'spread'),
      readsOfOne: ourSide(nodes, { ...servers, databases: fleet.names(1) }, 'spread'),
    })
  })
  for (const fault of FAULTS) await run.record(fault, () => measureFault(fleet, fault, run.plan))
}
