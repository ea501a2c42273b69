import { type SpawnOptions, spawn } from 'node:child_process'
import { once } from 'node:events'
import { loadNodeConfig, type NodeConfig } from '@dbcluster/config'
import { DbClusterError } from '@dbcluster/protocol'
import type { Environment } from '../connection/choose-data-dir.js'
import { childEnvironment } from '../dev/child-environment.js'
import { findService, requireVisible, type Service } from './service.js'
import type { SetupOptions, Target } from './target.js'

/** Where the command was typed, and the programs of this installation. */
export interface SetupEnvironment extends Environment {
  /** Absolute paths. */
  readonly programs: { readonly command: string; readonly node: string }
}

/** The steps of a setup that run programs: with a service as its user, else as the user of this command. */
export class Machine {
  readonly #target: Target
  readonly #options: SetupOptions
  readonly #programs: SetupEnvironment['programs']
  /** Or the reason why there is none. */
  readonly #service: Service | string

  /** @throws DbClusterError `CONFIG_INVALID` if a service could not run */
  constructor(
    target: Target,
    options: SetupOptions,
    programs: SetupEnvironment['programs'],
    service = findService(target, options, programs.command),
  ) {
    this.#target = target
    this.#options = options
    this.#programs = programs
    this.#service = service
  }

  /** Call it before any file is written. */
  async stopService(): Promise<void> {
    if (typeof this.#service !== 'string') await this.#service.stop()
  }

  /**
   * Gives the files to the user of the node, and runs `dbcluster doctor` as that user.
   * @returns how to start a program as that user
   * @throws DbClusterError `CONFIG_INVALID` if a check fails
   */
  async check(): Promise<SpawnOptions> {
    const { role, configFile } = this.#target
    const store = typeof this.#service !== 'string' && role === 'node' ? storeDirectoryOf(configFile) : undefined
    if (store !== undefined) requireVisible(store, '--set backup.directory=DIR')
    const asUser =
      typeof this.#service === 'string' ? { env: childEnvironment(process.env) } : await this.#service.handOver()
    if (role !== 'node' || !this.#options.doctor) return asUser
    const args = [this.#programs.command, 'doctor', '--config', configFile]
    const doctor = spawn(process.execPath, args, { ...asUser, stdio: ['ignore', process.stderr, process.stderr] })
    const [code] = await once(doctor, 'exit').catch((cause: Error) => {
      throw new DbClusterError('CONFIG_INVALID', `the user of the node cannot run Node.js: ${cause.message}`, {
        hint: 'install Node.js for the whole system, not in a home directory',
        cause,
      })
    })
    if (code === 0) return asUser
    throw new DbClusterError('CONFIG_INVALID', 'this machine has not passed the checks, and no node was started', {
      hint: 'correct what has failed, and run the same command again',
    })
  }

  /** Starts the service, or prints how to start the program. Ends the setup. @returns whether the program runs */
  async start(): Promise<boolean> {
    const { role, configFile } = this.#target
    const service = this.#service
    if (typeof service === 'string') {
      const file = /^[\w./-]+$/.test(configFile) ? configFile : `'${configFile.replaceAll("'", `'\\''`)}'`
      process.stderr.write(
        `No service was installed, ${service}. Start it with:\n  dbcluster-${role} --config ${file}\n`,
      )
    } else {
      await service.start(role === 'node' ? writableOf(configFile) : [])
    }
    await this.#target.finish()
    return typeof service !== 'string'
  }
}

/** The directories that a node writes to. */
const writableOf = (file: string): readonly string[] =>
  [configOf(file).node.dataDir, storeDirectoryOf(file)].filter((directory) => directory !== undefined)

const storeDirectoryOf = (file: string): string | undefined => {
  const store = configOf(file).backup?.store
  return store !== undefined && 'directory' in store ? store.directory : undefined
}

const configOf = (file: string): NodeConfig => loadNodeConfig({ file, directory: '/' }).config
