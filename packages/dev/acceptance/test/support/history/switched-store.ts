import { mkdir, mkdtemp, readdir, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A directory for backups that a test can take away from the nodes. */
export interface SwitchedStore {
  /** The setting that gives it to a node. */
  readonly set: string
  /** Full paths of the entries whose keys match, sorted. */
  files(key: RegExp): Promise<readonly string[]>
  /** All reads and writes of the nodes fail during the work. */
  downDuring<T>(work: () => Promise<T>): Promise<T>
  remove(): Promise<void>
}

/** The nodes get a link, which leads to a plain file while the store is down. Permissions would not stop root. */
export const createSwitchedStore = async (): Promise<SwitchedStore> => {
  const folder = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  const [link, up, down] = [join(folder, 'store'), join(folder, 'up'), join(folder, 'down')]
  const switchTo = async (target: string): Promise<void> => {
    await symlink(target, `${link}.next`)
    await rename(`${link}.next`, link)
  }
  await Promise.all([mkdir(up), writeFile(down, ''), switchTo(up)])
  return {
    set: `backup.directory=${link}`,
    files: async (key) =>
      (await readdir(up, { recursive: true }))
        .filter((path) => key.test(path))
        .map((path) => join(up, path))
        .sort(),
    downDuring: async (work) => {
      await switchTo(down)
      return work().finally(() => switchTo(up))
    },
    remove: () => rm(folder, { recursive: true }),
  }
}
