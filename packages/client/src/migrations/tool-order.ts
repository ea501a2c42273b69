import { fileError } from './file-error.js'
import { migrationText } from './migration-text.js'

const JOURNAL = /(?:^|[/\\])_journal\.json$/
const PRISMA_LOCK = /(?:^|[/\\])migration_lock\.toml$/
const OF_PRISMA = /[/\\]migration\.sql$/i
const OF_DIESEL = /[/\\]up\.sql$/i
/** Drizzle's numbers have at least four digits. */
const DRIZZLE_NAME = /^\d{4,}_/
const DATE = /^\d{4}-?\d\d-?\d\d/

/** A migration before it is read. */
export interface MigrationSource {
  readonly name: string
  readonly file: string
  readonly content: string | Uint8Array
  /** Its time in Drizzle's journal. */
  readonly journalMs?: number | undefined
}

/** Whether a file describes the folder, and is no migration. */
export const isToolFile = (file: string): boolean => JOURNAL.test(file) || PRISMA_LOCK.test(file)

/**
 * The migrations that Drizzle's journal lists, in its order. Undefined if the folder is not Drizzle's.
 * @throws DbClusterError `FILE_INVALID`
 */
export const listedByJournal = (all: readonly MigrationSource[]): readonly MigrationSource[] | undefined => {
  const journal = all.find(({ file }) => JOURNAL.test(file))
  if (journal === undefined) return undefined
  const { file } = journal
  const entries = entriesOf(textOf(journal))
  if (entries === undefined) {
    if (!all.some(({ name }) => DRIZZLE_NAME.test(name))) return undefined
    throw fileError(
      { file },
      'it is no journal of Drizzle',
      'repair it: it is JSON with "entries" that each have a "tag"',
    )
  }
  const byName = new Map(all.map((source) => [source.name, source]))
  return entries.map(({ tag, when }) => {
    const source = byName.get(tag.normalize())
    if (source !== undefined) return { journalMs: when, ...source }
    throw fileError({ file }, `it lists ${tag}, and there is no such file`, 'bring the file back, or remove its entry')
  })
}

/** The migrations that Prisma runs. Undefined if the folder is not Prisma's. */
export const listedByPrisma = (all: readonly MigrationSource[]): readonly MigrationSource[] | undefined => {
  const folders = all.filter(({ file }) => OF_PRISMA.test(file))
  const hasLock = all.some((source) => PRISMA_LOCK.test(source.file) && /^provider\s*=/m.test(textOf(source)))
  return hasLock && folders.length > 0 ? byText(folders) : undefined
}

/** Prisma, Diesel and dbmate compare dates as text, so `20260103` follows `20260102090000`. Undefined for other files. */
export const sortedByDate = (sources: readonly MigrationSource[]): readonly MigrationSource[] | undefined => {
  if (!sources.some(({ name }) => DATE.test(name))) return undefined
  if (sources.every(({ file }) => OF_DIESEL.test(file)))
    return byText(sources, (name) => name.replaceAll('-', '').replace('_', ' '))
  const isOfDbmate = (source: MigrationSource): boolean => /^--\s*migrate:up/m.test(textOf(source))
  return sources.every(({ file }) => OF_PRISMA.test(file)) || sources.every(isOfDbmate) ? byText(sources) : undefined
}

const byText = (sources: readonly MigrationSource[], keyOf = (name: string) => name): readonly MigrationSource[] =>
  [...sources].sort((one, other) => (keyOf(one.name) < keyOf(other.name) ? -1 : 1))

const textOf = ({ file, content }: MigrationSource): string => migrationText(file, content).text

const entriesOf = (text: string): readonly { readonly tag: string; readonly when?: number }[] | undefined => {
  try {
    const { entries } = JSON.parse(text)
    return Array.isArray(entries) && entries.every(({ tag }) => typeof tag === 'string') ? entries : undefined
  } catch {
    return undefined
  }
}
