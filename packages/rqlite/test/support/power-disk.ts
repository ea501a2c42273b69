import { execFile } from 'node:child_process'
import { closeSync, fsyncSync, openSync, readdirSync, readFileSync, statSync, writeFileSync, writeSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)
const IMAGE_BYTES = 256 * 1024 * 1024
const PAGE_BYTES = 4_096

/** An ext4 file system in a file. The file has what a real disk has: not what the system still holds in memory. */
export interface PowerDisk {
  readonly path: string
  /**
   * Remembers what a power cut would leave at this moment. No process may be syncing.
   * @param isWritten decides for each unsynced page, and once for all changes of names, whether the system had written it. @default none
   */
  cutPower(isWritten?: () => boolean): Promise<void>
  /** Goes back to what the last cut left, as after another boot. No process may use the disk. */
  restorePower(): Promise<void>
  dispose(): Promise<void>
}

/** @returns undefined where the machine allows no mounts */
export const mountPowerDisk = async (): Promise<PowerDisk | undefined> => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-power-'))
  const [image, left, path] = [join(directory, 'disk.img'), join(directory, 'left.img'), join(directory, 'disk')]
  // No timer may commit the journal while the image is copied.
  const mount = (): Promise<unknown> => run('mount', ['-o', 'loop,commit=600,noinit_itable', image, path])
  const unmount = (): Promise<unknown> => run('umount', ['--lazy', path])
  const remove = (): Promise<void> => rm(directory, { recursive: true, force: true })
  try {
    await writeFile(image, '')
    await truncate(image, IMAGE_BYTES)
    await mkdir(path)
    await run('mkfs.ext4', [
      '-q',
      '-b',
      `${PAGE_BYTES}`,
      '-I',
      '256',
      '-J',
      'size=4',
      '-E',
      'lazy_itable_init=1',
      image,
    ])
    await mount()
  } catch {
    await remove()
    return undefined
  }
  let cut = { cached: new Map<string, Buffer>(), isWritten: (): boolean => false }
  return {
    path,
    cutPower: async (isWritten = () => false) => {
      // The sync of a new file commits the journal, and with it the names of all files.
      if (isWritten()) writeFileSync(join(path, `commit-${performance.now()}`), '', { flush: true })
      cut = { cached: eachFile(path, (file) => readFileSync(file)), isWritten }
      await run('cp', ['--sparse=always', image, left])
    },
    restorePower: async () => {
      await unmount()
      await rename(left, image)
      await mount()
      eachFile(path, (file, key) => addPages(file, cut.cached.get(key), cut.isWritten))
      eachFile(path, changeBoot)
    },
    dispose: () => unmount().then(remove),
  }
}

/** The results by a key that a file keeps when it is renamed. */
const eachFile = <T>(path: string, work: (file: string, key: string) => T): Map<string, T> => {
  const results = new Map<string, T>()
  for (const name of readdirSync(path, { recursive: true, encoding: 'utf8' }).sort()) {
    try {
      const found = statSync(join(path, name), { bigint: true })
      const key = `${found.ino} ${found.birthtimeNs}`
      if (found.isFile() && !results.has(key)) results.set(key, work(join(path, name), key))
    } catch (error) {
      // The host runs on until its next sync.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
  }
  return results
}

const addPages = (file: string, cached: Buffer | undefined, isWritten: () => boolean): void => {
  const stored = readFileSync(file)
  if (cached === undefined || cached.equals(stored)) return
  const descriptor = openSync(file, 'r+')
  for (let at = 0; at < cached.length; at += PAGE_BYTES) {
    const page = cached.subarray(at, at + PAGE_BYTES)
    if (!page.equals(stored.subarray(at, at + PAGE_BYTES)) && isWritten())
      writeSync(descriptor, page, 0, page.length, at)
  }
  fsyncSync(descriptor)
  closeSync(descriptor)
}

/** The machine of a test does not restart, so the records of the host get the id of another boot. */
const changeBoot = (file: string): void => {
  if (!/snapshot\.(un)?synced$/.test(file)) return
  writeFileSync(file, readFileSync(file, 'utf8').replace(/"boot":"[^"]*"/, '"boot":"earlier"'), { flush: true })
}
