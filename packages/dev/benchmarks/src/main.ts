import { parseArgs } from 'node:util'
import { APPLICATION_OPTIONS, APPLICATION_USAGE } from './application/options.js'
import { benchApplication } from './bench-application.js'
import { benchAsleep } from './bench-asleep.js'
import { benchBlob } from './bench-blob.js'
import { benchBranch } from './bench-branch.js'
import { benchCollect } from './bench-collect.js'
import { benchCostly } from './bench-costly.js'
import { benchCustomers } from './bench-customers.js'
import { benchFailover } from './bench-failover.js'
import { benchFlood } from './bench-flood.js'
import { benchHistory } from './bench-history.js'
import { benchIdle } from './bench-idle.js'
import { benchLarge, LARGE_OPTIONS, LARGE_USAGE } from './bench-large.js'
import { benchLibsql } from './bench-libsql.js'
import { benchLife } from './bench-life.js'
import { benchLive } from './bench-live.js'
import { benchMany } from './bench-many.js'
import { benchMigrate } from './bench-migrate.js'
import { benchMixed } from './bench-mixed.js'
import { benchQuery } from './bench-query.js'
import { benchReplace } from './bench-replace.js'
import { benchScale } from './bench-scale.js'
import { benchScrub } from './bench-scrub.js'
import { benchSize } from './bench-size.js'
import { benchSql } from './bench-sql.js'
import { benchStore, STORE_OPTIONS, STORE_USAGE } from './bench-store.js'
import { benchSync, SYNC_USAGE } from './bench-sync.js'
import { benchThroughput } from './bench-throughput.js'
import { benchTls } from './bench-tls.js'
import { benchTransfers } from './bench-transfers.js'
import { benchUsage } from './bench-usage.js'
import { benchVectors } from './bench-vectors.js'
import { CUSTOMERS_OPTIONS, CUSTOMERS_USAGE } from './customers/run.js'
import { IDLE_OPTIONS, IDLE_USAGE } from './idle-network.js'
import { LIFE_OPTIONS, LIFE_USAGE } from './life/options.js'
import { describeMachine } from './machine.js'
import { MANY_OPTIONS, MANY_USAGE } from './many/options.js'
import { MIXED_OPTIONS, MIXED_USAGE } from './mixed/options.js'
import { SCALE_OPTIONS, SCALE_PARTS } from './scale/options.js'
import { SIZE_OPTIONS, SIZE_USAGE } from './size/options.js'
import { OptionError, positiveInteger, THROUGHPUT_OPTIONS } from './throughput/options.js'
import { TARGETS } from './throughput/targets.js'
import { WORKLOADS } from './throughput/workloads.js'

const BENCHMARKS = {
  application: {
    run: benchApplication,
    runs: 5,
    what: 'requests to awake databases or sleeping customers, beside the limit, rqlite and PostgreSQL',
  },
  life: { run: benchLife, runs: 5, what: 'a sign-up, a first write, a wake and a repair, with the targets' },
  mixed: { run: benchMixed, runs: 3, what: 'reads and writes over many databases, and failovers, with the targets' },
  idle: { run: benchIdle, runs: 300, what: 'the processor time of so many idle awake databases beside one' },
  asleep: {
    run: benchAsleep,
    runs: 1_000,
    what: 'memory, processor time and disk of idle databases, beside PostgreSQL',
  },
  throughput: { run: benchThroughput, runs: 3, what: 'requests a second and processor time, with the goals for them' },
  many: { run: benchMany, runs: 3, what: 'many databases beside one, and beside bare clusters, with the targets' },
  size: { run: benchSize, runs: 3, what: 'the same statements in databases of 1, 20 and 200 MB, with the targets' },
  large: { run: benchLarge, runs: 1, what: 'a database of 2 GB from its import to its restore: time and memory' },
  costly: {
    run: benchCostly,
    runs: 3,
    what: 'how long costly reads hold the thread that serves requests; starts no cluster',
  },
  usage: { run: benchUsage, runs: 20, what: 'the share of a read by key that counting takes; a run is a second' },
  query: { run: benchQuery, runs: 500, what: 'a read of one row, and a write' },
  libsql: { run: benchLibsql, runs: 300, what: 'the protocol of libSQL clients beside the HTTP API, and transactions' },
  live: { run: benchLive, runs: 50, what: '1,000 waiting streams, and the time to an event, with the targets' },
  sync: { run: benchSync, runs: 200, what: 'embedded replicas of 1 and 200 MB, with the targets' },
  vectors: { run: benchVectors, runs: 20, what: 'a search of 10,000 vectors beside the scan of libSQL' },
  scale: { run: benchScale, runs: 5, what: 'what 10,000 sleeping replicas cost their node, with the targets for it' },
  customers: {
    run: benchCustomers,
    runs: 100_000,
    what: 'so many sign-ups; then a restart, reads, lists and a fourth node',
  },
  replace: {
    run: benchReplace,
    runs: 10_000,
    what: 'so many sign-ups with a store; then a lost node, and restore-all',
  },
  migrate: {
    run: benchMigrate,
    runs: 10_000,
    what: 'so many sign-ups; then a migration of a tenth, and who is behind',
  },
  scrub: { run: benchScrub, runs: 10_000, what: 'so many sign-ups; then a scrub that must find ten damaged files' },
  collect: { run: benchCollect, runs: 10_000, what: 'so many sign-ups; then a query over all, and db collect' },
  branch: { run: benchBranch, runs: 20, what: 'from asking for a branch of 1 MB to its first acknowledged write' },
  history: { run: benchHistory, runs: 7, what: 'inserts with a history beside inserts without a store' },
  store: {
    run: benchStore,
    runs: 5,
    what: 'requests to a bucket, and a day of history in a far one, with the targets',
  },
  failover: {
    run: benchFailover,
    runs: 20,
    what: 'from the end of a leader by SIGKILL to the next acknowledged write',
  },
  flood: { run: benchFlood, runs: 5, what: 'a read by one key while another one floods the gateway' },
  blob: { run: benchBlob, runs: 20, what: 'a blob of 5 MB in and out, by the processor time of each program' },
  transfers: {
    run: benchTransfers,
    runs: 1,
    what: 'files of 500 MB in and out, memory, and another database meanwhile',
  },
  tls: { run: benchTls, runs: 500, what: 'replicas with and without protection: start, writes' },
  sql: {
    run: benchSql,
    runs: 50,
    what: 'the check of statements, for the first time and remembered; starts no cluster',
  },
} as const

