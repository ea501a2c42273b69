import { execFile, type SpawnOptions } from 'node:child_process'
import { existsSync } from 'node:fs'
import { chmod, chown, readFile, realpath } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { DbClusterError } from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'
import { SYSTEM_DATA_DIR } from '../connection/system-paths.js'
import type { SetupOptions, Target } from './target.js'

const USER = 'dbcluster'
const UNITS = '/etc/systemd/system'
/** Where systemd looks for the programs of a service (systemd.exec(5)). */
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
/** What `ProtectHome=` and `PrivateTmp=` hide from the units. `ReadWritePaths=` does not bring it back. */
const HIDDEN = ['/home', '/root', '/run/user', '/tmp', '/var/tmp']

/**
 * The service of a target, if this command may install one.
 * @param command the program of this command, in the folder `dist` of its package
 * @returns otherwise the reason, for people
 * @throws DbClusterError `CONFIG_INVALID` if the service could not find its programs or its data directory
 */
export const findService = (target: Target, options: SetupOptions, command: string): Service | string => {
  if (!options.service) return 'because of --no-service'
  if (options.config !== undefined) return 'because of --config'
  if (!existsSync('/run/systemd/system')) return 'because this machine does not run systemd'
  if (process.getuid?.() !== 0) return 'because only root may'
  requireVisible(target.dataDir, '--data-dir')
  const name = `dbcluster-${target.role}`
  const unitFile = join(dirname(command), '..', `${name}.service`)
  const isFound = (program: string): boolean =>
    PATH.split(delimiter).some((folder) => existsSync(join(folder, program)))
  if (existsSync(unitFile) && isFound('node') && isFound(name)) return new Service(target, name, unitFile)
  throw new DbClusterError('CONFIG_INVALID', `a service would not find node and ${name} in ${PATH}`, {
    hint: 'install Node.js for the whole system, and dbcluster with `npm install --global`; or add --no-service',
  })
}

/** `doctor` runs outside the unit, and would pass. @throws DbClusterError `CONFIG_INVALID` if the units hide the directory */
export const requireVisible = (directory: string, option: string): void => {
  const hidden = HIDDEN.find((folder) => `${directory}/`.startsWith(`${folder}/`))
  if (hidden === undefined) return
  throw new DbClusterError('CONFIG_INVALID', `a service would not see ${directory}, because its unit hides ${hidden}`, {
    hint: `no service was started. Name another place with ${option}, such as one in /srv, or add --no-service`,
  })
}

/** The systemd service of a node or a gateway. Each step can be repeated. */
export class Service {
  readonly name: string
  readonly #target: Target
  readonly #unitFile: string

  constructor(target: Target, name: string, unitFile: string) {
    this.name = name
    this.#target = target
    this.#unitFile = unitFile
  }

  /** The service of a node that has lost its directory restarts for ever, and would start on half of the new files. */
  async stop(): Promise<void> {
    if (existsSync(join(UNITS, `${this.name}.service`))) await run('systemctl', 'stop', this.name)
  }

  /** Makes the user of the service, and gives it the files. @returns how to start a program as the service would run */
  async handOver(): Promise<SpawnOptions> {
    const { dataDir, configFile } = this.#target
    const account = ['--system', '--user-group', '--home-dir', SYSTEM_DATA_DIR, '--shell', '/usr/sbin/nologin', USER]
    await run('id', USER).catch(() => run('useradd', ...account))
    const [uid, gid] = [Number(await run('id', '-u', USER)), Number(await run('id', '-g', USER))]
    await run('chown', '-R', `${uid}:${gid}`, await realpath(dataDir))
    await chmod(dataDir, 0o700)
    // It may have secrets, such as the URL of a webhook.
    await chown(configFile, 0, gid)
    await chmod(configFile, 0o640)
    return { uid, gid, cwd: '/', env: { PATH, NODE_ENV: 'production' } }
  }

  /** Installs and enables the unit, and returns when it is ready. @param writable the directories that it writes to */
  async start(writable: readonly string[]): Promise<void> {
    const unit = join(UNITS, `${this.name}.service`)
    await writeFileAtomic(unit, await readFile(this.#unitFile), { mode: 0o644 })
    await run('mkdir', '-p', '-m', '755', `${unit}.d`)
    await writeFileAtomic(`${unit}.d/paths.conf`, dropIn(this.#target.dataDir, writable), { mode: 0o644 })
    await run('systemctl', 'daemon-reload')
    await run('systemctl', 'enable', '--now', this.name).catch(async (cause: unknown) => {
      const log = await run('journalctl', '--unit', this.name, '--output', 'cat', '--lines', '15')
      throw new DbClusterError('CONFIG_INVALID', `the service ${this.name} did not start:\n${log}`, {
        hint: 'correct this, and run the same command again',
        cause,
      })
    })
    process.stderr.write(`Started the service ${this.name}\n`)
  }
}

/**
 * Lets a unit write to directories; "-" lets it start without them. Also gives it the keys that root has written since its
 * last start, as the unit itself does for the default directory. The escapes are those of systemd.syntax(7), systemd.unit(5)
 * and systemd.service(5).
 */
export const dropIn = (dataDir: string, writable: readonly string[]): string => {
  const quote = (text: string): string => JSON.stringify(text).replaceAll('%', '%%')
  const keys = quote(join(dataDir, 'keys')).replaceAll('$', () => '$$')
  const lines = [
    '[Service]',
    ...(dataDir === SYSTEM_DATA_DIR ? [] : [`ExecStartPre=-+/bin/chown -R ${USER}: ${keys}`]),
    ...writable.map((path) => `ReadWritePaths=${quote(`-${path}`)}`),
  ]
  return `${lines.join('\n')}\n`
}

const run = async (program: string, ...args: readonly string[]): Promise<string> => {
  const { stdout } = await promisify(execFile)(program, args, { env: { PATH } }).catch((cause: Error) => {
    throw new DbClusterError('CONFIG_INVALID', cause.message.trim(), {
      hint: 'correct this and run the same command again, or add --no-service',
      cause,
    })
  })
  return stdout.trim()
}
