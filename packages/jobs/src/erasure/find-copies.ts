import { earlierSourcesOf, sourcesOf } from '@dbcluster/metadata'
import { originalOf } from '@dbcluster/metadata/internal'
import {
  compareText,
  type DatabaseRecord,
  type ErasureReport,
  finalName,
  lifeOf,
  splitInternalName,
} from '@dbcluster/protocol'

/**
 * Finds the databases that were copied from `database`, including copies of copies.
 * Deleted copies count too, because their backups remain. Only an erasure takes a copy off the list; reusing its name does not.
 * @param records the records of all databases of the app
 */
export const findCopies = (records: readonly DatabaseRecord[], database: string): ErasureReport['copies'] => {
  const bySource = new Map<string, DatabaseRecord[]>()
  for (const record of records.filter(({ name }) => name === finalName(name)))
    for (const source of [...sourcesOf(record), ...earlierSourcesOf(record).map((one) => one.database)]) {
      if (!bySource.has(source)) bySource.set(source, [])
      bySource.get(source)?.push(record)
    }
  const found = new Map<string, DatabaseRecord | undefined>([[database, undefined]])
  // The loop also visits the names that it adds to `found`, so it finds copies of copies.
  for (const source of found.keys())
    for (const record of bySource.get(source) ?? []) {
      const copy = splitInternalName(record.name).database
      if (!found.has(copy)) found.set(copy, record)
    }
  return [...found]
    .flatMap(([copy, record]) =>
      record === undefined || record.erasure?.generation === record.decree.generation
        ? []
        : {
            database: copy,
            deleted: record.deleted || !sourcesOf(record).some((source) => source !== copy && found.has(source)),
          },
    )
    .sort((a, b) => compareText(a.database, b.database))
}

/**
 * The copies that belong to a database: its branches and restored copies, and theirs, also deleted ones. A sign-up from it, and a
 * database that it was promoted over, have its rows too, but belong to somebody else.
 */
export const findOwnCopies = (records: readonly DatabaseRecord[], database: string): readonly DatabaseRecord[] => {
  const byOriginal = new Map<string, DatabaseRecord[]>()
  for (const record of records) {
    const original = record.name === finalName(record.name) ? originalOf(record) : undefined
    if (original !== undefined && byOriginal.get(original)?.push(record) === undefined)
      byOriginal.set(original, [record])
  }
  const found = new Map<string, DatabaseRecord | undefined>([[database, undefined]])
  for (const [original, parent] of found) {
    // Copies name their original only by name. Those of a name that was used before may be another customer's.
    if (parent !== undefined && earlierOwnersOf(parent).some((other) => !found.has(other))) continue
    for (const record of byOriginal.get(original) ?? []) {
      const copy = splitInternalName(record.name).database
      if (!found.has(copy)) found.set(copy, record)
    }
  }
  return [...found.values()].filter((record) => record !== undefined)
}

/** The sources of the earlier databases of a name. One without a known source counts as the empty name. */
const earlierOwnersOf = (record: DatabaseRecord): readonly string[] => {
  if (lifeOf(record) === 1) return []
  const sources = record.decree.earlierSources?.map(({ database }) => database) ?? []
  return sources.length > 0 ? sources : ['']
}
