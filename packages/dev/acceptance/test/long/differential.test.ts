import { PLAYS_ALL, REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { Findings } from '../support/sql/findings.js'
import { scenarioOf } from '../support/sql/generate/scenario.js'
import { Lane } from '../support/sql/lane.js'
import { loadPlainSqlite } from '../support/sql/plain-sqlite.js'
import { type Group, groupsOf, type Way } from '../support/sql/play.js'
import { isRefusal, readSqlPage } from '../support/sql/sql-page.js'
import type { Statement } from '../support/sql/statement.js'

/** Statements to generate. Each is sent three times: alone, in a batch or transaction, and in an open transaction. */
const STATEMENTS = Number(process.env.DBCLUSTER_TEST_STATEMENTS ?? (PLAYS_ALL ? 600 * REPEAT : 400))
/** `DBCLUSTER_TEST_SEED=17 DBCLUSTER_TEST_STATEMENTS=1` repeats one scenario. */
const FIRST_SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
/** `DBCLUSTER_TEST_READ_BUDGET=0` runs all reads in reader processes. */
const READ_BUDGET = [process.env.DBCLUSTER_TEST_READ_BUDGET ?? []].flat().map((time) => `sql.read_budget=${time}`)
/** After this many scenarios, the replicas are compared. */
const SEEDS_PER_ROUND = 200
const SHRINK_LIMIT_MS = 120_000
const LIMIT_MS = 900_000 + STATEMENTS * 300

const DATABASES = ['lane-1', 'lane-2', 'lane-3']
const databaseOf = (seed: number): string | undefined => DATABASES[seed % DATABASES.length]

let cluster: TestCluster
let lanes: readonly Lane[]
beforeAll(async () => {
  cluster = await startTestCluster({
    gateway: false,
    sets: ['http.listen=127.0.0.1:0', 'http.processes=1', 'log.level=warn', ...READ_BUDGET],
  })
  // No scenario stores NULL in a column with such a default. This refusal would mean that the node has missed a default.
  const refusals = readSqlPage().refusals.filter(({ says }) => !says.includes('uses a default'))
  const openPlain = await loadPlainSqlite()
  lanes = DATABASES.map(
    (database) =>
      new Lane(
        { cluster, openPlain, refusalOf: (failure) => refusals.find((one) => isRefusal(failure, one))?.says },
        database,
      ),
  )
  for (const lane of lanes) await lane.create()
})
afterAll(() => cluster?.stop())

/** The three ways of a seed. Consecutive seeds go through all combinations of API and node. */
const waysOf = (seed: number): readonly Way[] =>
  (['alone', seed % 8 < 4 ? 'batch' : 'transaction', 'open transaction'] as const).map((mode, at) => ({
    mode,
    api: (seed + at) % 2 === 0 ? 'HTTP' : 'libSQL',
    node: (seed + at) % 4 < 2 ? 'leader' : 'follower',
  }))

test(
  `${STATEMENTS} random statements from seed ${FIRST_SEED} on give the answers of plain SQLite, and the replicas stay equal`,
  async () => {
    const beganAtMs = Date.now()
    const findings = new Findings()
    const unequal: string[] = []
    let [nextSeed, generated] = [FIRST_SEED, 0]
    while (generated < STATEMENTS) {
      const round: { readonly seed: number; readonly groups: readonly Group[] }[] = []
      for (; generated < STATEMENTS && round.length < SEEDS_PER_ROUND; nextSeed += 1) {
        const statements = scenarioOf(nextSeed)
        generated += statements.length
        round.push({ seed: nextSeed, groups: groupsOf(statements, nextSeed) })
      }
      const playRound = async (lane: Lane): Promise<void> => {
        for (const { seed, groups } of round.filter((one) => databaseOf(one.seed) === lane.database)) {
          for (const way of waysOf(seed)) findings.add(await lane.play(groups, way), { seed, way, lane, groups })
        }
        const { nodes, rqliteds } = await lane.hashes()
        if (nodes > 1 || rqliteds > 1) unequal.push(`${lane.database}, in the round before seed ${nextSeed}`)
      }
      await Promise.all(lanes.map(playRound))
      const seconds = Math.round((Date.now() - beganAtMs) / 1_000)
      const counts = `${generated} statements, ${findings.count()} answers compared, ${findings.count('different')} different`
      process.stdout.write(
        `seeds ${FIRST_SEED} to ${nextSeed - 1}: ${counts}, ${unequal.length} unequal replicas, ${seconds} s\n`,
      )
    }
    process.stdout.write(`${findings.table()}\n`)
    const reports = await findings.reports(Date.now() + SHRINK_LIMIT_MS)
    process.stdout.write(reports.map((report) => `\n${report}\n`).join(''))

    expect(reports.map((report) => report.split('\n')[0])).toEqual([])
    expect(unequal).toEqual([])
    // A product that refuses much, or a generator that makes mostly wrong statements, would pass without these.
    if (generated < 400) return
    expect(findings.count('refused') / findings.count()).toBeLessThan(0.05)
    expect(findings.count('same result') / findings.count()).toBeGreaterThan(0.7)
  },
  LIMIT_MS,
)

test(
  'a third of them go through an embedded replica, whose SQLite loads each definition and reads the same rows',
  async () => {
    const scenarios = new Map<number, readonly Statement[]>()
    for (let [seed, generated] = [FIRST_SEED, 0]; generated < STATEMENTS / 3; seed += 1) {
      const statements = scenarioOf(seed)
      scenarios.set(seed, statements)
      generated += statements.length
    }
    const ofLane = ({ database }: Lane) => new Map([...scenarios].filter(([seed]) => databaseOf(seed) === database))
    const faults = (await Promise.all(lanes.map((lane) => lane.playEmbedded(ofLane(lane))))).flat()
    process.stdout.write(`${scenarios.size} scenarios, ${faults.length} with a fault\n`)
    expect(faults.map((fault) => fault.split('\n')[0])).toEqual([])
  },
  LIMIT_MS,
)
