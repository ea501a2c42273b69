import { earlierSourcesOf, sourcesOf } from '@dbcluster/metadata'
import { compareText, type DatabaseRecord, type ErasureReport, finalName, splitInternalName } from '@dbcluster/protocol'

/**
 * Finds the databases that were copied from `database`, including copies of copies.
 * Deleted copies count too, because their backups remain. Only an erasure takes a copy off the list; reusing its name does not.
 * @param records the records of all databases of the app
 */
export const findCopies = (records: readonly DatabaseRecord[], database: string): ErasureReport['copies'] => {
  const bySource = new Map<string, DatabaseRecord[]>()
  for (const record of records.filter(({ name }) => name === finalName(name)))
    for (const source of [...sourcesOf(record), ...(record.decree.earlierSources ?? []).map((one) => one.database)]) {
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
    .flatMap(([copy, record]) => {
      if (record === undefined || record.erasure?.generation === record.decree.generation) return []
      const isFound = (source: string): boolean => source !== copy && found.has(source)
      if (sourcesOf(record).some(isFound)) return { database: copy, deleted: record.deleted }
      return earlierSourcesOf(record).some((one) => isFound(one.database)) ? { database: copy, deleted: true } : []
    })
    .sort((a, b) => compareText(a.database, b.database))
}
