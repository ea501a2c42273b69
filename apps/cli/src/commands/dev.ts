import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { finished } from 'node:stream'
import { DbClusterError } from '@dbcluster/protocol'
import { createLogger, onShutdownSignals, writeFileAtomic } from '@dbcluster/runtime'
import type { Command } from 'commander'
import type { Environment } from '../connection/choose-data-dir.js'
import { serveDevDashboard } from '../dashboard/dev-dashboard.js'
import { type ClusterFile, DevCluster } from '../dev/cluster.js'
import { DEMO_SETS, runDemo } from '../dev/demo.js'
import { describeCluster, exampleScript } from '../dev/describe.js'
import { NODES_MAX } from '../dev/make-plan.js'
import { clusterFiles } from '../dev/plan.js'
import { exitCodeOf, runCommand } from '../dev/run-command.js'
import { announceCluster } from '../dev/running-clusters.js'
import { startKeeper } from '../dev/start-keeper.js'
import { devClusterIn, variablesOf } from '../dev/variables.js'
import { integerOption, listOption } from '../terminal/options.js'
import { reportError } from '../terminal/report-error.js'

interface DevOptions {
  readonly nodes?: number
  readonly dir?: string
  readonly port?: number
  readonly apiKey?: string
  readonly set: readonly string[]
  readonly demo?: true
  readonly json?: true
  readonly stopOnEof?: true
  /** What follows `--`. */
  readonly command: readonly string[]
}

/** Exit codes: the start failed; Ctrl-C ended the program at once. */
const FAILED = 1
const INTERRUPTED = 130

/** How long the nodes of tests may take to stop, if their data is deleted anyway. A test may have left a transaction open. */
const DISCARD_GRACE_MS = 3_000

/** `dbcluster dev`: a cluster on this machine, for trying dbcluster, for development and for tests. */
export const addDevCommand = (program: Command, environment: Environment, nodeProgram: string): void => {
  program
    .command('dev')
    .description('start a cluster for development on this machine; Ctrl-C stops it')
    .usage('[options] [-- command...]')
    .argument('[command...]', 'run it with DBCLUSTER_URL and DBCLUSTER_API_KEY, then stop and end with its exit code')
    .option(
      '--nodes <number>',
      'number of nodes (default: 3, 1 with a command, or as before with --dir)',
      integerOption(1, NODES_MAX),
    )
    .option('--dir <directory>', 'keep the data in this directory for the next start (default: a temporary directory)')
    .option(
      '--port <port>',
      'port of the HTTP API; 0 is any free one (default: 8080 if it is free; 0 with a command)',
      integerOption(0, 65_535),
    )
    .option('--api-key <key>', 'the API key, such as dbc_test_secret (default: a random one, or as before with --dir)')
    .option(
      '--set <key=value>',
      'any configuration key, such as database.hibernation_timeout=5s; may be repeated',
      listOption,
      [],
    )
    .option('--demo', 'make 30 databases with data and a light load, so that you can watch them sleep and wake')
    .option('--json', 'print only one line of JSON with url and api_key, when the cluster is ready')
    .option('--stop-on-eof', 'stop when the standard input ends, as a pipe does when the parent process is gone')
    .action((command: readonly string[], options: DevOptions) =>
      runDev({ ...options, command }, environment, nodeProgram),
    )
}

const checkDev = ({ command, demo, stopOnEof }: DevOptions, nodeProgram: string): void => {
  if (command.length > 0 && (demo || stopOnEof))
    throw new DbClusterError('CONFIG_INVALID', `${demo ? '--demo' : '--stop-on-eof'} does not go with a command`, {
      hint: `leave out the option, or the command ${command[0]}`,
    })
  if (!existsSync(nodeProgram))
    throw new DbClusterError('CONFIG_INVALID', `the program of the node is missing: ${nodeProgram}`, {
      hint: 'install the package dbcluster again (docs/production.md#install)',
    })
}

