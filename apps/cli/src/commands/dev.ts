import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { createLogger, onShutdownSignals, writeFileAtomic } from '@dbcluster/runtime'
import type { Command } from 'commander'
import type { Environment } from '../connection/choose-data-dir.js'
import { serveDevDashboard } from '../dashboard/dev-dashboard.js'
import { fromGatewaySet, gatewayPortOption } from '../deprecated.js'
import { createDevCluster } from '../dev/cluster.js'
import { DEMO_SETS, runDemo } from '../dev/demo.js'
import { describeCluster, exampleScript } from '../dev/describe.js'
import { NODES_MAX } from '../dev/make-plan.js'
import { clusterFiles } from '../dev/plan.js'
import { announceCluster } from '../dev/running-clusters.js'
import { integerOption, listOption } from '../terminal/options.js'
import { reportError } from '../terminal/report-error.js'

interface DevOptions {
  readonly nodes?: number
  readonly dir?: string
  readonly port?: number
  readonly gatewayPort?: number
  readonly set: readonly string[]
  readonly demo?: true
}

/** Exit codes: the start failed; Ctrl-C ended the program at once. */
const FAILED = 1
const INTERRUPTED = 130

/** `dbcluster dev`: a cluster on this machine, for trying dbcluster and for development. */
export const addDevCommand = (program: Command, environment: Environment, nodeProgram: string): void => {
  program
    .command('dev')
    .description('start a cluster for development on this machine; Ctrl-C stops it')
    .option('--nodes <number>', 'number of nodes (default: 3, or as before with --dir)', integerOption(1, NODES_MAX))
    .option('--dir <directory>', 'keep the data in this directory for the next start (default: a temporary directory)')
    .option(
      '--port <port>',
      'port of the HTTP API (default: 8080, or a free one if 8080 is taken)',
      integerOption(1, 65_535),
    )
    .option(
      '--set <key=value>',
      'any configuration key, such as database.hibernation_timeout=5s; may be repeated',
      listOption,
      [],
    )
    .option('--demo', 'make 30 databases with data and a light load, so that you can watch them sleep and wake')
    .addOption(gatewayPortOption())
    .action((options: DevOptions) => runDev(options, environment, nodeProgram))
}

const runDev = async (options: DevOptions, environment: Environment, nodeProgram: string): Promise<void> => {
  if (!existsSync(nodeProgram)) {
    throw new DbClusterError('CONFIG_INVALID', `the program of the node is missing: ${nodeProgram}`, {
      hint: 'install the package dbcluster again (docs/production.md#install)',
    })
  }
  // Counts from the start of this process. `npm start` installs and builds in the same process first.
  const say = (text: string): void => {
    const seconds = (performance.now() / 1000).toFixed(1).padStart(5)
    process.stdout.write(`${seconds} s  ${text}\n`)
  }
  const isTemporary = options.dir === undefined
  const directory =
    options.dir === undefined ? mkdtempSync(join(tmpdir(), 'dbcluster-')) : resolve(environment.directory, options.dir)
  const logger = createLogger({ level: 'warn' })
  const cluster = createDevCluster({
    directory,
    nodes: options.nodes,
    port: options.port ?? options.gatewayPort,
    sets: [...(options.demo ? DEMO_SETS : []), ...options.set.map(fromGatewaySet)],
    env: process.env,
    nodeProgram,
  })({ logger, say })

  const end = async (exitCode: number, atOnce: boolean): Promise<void> => {
    try {
      await (atOnce ? cluster.kill() : cluster.stop())
      // The error of a failed start names a log in this directory.
      if (isTemporary && exitCode !== FAILED) rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
    } catch (error) {
      reportError(error)
    }
    process.exit(exitCode)
  }
  const stopping = new AbortController()
  onShutdownSignals({
    onShutdown: () => {
      stopping.abort()
      say('stopping (Ctrl-C again: at once)')
      void end(0, false)
    },
    onImmediate: () => void end(INTERRUPTED, true),
  })

  try {
    const running = await cluster.start()
    await announceCluster(environment.clustersFolder, directory)
    const { example } = clusterFiles(directory)
    await writeFileAtomic(example, exampleScript(running, new URL('./sdk.js', import.meta.url).href))
    const dashboard = await serveDevDashboard(running, createLogger({ level: 'error' }))
    process.stdout.write(`${describeCluster({ cluster: running, directory, isTemporary, example, dashboard })}\n`)
    if (options.demo) await runDemo(running, { say, signal: stopping.signal })
  } catch (error) {
    // A stop that interrupts the start is no failure.
    if (stopping.signal.aborted) return
    reportError(error)
    await end(FAILED, false)
  }
}
