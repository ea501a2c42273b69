import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { loadNodeConfig } from '@dbcluster/config'
import { checkAppName, DbClusterError } from '@dbcluster/protocol'
import { loadOrCreateIdentity, loadOrCreateKeys } from '@dbcluster/runtime'
import { onWarnings } from '../terminal/warnings.js'
import { askBackups, BACKUP_KEY, type BackupOptions } from './ask-backups.js'
import { foundNetwork } from './found-network.js'
import { type HttpOptions, httpSettings } from './http-settings.js'
import { Machine, type SetupEnvironment } from './machine.js'
import { nextSteps } from './next-steps.js'
import { offerRqlite } from './offer-rqlite.js'
import { machineSettings, NETWORK_SETTINGS, renderConfig } from './render-config.js'
import { type SetupOptions, Target } from './target.js'

/** The options of `dbcluster init`. */
export interface InitOptions extends SetupOptions, BackupOptions, HttpOptions {
  readonly address: string
  readonly app: string
}

/** `dbcluster init`. Only the API key goes to standard output. @throws DbClusterError `CONFLICT` on a used machine, `CONFIG_INVALID` */
export const init = async (options: InitOptions, environment: SetupEnvironment): Promise<void> => {
  const { address, app, set } = options
  checkAppName(app)
  const target = new Target({ role: 'node', setup: 'init', directory: environment.directory }, options)
  if (!(await target.checkUnused()) && existsSync(target.configFile)) throw wasNode(target.configFile)
  const machine = new Machine(target, options, environment.programs)
  const own = [
    ...(await machineSettings(target, address, set)),
    ...httpSettings('node', options, environment.directory),
  ]
  const backups = await askBackups(options, target, environment.directory)
  const text = renderConfig(target, [...own, ...NETWORK_SETTINGS, ...backups.settings], set)
  const { config } = loadNodeConfig({ text, directory: '/' })
  if (config.discovery.bootstrapPeers.length > 0)
    throw new DbClusterError('CONFIG_INVALID', 'a new network has no bootstrap peers', { hint: 'use `dbcluster join`' })

  await offerRqlite(text, options, environment)
  await machine.stopService()
  await target.write(async () => {
    await createKeys(target)
    await target.install(text, backups.secrets)
  })
  const asUser = await machine.check()
  process.stderr.write('Founding the network\n')
  const key = await foundNetwork(target, { app, asUser }, environment)
  await machine.start()

  process.stderr.write(`\nThe API key of the app ${app}, with the scope write. Store it now: it is not shown again.\n`)
  process.stdout.write(`${key}\n`)
  if (BACKUP_KEY in backups.secrets)
    process.stderr.write(
      `Keep a copy of ${target.keyFile(BACKUP_KEY)} elsewhere: no backup can be restored without it.\n`,
    )
  process.stderr.write(nextSteps('node', { app, missingNodes: config.database.replicationFactor - 1 }))
}

const createKeys = async (target: Target): Promise<void> => {
  const [networkKeyFile, clusterKeyFile] = [target.keyFile('network.key'), target.keyFile('cluster.key')]
  // The network key is written last. Without it, an earlier attempt has ended before anything used the other key.
  if (!existsSync(networkKeyFile)) await rm(clusterKeyFile, { force: true })
  const logger = onWarnings()
  await loadOrCreateKeys({ networkKeyFile, clusterKeyFile, bootstrapPeers: [], firstStart: true, logger })
  await loadOrCreateIdentity(target.keyFile('identity.key'), logger)
}

const wasNode = (configFile: string): DbClusterError =>
  new DbClusterError('CONFLICT', `${configFile} exists, so this machine has been a node of a network`, {
    hint: 'to return to that network, run `dbcluster invite` on another node, and the line that it prints here. To found a new one, move the file away',
  })