/** Counts from the start of this process. `npm start` installs and builds in the same process first. */
const sayTo =
  (stream: NodeJS.WriteStream) =>
  (text: string): void =>
    void stream.write(`${(performance.now() / 1000).toFixed(1).padStart(5)} s  ${text}\n`)

const runDev = async (options: DevOptions, environment: Environment, nodeProgram: string): Promise<void> => {
  checkDev(options, nodeProgram)
  const hasCommand = options.command.length > 0
  const isForTests = hasCommand || options.stopOnEof === true
  const isQuiet = hasCommand || options.json === true
  const warn = sayTo(isQuiet ? process.stderr : process.stdout)
  const say = isQuiet ? (): void => undefined : warn
  const isTemporary = options.dir === undefined
  const directory =
    options.dir === undefined ? mkdtempSync(join(tmpdir(), 'dbcluster-')) : resolve(environment.directory, options.dir)
  const keeper = await startKeeper(join(dirname(nodeProgram), 'keeper.js'), { directory, isTemporary })
  const init = {
    directory,
    nodes: options.nodes,
    defaultNodes: hasCommand ? 1 : undefined,
    port: options.port ?? (hasCommand ? 0 : undefined),
    apiKey: options.apiKey,
    sets: [...(options.demo ? DEMO_SETS : []), ...options.set],
    env: process.env,
    nodeProgram,
  }
  const cluster = new DevCluster(init, { logger: createLogger({ level: 'warn' }), say, warn, onSpawned: keeper.add })

  const stopping = new AbortController()
  const end = async (exitCode: number, { atOnce = false, keepsLogs = false } = {}): Promise<void> => {
    stopping.abort()
    try {
      await (atOnce ? cluster.kill() : cluster.stop(isForTests && isTemporary ? DISCARD_GRACE_MS : undefined))
      if (isTemporary && !keepsLogs) rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
      await keeper.dismiss()
    } catch (error) {
      reportError(error)
    }
    process.exit(exitCode)
  }
  const stopListening = onShutdownSignals({
    onShutdown: (signal) => {
      say('stopping (Ctrl-C again: at once)')
      // A command that has not run has not passed.
      void end(hasCommand ? exitCodeOf(signal) : 0)
    },
    onImmediate: () => void end(INTERRUPTED, { atOnce: true }),
  })
  if (options.stopOnEof) finished(process.stdin.resume(), { writable: false }, () => void end(0))

  try {
    const running = await cluster.start()
    stopping.signal.throwIfAborted()
    // Other commands must not take the cluster of a test run for the one that a person works with.
    if (!isForTests) await announceCluster(environment.clustersFolder, directory)
    if (options.json) process.stdout.write(`${JSON.stringify(running)}\n`)
    if (!isQuiet) await introduce(running, { directory, isTemporary })
    if (options.demo) await runDemo(running, { say, signal: stopping.signal })
    if (!hasCommand) return
    const env = { ...process.env, ...variablesOf(devClusterIn(running)) }
    const exited = runCommand(options.command, env, keeper)
    stopListening()
    await end(await exited)
  } catch (error) {
    // A stop that interrupts the start is no failure.
    if (stopping.signal.aborted) return
    reportError(error)
    // The error of a failed start may name a log in this directory.
    await end(FAILED, { keepsLogs: existsSync(clusterFiles(directory).logs) })
  }
}

/** Writes the example, serves the dashboard, and prints what to try. */
const introduce = async (
  cluster: ClusterFile,
  place: { readonly directory: string; readonly isTemporary: boolean },
): Promise<void> => {
  const { example } = clusterFiles(place.directory)
  await writeFileAtomic(example, exampleScript(cluster, new URL('./sdk.js', import.meta.url).href))
  const dashboard = await serveDevDashboard(cluster, createLogger({ level: 'error' }))
  process.stdout.write(`${describeCluster({ cluster, ...place, example, dashboard })}\n`)
}
