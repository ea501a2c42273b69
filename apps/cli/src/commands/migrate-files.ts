import { readdir, readFile, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { type Migrations, prepareMigrations } from '@dbcluster/client'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { formatBytes } from './units.js'

/** The migrations of a folder. */
export interface MigrationFolder {
  readonly migrations: Migrations
  /** SQL files that are not applied: those that undo a migration, and those of other folders in it. */
  readonly skipped: readonly string[]
}

/** All files are in memory at once. */
const FOLDER_MAX_BYTES = 256 * 1024 * 1024
const SQL_FILE = /\.sql$/i
/** The file of a migration that has a folder of its own, as Prisma, Drizzle and Diesel write it. */
const OF_OWN_FOLDER = /^(?:migration|up)\.sql$/i
const LAYOUT_HINT = 'name the folder that has files such as 0001_create_users.sql, or folders with a migration.sql'

/**
 * Reads and checks the migrations of a folder.
 * @param directory where the command was typed
 * @throws DbClusterError `INVALID_REQUEST` if it cannot be read or has none, `FILE_INVALID`
 */
export const readMigrationFolder = async (directory: string, given: string): Promise<MigrationFolder> => {
  const folder = resolve(directory, given)
  const unreadable =
    (path: string) =>
    (cause: NodeJS.ErrnoException): never => {
      const why = { ENOENT: 'it does not exist', ENOTDIR: 'it is no folder' }[String(cause.code)] ?? cause.message
      const message = `${join(given, path)} cannot be read: ${why}`
      throw new DbClusterError('INVALID_REQUEST', message, { hint: LAYOUT_HINT, cause })
    }
  // Editors and macOS leave hidden files such as ._0001_users.sql.
  const namesIn = async (path: string): Promise<readonly string[]> =>
    (await readdir(join(folder, path)).catch(unreadable(path))).filter((name) => !name.startsWith('.')).sort()
  const statOf = (path: string) => stat(join(folder, path)).catch(unreadable(path))

  const paths: string[] = []
  const others: string[] = []
  for (const name of await namesIn('')) {
    if ((await statOf(name)).isDirectory()) {
      for (const inner of (await namesIn(name)).filter((one) => SQL_FILE.test(one)))
        (OF_OWN_FOLDER.test(inner) ? paths : others).push(`${name}/${inner}`)
    } else if (SQL_FILE.test(name)) paths.push(name)
  }
  const files: Record<string, Uint8Array> = {}
  let bytes = 0
  for (const path of paths) {
    const { size } = await statOf(path)
    bytes += size
    checkSize(path, size, bytes)
    files[path] = await readFile(join(folder, path)).catch(unreadable(path))
  }
  const migrations = await prepareMigrations(files)
  if (migrations.list.length > 0) return { migrations, skipped: [...migrations.skipped, ...others] }
  throw new DbClusterError('INVALID_REQUEST', `${given} has no migrations`, { hint: LAYOUT_HINT })
}

const checkSize = (path: string, fileBytes: number, allBytes: number): void => {
  if (fileBytes <= LIMITS.requestMaxBytes && allBytes <= FOLDER_MAX_BYTES) return
  const limits = `a file may have ${formatBytes(LIMITS.requestMaxBytes)}, and all together ${formatBytes(FOLDER_MAX_BYTES)}`
  throw new DbClusterError('FILE_INVALID', `${path} has ${formatBytes(fileBytes)}: ${limits}`, {
    hint: 'split the file; a dump is for `dbcluster db import`',
  })
}
