import { execFile } from 'node:child_process'
import { copyFile, mkdir, mkdtemp, rename, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)
const IMAGE_BYTES = 48 * 1024 * 1024

/** An ext4 file system in a file. The file has what a real disk has: not what the system still holds in memory. */
export interface PowerDisk {
  readonly path: string
  /** Remembers what a power cut would leave at this moment. */
  cutPower(): Promise<void>
  /** Goes back to what the last cut left. No process may use the disk. */
  restorePower(): Promise<void>
  dispose(): Promise<void>
}

/** @returns undefined where the machine allows no mounts */
export const mountPowerDisk = async (): Promise<PowerDisk | undefined> => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-power-'))
  const [image, left, path] = [join(directory, 'disk.img'), join(directory, 'left.img'), join(directory, 'disk')]
  const mount = (): Promise<unknown> => run('mount', ['-o', 'loop', image, path])
  const unmount = (): Promise<unknown> => run('umount', ['--lazy', path])
  const remove = (): Promise<void> => rm(directory, { recursive: true, force: true })
  try {
    await writeFile(image, '')
    await truncate(image, IMAGE_BYTES)
    await mkdir(path)
    await run('mkfs.ext4', ['-q', image])
    await mount()
  } catch {
    await remove()
    return undefined
  }
  return {
    path,
    cutPower: () => copyFile(image, left),
    restorePower: async () => {
      await unmount()
      await rename(left, image)
      await mount()
    },
    dispose: () => unmount().then(remove),
  }
}
