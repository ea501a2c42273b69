import { DbClusterError } from '@dbcluster/protocol/client'
import { fileError } from './file-error.js'
import type { MigrationSource } from './tool-order.js'
import { isToolFile, listedByJournal, listedByPrisma, sortedByDate } from './tool-order.js'

/** One migration. */
export interface Migration {
  /** Databases record it, without `.sql`. It must never change. */
  readonly name: string
  /** Any number of statements. */
  readonly sql: string
}

/**
 * Migrations in their order; or the contents of files by their paths, which are sorted as their tool does. The files may include
 * Drizzle's `meta/_journal.json` and Prisma's `migration_lock.toml`.
 */
export type MigrationsInput = readonly Migration[] | Readonly<Record<string, string | Uint8Array>>

const MIGRATIONS_MAX = 10_000
const NAME_MAX_CHARS = 255

/** The files of golang-migrate, Diesel, Postgrator, yoyo and Flyway that undo a migration, and folders of such files. */
const DOWN =
  /(?:^|[./])(?:down|undo|rollback|revert)(?:\.[^/]*)?\.sql$|(?:^|\/)(?:U\d[\d._]*__|(?:down|undo|rollback|revert)\/)[^/]*$/i
/** These go up, whatever else their names say. */
const UP = /\.up\.sql$|(?:^|\/)\d+\.do\.[^/]*$/i
/** Prisma, Drizzle and Diesel have a folder for each migration. */
const IN_FOLDER = /\/(?:migration|up)\.sql$/i
/** `0002`, `20261217103000`, `2026-12-17-103000`, or Flyway's `V1_2`. */
const VERSION = /^V?(\d+(?:[._-]\d+)*)/i
const UNDO_WORD = /(?<![a-z])(?:down|downgrade|undo|rollback|revert)(?![a-z])/i
/** What file managers and people add to the name of a copy. */
const COPY_SUFFIX = /^(?:[ (]|[-_.](?:copy|old|bak|backup|orig)\b)/i

/**
 * The migrations of an input in their order, and the files that undo one or that their tool does not run.
 * @throws DbClusterError `FILE_INVALID`, `INVALID_REQUEST`; TypeError for an input of another type
 */
export const sourcesOf = (
  input: MigrationsInput,
): { readonly sources: readonly MigrationSource[]; readonly skipped: readonly string[] } => {
  if (typeof input !== 'object' || input === null || input instanceof Map)
    throw new TypeError('pass an array of { name, sql }, or an object with the contents of files by their paths')
  const entries = isList(input) ? input.map(({ name, sql }) => [name, sql] as const) : Object.entries(input)
  if (entries.length > MIGRATIONS_MAX) {
    throw new DbClusterError('INVALID_REQUEST', `there are ${entries.length} migrations, more than ${MIGRATIONS_MAX}`, {
      hint: 'pass only the files of one schema',
    })
  }
  const all = entries.map(([file, content], at) => toSource(file, content, at))
  const files = new Set(all.map(({ file }) => file).filter((file) => !isToolFile(file)))
  const listed = isList(input) ? undefined : (listedByJournal(all) ?? listedByPrisma(all))
  const sources = listed ?? all.filter(({ file }) => files.has(file) && !isDown(file, files))
  checkNames(sources)
  const used = new Set(sources.map(({ file }) => file))
  const skipped = [...files].filter((file) => !used.has(file))
  if (isList(input) || listed !== undefined) return { sources, skipped }
  checkNumbers(sources)
  return { sources: sortedByDate(sources) ?? sorted(sources), skipped }
}

/** The name that databases record for a file: without its folder and extension, or the name of its own folder. */
export const nameOf = (file: string): string =>
  withSlashes(file)
    .replace(IN_FOLDER, '')
    .replace(/^.*\//s, '')
    .replace(/(?:\.up)?\.sql$/i, '')
    // macOS may list a name with its accents as characters of their own.
    .normalize()

const isList = (input: MigrationsInput): input is readonly Migration[] => Array.isArray(input)

const withSlashes = (file: string): string => file.replaceAll('\\', '/')

const toSource = (file: unknown, content: unknown, at: number): MigrationSource => {
  if (typeof file !== 'string') throw new TypeError(`migration ${at} has no name`)
  if (typeof content !== 'string' && !ArrayBuffer.isView(content)) throw new TypeError(`${file} has no SQL text`)
  return { name: nameOf(file), file, content: content as string | Uint8Array }
}

/** `0003_scale_down.sql` is a migration of its own, unless the file that it would undo is there. */
const isDown = (file: string, files: ReadonlySet<string>): boolean => {
  const [, base, dash, extension] = /^(.*)([-_])(?:down|downgrade|undo|rollback|revert)(\.sql)$/is.exec(file) ?? []
  const hasPartner =
    base !== undefined &&
    ['', `${dash}up`, `${dash}UP`, `${dash}upgrade`].some((up) => files.has(base + up + extension))
  return !UP.test(withSlashes(file)) && (hasPartner || DOWN.test(withSlashes(file)))
}

const checkNames = (sources: readonly MigrationSource[]): void => {
  const files = new Map<string, string>()
  for (const { name, file } of sources) {
    if (name === '' || name.length > NAME_MAX_CHARS)
      throw fileError({ file }, `the name has ${name.length} characters`, `use 1 to ${NAME_MAX_CHARS}`)
    const other = files.get(name)
    if (other !== undefined) throw fileError({ file }, `it has the same name as ${other}`, 'rename or remove one')
    files.set(name, file)
  }
}

/** After a merge, two migrations may have one number. But the second file may also undo the first one, or be its copy. */
const checkNumbers = (sources: readonly MigrationSource[]): void => {
  // The 2 in `0001_2fa` belongs to the title.
  const numberOf = (source: MigrationSource): string =>
    sortKeyOf({ ...source, name: source.name.replace(/[._-]\d+[a-z].*/is, '') })
  const byNumber = new Map<string, MigrationSource[]>()
  for (const source of sources) byNumber.set(numberOf(source), [...(byNumber.get(numberOf(source)) ?? []), source])
  for (const source of sources) {
    const { name } = source
    const undoes = UNDO_WORD.test(name)
    const isCopyOf = (other: MigrationSource): boolean =>
      name.startsWith(other.name) && COPY_SUFFIX.test(name.slice(other.name.length))
    const other = byNumber.get(numberOf(source))?.find((one) => one !== source && (undoes || isCopyOf(one)))
    if (other === undefined) continue
    const cause = `it has the number of ${other.file}, and seems to ${undoes ? 'undo it' : 'be its copy'}`
    throw fileError(
      { file: source.file },
      cause,
      'move it out of the folder, or give it a number of its own if it is to run',
    )
  }
}

const sorted = (sources: readonly MigrationSource[]): readonly MigrationSource[] =>
  sources
    .map((source) => ({ source, key: `${sortKeyOf(source)} ${source.name}` }))
    .sort((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ source }) => source)

/** With all numbers padded to one length, the order of the texts is that of the numbers, in any locale. */
const sortKeyOf = ({ name, file }: MigrationSource): string => {
  const version = VERSION.exec(name)?.[1]
  if (version !== undefined) return version.replace(/\d+/g, (digits) => digits.padStart(32, '0')).replace(/\D/g, '.')
  throw fileError(
    { file },
    'the name does not begin with a number, so its place in the order is unknown',
    'name it like 0001_create_users.sql, or move it out of the folder if it is no migration',
  )
}
