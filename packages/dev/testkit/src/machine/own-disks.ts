import { execFile, spawnSync } from 'node:child_process'
import { realpathSync } from 'node:fs'
import { mkdir, statfs, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { eventually } from '../eventually.js'
import { REPOSITORY } from '../repository.js'

const run = promisify(execFile)

/** Where SQLite puts temporary files, unless its environment names a directory. */
const SQLITE_TMP = '/var/tmp'
const TEMPORARY_BYTES = 256 * 1024 * 1024

/** A file system in memory that a test has mounted. */
export class OwnDisk {
  readonly path: string
  readonly #bytes: number

  private constructor(path: string, bytes: number) {
    this.path = path
    this.#bytes = bytes
  }

  /** @param path must not exist. @throws Error where the machine allows no mounts */
  static async mount(path: string, bytes: number): Promise<OwnDisk> {
    await mkdir(path)
    await run('mount', ['-t', 'tmpfs', '-o', `size=${Math.ceil(bytes)},mode=700`, 'none', path])
    return new OwnDisk(path, Math.ceil(bytes))
  }

  /** Leaves only so much room. It shrinks the file system, because a file that filled it would take that much memory. */
  async fill(freeBytes: number): Promise<void> {
    // The system refuses if files have grown in between.
    await eventually(`${this.path} is full`, async () => {
      const { blocks, bfree, bsize } = await statfs(this.path)
      if (blocks === bfree) await writeFile(join(this.path, 'filler'), '.')
      // The size 0 would mean no limit.
      await this.#resize(Math.max(1, blocks - bfree) * bsize + freeBytes)
      return true
    })
  }

  /** Gives it its first size again. */
  free(): Promise<unknown> {
    return this.#resize(this.#bytes)
  }

  /** It vanishes with the last process that uses it. */
  unmount(): Promise<unknown> {
    return run('umount', ['--lazy', this.path])
  }

  #resize(bytes: number): Promise<unknown> {
    return run('mount', ['-o', `remount,size=${bytes}`, this.path])
  }
}

/** The file systems of one node. */
export interface OwnDisks {
  /** The test makes this the node's data directory. */
  readonly data: OwnDisk
  readonly temporary: OwnDisk
  /** Runs the node in its own mount namespace, where `temporary` is the temporary directory of all its processes. */
  readonly launcher: readonly string[]
}

/** Mounts them in a new folder. @throws Error where {@link whyNoOwnDisks} gives a reason */
export const mountOwnDisks = async (folder: string, dataBytes: number): Promise<OwnDisks> => {
  await mkdir(folder, { recursive: true })
  const data = await OwnDisk.mount(join(folder, 'data'), dataBytes)
  const temporary = await OwnDisk.mount(join(folder, 'tmp'), TEMPORARY_BYTES)
  const script = `mount --bind "$0" ${SQLITE_TMP} && TMPDIR=${SQLITE_TMP} exec "$@"`
  return {
    data,
    temporary,
    launcher: ['unshare', '--mount', '--propagation=private', 'sh', '-c', script, temporary.path],
  }
}

/** Why nodes cannot have their own disks on this machine; undefined if they can. */
export const whyNoOwnDisks = (): string | undefined => {
  const hidden = [tmpdir(), REPOSITORY].find((path) => `${realpathSync(path)}/`.startsWith(`${SQLITE_TMP}/`))
  if (hidden !== undefined) return `a node with its own ${SQLITE_TMP} would not see ${hidden}`
  const trial = spawnSync('unshare', ['--mount', '--propagation=private', 'mount', '-t', 'tmpfs', 'none', SQLITE_TMP])
  return trial.status === 0 ? undefined : 'mounts need root, and the programs unshare and mount'
}
