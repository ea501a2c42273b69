import { existsSync } from 'node:fs'
import { chmod, mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { DbClusterError, type JoinRole } from '@dbcluster/protocol'
import { LOCK_FILE, lockDataDirectory, writeFileAtomic } from '@dbcluster/runtime'
import { configuredDataDir, SYSTEM_DATA_DIR, systemConfigOf } from '../connection/system-paths.js'

/** The options that `init` and `join` share. */
export interface SetupOptions {
  readonly dataDir?: string
  readonly config?: string
  readonly set: readonly string[]
  /** `--no-service` */
  readonly service: boolean
  /** `--no-doctor` */
  readonly doctor: boolean
  /** Absent: a terminal asks. */
  readonly installRqlite?: boolean
}

/** Is in the data directory from the first file of a setup until its end, and names that setup. */
const UNFINISHED = 'setup-unfinished'

/** What a file system, or a node that has not found its keys, leaves in a directory. */
const LEFTOVERS: ReadonlySet<string> = new Set(['lost+found', LOCK_FILE])

/** The files of one node or gateway that is being set up. A setup that has failed can be repeated on them. */
export class Target {
  readonly role: JoinRole
  readonly dataDir: string
  readonly configFile: string
  /** Such as `init`. Only the same setup may continue with the keys of an unfinished one. */
  readonly #setup: string

  /** @throws DbClusterError `CONFIG_INVALID` */
  constructor(
    init: { readonly role: JoinRole; readonly setup: string; readonly directory: string },
    options: SetupOptions,
  ) {
    const { role, directory } = init
    const isRoot = process.getuid?.() === 0
    this.role = role
    this.dataDir = resolve(directory, options.dataDir ?? (isRoot ? SYSTEM_DATA_DIR : 'data'))
    this.configFile = resolve(directory, options.config ?? (isRoot ? systemConfigOf(role) : `${role}.yaml`))
    this.#setup = init.setup
  }

  /** The path of a file in the folder `keys`. */
  keyFile(name: string): string {
    return join(this.dataDir, 'keys', name)
  }

  /**
   * Changes nothing.
   * @returns whether an earlier attempt of the same setup has begun here
   * @throws DbClusterError `CONFLICT` if the directory or the configuration belongs to something else
   */
  async checkUnused(): Promise<boolean> {
    const { dataDir, configFile } = this
    const earlier = await readFile(join(dataDir, UNFINISHED), 'utf8').catch(() => undefined)
    if (earlier === this.#setup) return true
    const isAbandoned = earlier !== undefined && !existsSync(this.keyFile('network.key'))
    const names =
      existsSync(dataDir) && !isAbandoned ? await readdir(dataDir).catch((cause: Error) => this.#unusable(cause)) : []
    const found = names.filter((name) => !LEFTOVERS.has(name)).sort()
    if (found.length > 0)
      throw new DbClusterError('CONFLICT', `${dataDir} is in use: it has ${found.slice(0, 5).join(', ')}`, {
        hint: 'nothing was changed. Name an empty directory with --data-dir, or stop what runs there and move the directory away',
      })
    const configured = this.role === 'node' ? configuredDataDir(configFile) : undefined
    if (configured !== undefined && configured !== dataDir)
      throw new DbClusterError('CONFLICT', `${configFile} belongs to a node with its data in ${configured}`, {
        hint: 'nothing was changed. If that node has lost its data, name its directory with --data-dir. Else move the file away',
      })
    return false
  }

  /** Marks the directory as unfinished, and keeps nodes and other setups out while `write` runs. @throws DbClusterError `DATA_DIR_LOCKED` */
  async write<T>(write: () => Promise<T>): Promise<T> {
    for (const path of [this.dataDir, this.configFile])
      await makePassable(dirname(path)).catch((cause: Error) => this.#unusable(cause))
    const lock = await lockDataDirectory(this.dataDir)
    try {
      await this.checkUnused()
      await writeFileAtomic(join(this.dataDir, UNFINISHED), this.#setup)
      return await write()
    } finally {
      await lock.release()
    }
  }

  /** Writes the secret files, and the configuration last. */
  async install(config: string, secrets: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(secrets)) await this.#replace(this.keyFile(name), text)
    await this.#replace(this.configFile, config)
    process.stderr.write(`Wrote ${this.configFile}\n`)
  }

  /** From now on, `init` and `join` refuse the directory. */
  async finish(): Promise<void> {
    await rm(join(this.dataDir, UNFINISHED))
  }

  /** A file that differs is kept beside the new one: backups may have been encrypted with an earlier key. */
  async #replace(file: string, text: string): Promise<void> {
    const old = await readFile(file, 'utf8').catch(() => text)
    const aside = `${file}.${Date.now()}.old`
    try {
      if (old !== text) await writeFileAtomic(aside, old)
      await writeFileAtomic(file, text)
    } catch (cause) {
      this.#unusable(cause as Error)
    }
    if (old !== text) process.stderr.write(`The earlier ${file} is now ${aside}\n`)
  }

  #unusable(cause: Error): never {
    throw new DbClusterError('CONFIG_INVALID', cause.message, {
      hint: 'run the command as root, or name places that you may write to with --data-dir and --config',
      cause,
    })
  }
}

/** Makes the missing folders of a path. The user of the service must be able to pass through them, whatever the umask. */
const makePassable = async (folder: string): Promise<void> => {
  if (existsSync(folder)) return
  await makePassable(dirname(folder))
  await mkdir(folder, { recursive: true })
  await chmod(folder, 0o755)
}
