import { readdir, readFile, stat } from 'node:fs/promises'
import { join, posix, resolve } from 'node:path'
import { type Migrations, prepareMigrations } from '@dbcluster/client'
import { DbClusterError, LIMITS } from '@dbcluster/protocol/client'
import { formatBytes } from '../../terminal/units.js'

/** The migrations of a folder. */
export interface MigrationFolder {
  readonly migrations: Migrations
  /** SQL files that are not applied: rollback scripts, files that a tool such as Drizzle would not run, and paths that do not match `MIGRATION`. */
  readonly skipped: readonly string[]
}

/** Limits the total size of the migration files, because they are all held in memory at once. */
const FOLDER_MAX_BYTES = 256 * 1024 * 1024
const SQL_FILE = /\.sql$/i
/** Matches migration paths: any top-level file; `DIR/migration.sql` or `DIR/up.sql` (Prisma, Drizzle, Diesel); Flyway files at any depth. */
const MIGRATION = /^[^/]*$|^[^/]*\/(?:migration|up)\.sql$|\/(?:V\d[\d._]*|R)__[^/]*$/i
/** The files that Drizzle and Prisma use to decide which migrations run, and in which order. */
const TOOL_FILES = ['meta/_journal.json', 'migration_lock.toml']
const PROGRAM = /^V?\d[^/]*\.(?:go|[cm]?[jt]s|py|rb|java|kt|php|sh)$/i
/** Limits how deep subfolders are searched, because symbolic links may form a cycle. */
const DEPTH_MAX = 5
const LAYOUT_HINT = 'name the folder that has files such as 0001_create_users.sql, or folders with a migration.sql'

/**
 * Reads and checks the migrations in the folder `given`. A relative path is resolved against `directory`.
 * @throws DbClusterError `INVALID_REQUEST` if the folder cannot be read or has no migrations; `FILE_INVALID`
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
  // Skip hidden files, because editors and macOS leave files such as ._0001_users.sql behind.
  const namesIn = async (path: string): Promise<readonly string[]> =>
    (await readdir(join(folder, path)).catch(unreadable(path))).filter((name) => !name.startsWith('.')).sort()
  const statOf = (path: string) => stat(join(folder, path)).catch(unreadable(path))

  const filesIn = async (path: string, depth: number): Promise<readonly string[]> => {
    const found: (readonly string[])[] = []
    for (const name of await namesIn(path)) {
      const inner = posix.join(path, name)
      if (!(await statOf(inner)).isDirectory()) found.push([inner])
      else if (depth < DEPTH_MAX && name !== 'node_modules') found.push(await filesIn(inner, depth + 1))
    }
    return found.flat()
  }

  const all = await filesIn('', 0)
  refusePrograms(all)
  const paths = all.filter((path) => (SQL_FILE.test(path) && MIGRATION.test(path)) || TOOL_FILES.includes(path))
  const others = all.filter((path) => SQL_FILE.test(path) && !MIGRATION.test(path))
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

/** Throws if a migration is written in a language such as Go or Python. It cannot just be skipped, because later SQL files may depend on it. */
const refusePrograms = (paths: readonly string[]): void => {
  const program = paths.find((path) => PROGRAM.test(path))
  if (program === undefined) return
  throw new DbClusterError('FILE_INVALID', `${program} is a program, and only SQL migrations can be applied`, {
    hint: 'write it as a .sql file, or move it out of the folder',
  })
}

const checkSize = (path: string, fileBytes: number, allBytes: number): void => {
  if (fileBytes <= LIMITS.requestMaxBytes && allBytes <= FOLDER_MAX_BYTES) return
  const limits = `a file may have ${formatBytes(LIMITS.requestMaxBytes)}, and all together ${formatBytes(FOLDER_MAX_BYTES)}`
  throw new DbClusterError('FILE_INVALID', `${path} has ${formatBytes(fileBytes)}: ${limits}`, {
    hint: 'split the file; a dump is for `dbcluster db import`',
  })
}
