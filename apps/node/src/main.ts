#!/usr/bin/env node
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { loadNodeConfig, loadSharedSettings } from '@dbcluster/config'
import type { DbClusterError } from '@dbcluster/protocol'
import {
  configurationFile,
  createLogger,
  endWith,
  guardMemory,
  notifyReady,
  onShutdownSignals,
  readArguments,
} from '@dbcluster/runtime'
import { forgetMetadata } from './forget-metadata.js'
import { type Node, startNode } from './start-node.js'
import { USAGE } from './usage.js'
import { VERSION } from './version.js'

/** Time to stop rqlited processes when nothing can be written any more. */
const FATAL_STOP_LIMIT_MS = 15_000

const directory = process.env.INIT_CWD ?? process.cwd()
/** The configuration file of this repository. */
const own = new URL('../../../configs/node.yaml', import.meta.url)

const main = async (): Promise<void> => {
  const given = readArguments(process.argv.slice(2))
  if (given.help) return void process.stdout.write(USAGE)
  if (given.version) return void process.stdout.write(`${VERSION}\n`)
  const file = configurationFile(given.config, { directory, own })
  const sources = { file, env: process.env, sets: given.sets, directory }
  const { config, warnings } = loadNodeConfig(sources)
  const sharedSettings = loadSharedSettings(sources)
  // No child process needs the secret.
  delete process.env.DBCLUSTER_NETWORK__SECRET
  const logger = createLogger({ level: config.log.level, format: config.log.format })
  for (const warning of warnings) logger.warn(warning)
  void guardMemory(logger).catch((error: unknown) =>
    logger.warn('The guard of the memory failed', { error: String(error) }),
  )
  const pathEnv = process.env.PATH
  const production = process.env.NODE_ENV === 'production'
  const sharedLog = {
    mode: (['on', 'always'] as const).find((mode) => mode === process.env.DBCLUSTER_SHARED_LOG) ?? ('off' as const),
    keptBytes: Number(process.env.DBCLUSTER_SHARED_LOG_KEPT_BYTES) || undefined,
  }
  const program = (name: string): string => fileURLToPath(new URL(`./${name}.js`, import.meta.url))
  const programs = {
    spawner: program('spawner'),
    reader: program('reader'),
    copies: program('copies'),
    serve: program('serve'),
  }
  // A node that cannot store its state would hinder the others. Its service manager restarts it.
  const onFatal = (error: DbClusterError): void => {
    logger.error('The node stops because of an error', { error: error.message })
    const stopped = starting.then((node) => node.stop()).catch(() => undefined)
    void Promise.race([stopped, pause(FATAL_STOP_LIMIT_MS)]).then(() => endWith(error))
  }
  const onDiskIsOld = (): void => {
    starting = starting
      .then((node) => node.stop())
      .then(() => forgetMetadata(config.node.dataDir))
      .then(start)
    starting.catch(endWith)
  }
  const start = (): Promise<Node> =>
    startNode({ config, sharedSettings, logger, pathEnv, production, sharedLog, programs, onFatal, onDiskIsOld })
  let starting = start()
  const stop = async (signal: string): Promise<void> => {
    logger.info('Stopping', { signal })
    // Also in the middle of the start: what was begun is ended, no rqlited stays behind.
    await starting.then((node) => node.stop())
    logger.info('Stopped')
    process.exit(0)
  }
  onShutdownSignals({
    onShutdown: (signal) => void stop(signal).catch((error: unknown) => endWith(error)),
    onImmediate: () => process.exit(1),
    onReload: () => void starting.then((node) => node.reload()).catch(endWith),
  })
  await starting
  await notifyReady(process.env, logger)
}

await main().catch(endWith)
