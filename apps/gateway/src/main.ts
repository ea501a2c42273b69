#!/usr/bin/env node
import { loadGatewayConfig } from '@dbcluster/config'
import {
  configurationFile,
  createLogger,
  endWith,
  notifyReady,
  onShutdownSignals,
  readArguments,
} from '@dbcluster/runtime'
import { type RunningGateway, startGateway } from './start-gateway.js'
import { USAGE } from './usage.js'
import { VERSION } from './version.js'

const directory = process.env.INIT_CWD ?? process.cwd()
/** The configuration file of this repository. */
const own = new URL('../../../configs/gateway.yaml', import.meta.url)

const main = async (): Promise<void> => {
  const given = readArguments(process.argv.slice(2))
  if (given.help) return void process.stdout.write(USAGE)
  if (given.version) return void process.stdout.write(`${VERSION}\n`)
  const file = configurationFile(given.config, { directory, own })
  const { config, warnings } = loadGatewayConfig({ file, env: process.env, sets: given.sets, directory })
  const logger = createLogger({ level: config.log.level, format: config.log.format })
  for (const warning of warnings) logger.warn(warning)
  let starting: Promise<RunningGateway> | undefined
  const stop = async (signal: string): Promise<void> => {
    logger.info('Stopping', { signal })
    await (await starting)?.stop()
    logger.info('Stopped')
    process.exit(0)
  }
  onShutdownSignals({
    onShutdown: (signal) => void stop(signal).catch(endWith),
    onImmediate: () => process.exit(1),
    onReload: () => void starting?.then((gateway) => gateway.reload()).catch(endWith),
  })
  starting = startGateway(config, logger)
  await starting
  await notifyReady(process.env, logger)
}

await main().catch(endWith)