const USAGE = `Measures dbcluster beside bare rqlited, in the same run.

${Object.entries(BENCHMARKS)
  .map(([name, { runs, what }]) => `  ${name.padEnd(12)}${what} (${runs} runs)`)
  .join('\n')}

  --runs N      other than so many requests, lost leaders or rounds (--rounds N is the same)

${APPLICATION_USAGE}

${LIFE_USAGE}

${MIXED_USAGE}

${IDLE_USAGE}

${MANY_USAGE}

${SIZE_USAGE}

${LARGE_USAGE}

${STORE_USAGE}

${SYNC_USAGE}

${CUSTOMERS_USAGE}

Of live, which exits with 1 when a target is missed:
  --seconds N       how long idle nodes are measured (90)

Of history:
  --seconds N       the measured time of each turn (8)
  --connections 1,64
  --profile DIR     writes CPU profiles of the nodes with a history there

Of throughput:
  --goals           the cells that have a goal, each with its baselines, in eight minutes; the options below narrow it
  --quick           reads by key and inserts at a node, in a minute; exits with 1 when a ratio stays at half of its goal
  --seconds N       the measured time of each turn
  --connections 1,64,256
  --workloads ${Object.keys(WORKLOADS).join(',')}
  --targets ${Object.keys(TARGETS).join(',')}
                    the workload mix5 goes to the targets *spread, and no other workload does
  --profile DIR     writes CPU profiles of the nodes there

Of scale, which exits with 1 when a target is missed:
  --parts ${SCALE_PARTS.join(',')}
  --sleepers N      sleeping replicas on each node (10000)
  --seconds N       how long idle nodes are measured (60)
  --profile DIR     writes CPU profiles of the nodes there
`

const isBenchmark = (name: string | undefined): name is keyof typeof BENCHMARKS =>
  name !== undefined && Object.hasOwn(BENCHMARKS, name)

const main = async (): Promise<void> => {
  const { values, positionals } = parseArgs({
    args: process.argv.slice(2).filter((argument) => argument !== '--'),
    options: {
      runs: { type: 'string' },
      rounds: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
      ...THROUGHPUT_OPTIONS,
      ...SCALE_OPTIONS,
      ...APPLICATION_OPTIONS,
      ...LIFE_OPTIONS,
      ...MIXED_OPTIONS,
      ...MANY_OPTIONS,
      ...SIZE_OPTIONS,
      ...LARGE_OPTIONS,
      ...STORE_OPTIONS,
      ...CUSTOMERS_OPTIONS,
      ...IDLE_OPTIONS,
    },
    allowPositionals: true,
  })
  const [name] = positionals
  if (values.help === true || !isBenchmark(name)) {
    process.exitCode = values.help === true ? 0 : 1
    return void process.stdout.write(USAGE)
  }
  const { run, runs } = BENCHMARKS[name]
  const wanted = positiveInteger('runs', values.rounds ?? values.runs ?? runs)
  const before = describeMachine()
  const report = await run(wanted, values)
  if (report !== '') process.stdout.write(`${report}\n${before}\n`)
}

await main().catch((error: NodeJS.ErrnoException) => {
  if (!(error instanceof OptionError || String(error.code).startsWith('ERR_PARSE_ARGS'))) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 1
})
// Pools of HTTP connections would keep the process for their keep-alive time.
process.exit()
